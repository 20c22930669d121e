import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { chooseBackupMembers } from '@etcd-ops/health/members';
import type { ClusterSpec, LastDone } from '@etcd-ops/bus';
import { openStore } from '@etcd-ops/core';
import { etcdAccess, recordSpec } from '@etcd-ops/service-kit';
import { runOnce, type OnceOptions } from './run-once.ts';

/**
 * Takes one full snapshot like `runOnce`. If the members hold different data, it is taken from a member of the majority.
 * @throws EtcdOpsError PROOF_FAILED when they differ and there is no majority; as `runOnce`.
 */
export async function runOnceFromMajority(options: OnceOptions): Promise<LastDone> {
  const { cluster, logger, signal } = options;
  // Compare the hashes of all members here. The uploader's own comparison is not enough, because it covers only small databases, and only
  // the endpoints that the uploader was given.
  const majority = await chooseBackupMembers(etcdAccess(cluster), { hash: 'always', signal });
  if (majority === undefined) return await runOnce(options);
  logger.warn('backup-from-majority', { cluster: cluster.name, ...majority });
  return await runOnceFrom(majority.endpoints, options);
}

/**
 * Takes one full snapshot from the given endpoints. A running fleet or daemon cannot be used, because it might choose any member. The
 * snapshot is therefore taken in this process, with a separate state directory.
 */
export async function runOnceFrom(endpoints: readonly string[], options: OnceOptions): Promise<LastDone> {
  const { cluster, signal } = options;
  const stateDir = join(options.stateDir, 'sound-members');
  try {
    return await runOnce({ ...options, cluster: { ...cluster, endpoints: [...endpoints] }, stateDir, nats: undefined });
  } finally {
    await rm(stateDir, { recursive: true, force: true });
    await recordAllEndpoints(cluster, signal).catch(() => undefined);
  }
}

/**
 * Saves the cluster's settings in the repository again, with the complete list of endpoints. The snapshot has just saved settings that list
 * only the endpoints from which it was taken. A failure here does no lasting harm, because the next full snapshot saves the settings again.
 */
async function recordAllEndpoints(cluster: ClusterSpec, signal: AbortSignal): Promise<void> {
  await using store = await openStore(cluster.store);
  await recordSpec(store, cluster, { atMs: Date.now(), signal });
}
