import { createHash } from 'node:crypto';
import type { RestoredStore, RestorePlan } from '@etcd-ops/core';
import type { EtcdKeys } from '@etcd-ops/etcd-client';
import {
  checkpointKey,
  encodeRecord,
  MIRRORS_PREFIX,
  type MirrorTarget,
  recordOf,
} from '@etcd-ops/etcd-client/mirror-records';

const MIRROR_ID_DIGITS = 16;
/** The size of one transaction. etcd accepts 128 operations by default. */
const DELETIONS_MAX = 100;

/**
 * Returns the keys that a restore adds so that the restored cluster can serve as a mirror's target. These are the mirror's checkpoint and
 * one record for each lease. Restored leases keep their IDs. Every member gets the same keys.
 */
export function keysForMirror(
  { name, cluster, plan }: { name: string; cluster: string; plan: RestorePlan },
  { clusterId, leases }: RestoredStore,
): { key: Uint8Array; value: Uint8Array }[] {
  const { revision, timeline, full } = plan;
  // The empty prefixes mean that all keys are mirrored, and that none is renamed. `givesSigns` means that the mirror keeps a heartbeat key
  // while it runs.
  const checkpoint = encodeRecord({
    version: 1,
    source: { cluster, clusterId: full.manifest.clusterId, timeline },
    prefix: '',
    toPrefix: '',
    leases: leases === undefined ? 'none' : 'keep',
    revision,
    // This is not a time, but the revision that separates this mirror's records from those that came with the backup.
    restoredAt: revision + 1,
    givesSigns: true,
    writer: 'restore',
    id: createHash('sha256')
      .update(`${clusterId} ${timeline} ${revision} ${name}`)
      .digest('hex')
      .slice(0, MIRROR_ID_DIGITS),
  });
  const leaseRecords = Array.from(leases ?? [], ([leaseId, ttlSeconds]) =>
    recordOf(name, { source: leaseId, id: leaseId, ttlSeconds }),
  );
  return [{ key: checkpointKey(name), value: checkpoint }, ...leaseRecords];
}

/**
 * Loads the checkpoint and the user's commands, and returns the target's revision. A target that was restored from a backup of the source
 * may contain another mirror's records, if the source was once a mirror target itself. Those records are deleted first.
 */
export async function loadTarget(target: MirrorTarget, keys: EtcdKeys): Promise<number> {
  const targetRevision = await target.load();
  const restoredAt = target.checkpoint?.restoredAt;
  if (restoredAt === undefined) return targetRevision;
  await forgetSourceRecords(keys, restoredAt);
  return await target.load();
}

async function forgetSourceRecords(keys: EtcdKeys, firstOwnRevision: number): Promise<void> {
  for await (const page of keys.scan(Buffer.from(MIRRORS_PREFIX), { keysOnly: true })) {
    const inherited = page.filter(({ modRevision }) => modRevision < firstOwnRevision);
    for (let start = 0; start < inherited.length; start += DELETIONS_MAX) {
      const deletions = inherited
        .slice(start, start + DELETIONS_MAX)
        .map(({ key }) => ({ key, value: undefined, lease: 0n }));
      await keys.write([], deletions);
    }
  }
}
