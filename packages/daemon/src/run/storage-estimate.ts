import type { ClusterSpec } from '@etcd-ops/bus';
import { openStore, policyNameOf, readClusterRecord, responseTimeout } from '@etcd-ops/core';
import { EtcdCluster } from '@etcd-ops/etcd-client';
import { etcdAccess, retentionInForce, withRecordedRules, type Logger } from '@etcd-ops/service-kit';
import { formatBytes } from '@etcd-ops/texts';

const DEFAULT_FULLS = 240;
/** With more clusters than this, database sizes are not measured, because that would open a second connection to every cluster at once. */
const MEASURED_CLUSTERS_MAX = 16;
const TIMEOUT_MS = 5_000;

/**
 * Logs how much storage the clusters will use if they keep the default of 240 uncompressed full snapshots, and suggests a preset. It
 * queries the stores and etcd in the background, so that the daemon starts immediately. Disposing of the result cancels the queries.
 */
export function announceDefaultStorage(clusters: readonly ClusterSpec[], logger: Logger): Disposable {
  const cancel = new AbortController();
  const announce = async (): Promise<void> => {
    const affected = await findDefaultClusters(clusters, cancel.signal);
    if (affected.length === 0) return;
    const measured = affected.length <= MEASURED_CLUSTERS_MAX ? affected : [];
    const sizes = await Promise.all(measured.map((cluster) => readDatabaseBytes(cluster, cancel.signal)));
    if (cancel.signal.aborted) return;
    logger.info('default-storage', { clusters: affected.length, ...estimateStorage(sizes) });
  };
  void announce();
  return { [Symbol.dispose]: () => cancel.abort() };
}

/** Returns the clusters that inherit no other policy from their repository. A cluster whose record cannot be read is left out. */
export async function findDefaultClusters(
  clusters: readonly ClusterSpec[],
  signal: AbortSignal,
): Promise<ClusterSpec[]> {
  const found: ClusterSpec[] = [];
  for (const spec of clusters.filter(keepsDefaultFulls)) {
    if (signal.aborted) break;
    try {
      await using store = await openStore(spec.store);
      const timeout = AbortSignal.any([signal, responseTimeout(TIMEOUT_MS)]);
      const record = await readClusterRecord(store, spec.name, { signal: timeout });
      const inherited = withRecordedRules(spec, record);
      const retention = record === undefined ? spec.retention : retentionInForce(record, inherited);
      if (keepsDefaultFulls({ ...spec, retention })) found.push(spec);
    } catch {
      // The backup itself reports an unusable store.
    }
  }
  return found;
}

export function keepsDefaultFulls({ snapshots, retention }: ClusterSpec): boolean {
  const isDefaultPolicy = policyNameOf(retention) === 'LimitBased' && retention.maxBackups === DEFAULT_FULLS;
  return snapshots.codec === 'none' && isDefaultPolicy;
}

/** Estimates the storage. It returns a number of bytes only if the size of every database is known. */
export function estimateStorage(sizes: readonly (number | undefined)[]): { willStore: string; fullsBytes?: number } {
  const known = sizes.filter((size) => size !== undefined);
  if (known.length === 0 || known.length < sizes.length) return { willStore: `${DEFAULT_FULLS} times each database` };
  const fullsBytes = DEFAULT_FULLS * known.reduce((sum, size) => sum + size, 0);
  return { willStore: `at least ${formatBytes(fullsBytes)}`, fullsBytes };
}

/** Returns the size of etcd's database, or undefined on any error, because the backup itself reports an unreachable etcd. */
export async function readDatabaseBytes(spec: ClusterSpec, signal: AbortSignal): Promise<number | undefined> {
  try {
    const access = { ...etcdAccess(spec), connectTimeoutMs: TIMEOUT_MS, requestTimeoutMs: TIMEOUT_MS };
    await using cluster = await EtcdCluster.connect(access, { signal, othersMsMax: 0 });
    return (await cluster.anyStatus({ signal, timeoutMs: TIMEOUT_MS })).dbBytes;
  } catch {
    return undefined;
  }
}
