import type { ClusterReport, StandingFailure, StoreLocation } from '@etcd-ops/bus';
import { placeOfObject, type StoreSpec } from '@etcd-ops/core';

/** These failures concern a server with all its buckets, whatever the credentials. */
const OUTAGE_CODES = new Set(['STORE_UNREACHABLE', 'STORE_BUSY']);

export function isStoreOutage({ code }: { code: string }): boolean {
  return OUTAGE_CODES.has(code);
}

/** Returns what clusters have in common that share a store. Their folders and credentials are no part of it. */
export function locateStore(spec: StoreSpec): StoreLocation {
  if (spec.provider === 'Local') return { bucket: placeOfObject(spec, '') };
  const { prefix: _, ...whole } = spec;
  const { endpoint, account, region } = spec as { endpoint?: string; account?: string; region?: string };
  const host = endpoint && URL.parse(endpoint.includes('://') ? endpoint : `https://${endpoint}`)?.host;
  const server = host ?? account ?? (region && `${spec.provider} ${region}`);
  return { bucket: placeOfObject(whole, '').replace(/\/$/, ''), ...(server && { server }) };
}

/** Returns the same text for clusters whose stores fail together. */
export function serverOf({ store }: Pick<ClusterReport, 'store'>): string {
  return store?.server ?? store?.bucket ?? '';
}

/**
 * Adds to each report the outage that any cluster has met at its store, because a task that still waits has no failure of its own. A
 * backup that was stored there afterwards disproves the outage.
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
  const stored = reports.flatMap(({ last }) => [last['full'], last['delta']]);
  const storedMs = Math.max(0, ...stored.map((done) => (done?.ok && done.bytes ? Date.parse(done.at) : 0)));
  return reports
    .flatMap(({ failures }) => failures)
    .find((one) => ['full', 'delta'].includes(one.of) && isStoreOutage(one) && Date.parse(one.at) > storedMs);
}
