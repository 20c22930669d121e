import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { soundMembersForBackup } from '@etcd-ops/actions/health';
import type { ClusterSpec, LastDone } from '@etcd-ops/bus';
import { openStore } from '@etcd-ops/core';
import { etcdAccess, recordSpec } from '@etcd-ops/service-kit';
import { runOnce, type OnceOptions } from './run-once.ts';

/**
 * As `runOnce`; if the members hold different data, from those of the majority.
 * @throws EtcdOpsError PROOF_FAILED when they differ and there is no majority; as `runOnce`.
 */
export async function runOnceFromSound(options: OnceOptions): Promise<LastDone> {
  const { cluster, logger, signal } = options;
  // The uploader compares, too, but hashes only small databases, and cannot choose other endpoints than the given ones.
  const sound = await soundMembersForBackup(etcdAccess(cluster), { hash: 'always', signal });
  if (sound === undefined) return await runOnce(options);
  logger.warn(
    { cluster: cluster.name, ...sound },
    'The members hold different data; the backup is taken from the majority',
  );
  return await runOnceFrom(sound.endpoints, options);
}

/** The services of a fleet or daemon choose a member by themselves, so this one runs beside them, with a state directory of its own. */
export async function runOnceFrom(endpoints: readonly string[], options: OnceOptions): Promise<LastDone> {
  const { cluster, signal } = options;
  const stateDir = join(options.stateDir, 'sound-members');
  try {
    return await runOnce({ ...options, cluster: { ...cluster, endpoints: [...endpoints] }, stateDir, nats: undefined });
  } finally {
    await rm(stateDir, { recursive: true, force: true });
    await keepEndpoints(cluster, signal).catch(() => undefined);
  }
}

/** The configuration beside the backups, which the full has replaced, lists all members. The next full corrects it, too. */
async function keepEndpoints(cluster: ClusterSpec, signal: AbortSignal): Promise<void> {
  const store = await openStore(cluster.store);
  try {
    await recordSpec(store, cluster, { atMs: Date.now(), signal });
  } finally {
    await store.close?.();
  }
}
