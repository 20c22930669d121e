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
  // The uploader also compares the members' hashes, but only for small databases, and only at the endpoints that it was given. So compare
  // the members here as well.
  const majority = await chooseBackupMembers(etcdAccess(cluster), { hash: 'always', signal });
  if (majority === undefined) return await runOnce(options);
  logger.warn(
    { cluster: cluster.name, ...majority },
    'The members hold different data; the backup is taken from the majority',
  );
  return await runOnceFrom(majority.endpoints, options);
}

/**
 * Takes one full snapshot from the given endpoints. The snapshot runs in this process with a separate state directory, because a running
 * fleet or daemon might choose any member.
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
