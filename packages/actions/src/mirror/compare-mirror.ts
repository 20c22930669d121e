import { EtcdOpsError, isEtcdOpsError, keyText, retry } from '@etcd-ops/core';
import { compareSides, KeyMapping, readLeaseRecords } from '@etcd-ops/etcd-client/mirror-records';
import { loadBegunMirror, type MirrorContext } from './mirror-context.ts';
import type { MirrorComparison } from './mirror-result.ts';

/** How often to check whether the revision that the mirror has reached is in the backups. It may arrive only with the next delta. */
const STORED_POLL_MS = 1_000;

/**
 * Compares a mirror's target cluster with its source, and returns the keys that differ. The source is read at the mirror's checkpoint. Both
 * clusters are read at fixed revisions, so the mirror can keep running. Nothing is written.
 */
export async function compareMirror(context: MirrorContext): Promise<MirrorComparison> {
  const { name, keys, source, target, targetRevision, waitMs, signal } = await loadBegunMirror(context);
  const checkpoint = target.checkpoint!;
  // While the mirror is copying all keys, or has written only a `part` of a large revision, the target equals no revision of the source.
  if (checkpoint.copying === true || checkpoint.part !== undefined) {
    throw new EtcdOpsError('USAGE', {
      message:
        'The mirror is in the middle of a copy, so the target cluster does not match any single revision of the source cluster yet',
      facts: { ofMirror: 'mixed' },
      remedy: 'Run the comparison again when `mirror status` shows the state "following".',
    });
  }
  const { revision, prefix, toPrefix, leases: mode } = checkpoint;
  await using moment = await retry(() => source.open(checkpoint), {
    signal,
    deadlineMs: waitMs,
    delayMsMax: STORED_POLL_MS,
    shouldRetry: (error) => isEtcdOpsError(error, 'REVISION_NOT_RESTORABLE'),
  });
  if (moment === undefined) {
    throw new EtcdOpsError('ETCD_COMPACTED', {
      message: `The clusters cannot be compared: the target cluster is at revision ${revision}, which the source cluster has already compacted`,
      facts: { ofMirror: 'position-compacted', position: revision },
      remedy: 'Start or resume the mirror, and compare again when it has caught up.',
    });
  }
  // Lease ids differ between the clusters, so the mirror records which target lease stands for each source lease.
  const stored = await readLeaseRecords(keys, name, targetRevision);
  const records = new Map(stored.map((lease) => [lease.source, lease.id]));
  const isSameLease = (lease: bigint, targetLease: bigint): boolean =>
    targetLease === (lease === 0n || mode === 'none' ? 0n : records.get(lease));
  const comparison: MirrorComparison = { revision, compared: 0, differences: [] };
  const onKey = (): void => void comparison.compared++;
  const mapping = new KeyMapping(prefix, toPrefix);
  for await (const { key, kind } of compareSides({
    moment,
    keys,
    mapping,
    isSameLease,
    targetRevision,
    onKey,
    signal,
  })) {
    comparison.differences.push({ key: keyText(key), difference: kind });
  }
  return comparison;
}
