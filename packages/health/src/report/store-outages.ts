import type { ClusterReport, StandingFailure, StoreLocation } from '@etcd-ops/bus';
import { isStoreOutageCode, objectLocation, type StoreSpec } from '@etcd-ops/core';

/** Returns the bucket and server of a store, without prefix and credentials, so that clusters which share it get the same result. */
export function locateStore(spec: StoreSpec): StoreLocation {
  if (spec.provider === 'Local') return { bucket: objectLocation(spec, '') };
  const { prefix: _, ...withoutPrefix } = spec;
  const { endpoint, account, region } = spec as { endpoint?: string; account?: string; region?: string };
  const host = endpoint && URL.parse(endpoint.includes('://') ? endpoint : `https://${endpoint}`)?.host;
  const server = host ?? account ?? (region && `${spec.provider} ${region}`);
  return { bucket: objectLocation(withoutPrefix, '').replace(/\/$/, ''), ...(server && { server }) };
}

/** Returns a key for the storage server, which is equal for clusters whose stores fail together. */
export function serverOf({ store }: Pick<ClusterReport, 'store'>): string {
  return store?.server ?? store?.bucket ?? '';
}

/**
 * If one cluster's backup found a storage server down, sets `storeOutage` in the reports of all clusters that use that server. The tasks of
 * the other clusters may still be queued. Without this field, their backups would be reported as late without a reason. The outage ends
 * when a later backup to that server succeeds.
 */
export function withStoreOutages(reports: readonly ClusterReport[]): ClusterReport[] {
  const outages = new Map([...Map.groupBy(reports, serverOf)].map(([server, all]) => [server, findOutage(all)]));
  return reports.map((report) => {
    const { code, at } = outages.get(serverOf(report)) ?? {};
    if (report.store === undefined || code === undefined || at === undefined) return report;
    return { ...report, storeOutage: { code, at } };
  });
}

function findOutage(reports: readonly ClusterReport[]): StandingFailure | undefined {
  const lastBackups = reports.flatMap(({ last }) => [last['full'], last['delta']]);
  // Only a task that has uploaded bytes shows that the server works.
  const lastUploadMs = Math.max(0, ...lastBackups.map((done) => (done?.ok && done.bytes ? Date.parse(done.at) : 0)));
  return reports
    .flatMap(({ failures }) => failures)
    .find(
      (one) => ['full', 'delta'].includes(one.of) && isStoreOutageCode(one.code) && Date.parse(one.at) > lastUploadMs,
    );
}
