import type { ClusterSpec } from '@etcd-ops/bus';
import { firstFailure, isEtcdOpsError, type EtcdOpsError } from '@etcd-ops/core';
import { EtcdCluster } from '@etcd-ops/etcd-client';
import { etcdAccess } from '@etcd-ops/service-kit';

/**
 * The maximum timeout for checking etcd. It is long enough for a busy etcd, and short enough that a daemon still starts promptly while etcd
 * is down.
 */
export const POLL_TIMEOUT_MS_MAX = 5_000;
/** The etcd calls without which backups are impossible. */
const NEEDED_CALLS = ['Range', 'Watch', 'Snapshot'];

/**
 * Checks etcd once before a daemon starts, so that the user immediately sees configuration mistakes. Examples are a wrong certificate or
 * password, a missing permission, and endpoints that belong to two different clusters. Temporary faults (etcd is not up yet, or has no
 * leader) are returned, not thrown, because a daemon waits for them.
 * @throws EtcdOpsError ETCD_* or CONFIG_INVALID for faults that waiting cannot resolve.
 */
export async function checkEtcd(spec: ClusterSpec): Promise<EtcdOpsError | undefined> {
  const access = etcdAccess(spec);
  const connectTimeoutMs = Math.min(access.connectTimeoutMs ?? POLL_TIMEOUT_MS_MAX, POLL_TIMEOUT_MS_MAX);
  try {
    await using cluster = await EtcdCluster.connect(
      { ...access, connectTimeoutMs, requestTimeoutMs: POLL_TIMEOUT_MS_MAX },
      { othersMsMax: connectTimeoutMs },
    );
    for (const { calls, error } of await cluster.checkRights()) {
      if (calls.some((call) => NEEDED_CALLS.includes(call))) throw error;
    }
    // Check for a proxy that exposes only part of the key space, but only if deltas are on. Such a proxy limits what the watch sees, but
    // passes a snapshot through unchanged.
    if (spec.snapshots.deltaPeriodMs > 0) await (await cluster.pickForWatch()).requireWholeKeySpace();
    await cluster.pickForSnapshot();
    return undefined;
  } catch (thrown) {
    const error = firstFailure(thrown);
    if (isEtcdOpsError(error) && error.retriable) return error;
    throw error;
  }
}
