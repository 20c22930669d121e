import {
  canOpenNewest,
  capturedLater,
  describeLater,
  gaps,
  lostStates,
  readInventory,
  readProofs,
  restorableRanges,
  seenMsAtOrBelow,
  type FullEntry,
  type Identities,
  type Inventory,
  type ObjectStore,
  type ProvenChain,
  type TimelineInventory,
} from '@etcd-ops/core';
import type { BackupFacts } from '../check/judge-backups.ts';
import { misnamedDeltas } from './misnamed-deltas.ts';
import { newestSeen, splitByDate } from './newest-seen.ts';

export interface BackupFactsOptions {
  cluster: string;
  identities: Identities | undefined;
  nowMs: number;
  signal: AbortSignal;
}

export interface FoundBackups {
  facts: BackupFacts;
  inventory: Inventory;
  newestFull?: FullEntry;
}

/**
 * Reads the listing, the manifests, a few records, and the headers of the newest objects.
 * @throws EtcdOpsError STORE_..., CANCELLED.
 */
export async function readBackupFacts(store: ObjectStore, options: BackupFactsOptions): Promise<FoundBackups> {
  const { cluster, identities, nowMs, signal } = options;
  const inventory = await readInventory(store, cluster, { signal });
  const { chains, proven } = await readProofs(store, cluster, { signal });
  const timeline = inventory.timelines.findLast(({ fulls }) => fulls.length > 0);
  const newest = timeline === undefined ? undefined : newestSeen([timeline], nowMs);
  const { dated, future = [] } = timeline === undefined ? {} : splitByDate(timeline, nowMs);
  const end = restorableRanges(inventory).findLast((range) => range.timeline === timeline?.timeline);
  const later = end === undefined ? undefined : capturedLater(inventory, { timeline: end.timeline, revision: end.to });
  const misnamed = await misnamedDeltas(store, inventory, signal);
  const failed = chains.find(({ record }) => record.verdict === 'failed')?.record;
  const doubt = inventory.doubts?.[0];
  const facts: BackupFacts = {
    cluster,
    nowMs,
    gaps: gaps(inventory).filter((gap) => gap.timeline === timeline?.timeline).length,
    damaged: [...inventory.damaged, ...misnamed],
    lost: lostStates(inventory),
    future,
    refusedDeletions: (inventory.retention?.marks ?? []).flatMap(({ record }) => record.refused ?? []).length,
    ...(later === undefined ? {} : { later: describeLater(later) }),
    ...(end === undefined
      ? {}
      : { end: { revision: end.to, timeMs: future.length === 0 ? (end.toTimeMs ?? 0) : lastSeenMs(dated!, end) } }),
    ...(proven === undefined ? {} : { proven: provenOf(proven) }),
  };
  if (failed !== undefined) {
    facts.failedProof = { full: failed.full, problem: failed.problem ?? 'the log of the restorer has the details' };
  } else if (doubt !== undefined) {
    facts.failedProof = { full: doubt.key, problem: doubt.reason };
  }
  if (newest === undefined) return { facts, inventory };
  const { full, timeMs } = newest;
  const { key, revision, manifest } = full;
  facts.newestFull = { key, revision, timeMs, clusterId: manifest.clusterId };
  facts.opens = {
    ...(await canOpenNewest(store, cluster, identities, { signal })),
    hasIdentity: identities !== undefined,
  };
  return { facts, inventory, newestFull: full };
}

function provenOf({ record, provenTo }: ProvenChain): NonNullable<BackupFacts['proven']> {
  return { full: record.full, to: provenTo, timeMs: Date.parse(record.provedAt) };
}

/** The last credible time at which the cluster was seen in a range; 0 when there is none. */
function lastSeenMs(dated: TimelineInventory, { from, to }: { from: number; to: number }): number {
  const times = [
    ...dated.fulls.map((full) => ({ revision: full.revision, timeMs: seenMsAtOrBelow(full, dated) ?? 0 })),
    ...dated.deltas.map(({ last, lastObservedMs }) => ({ revision: last, timeMs: lastObservedMs })),
  ].filter(({ revision }) => from <= revision && revision <= to);
  return times.reduce((latest, { timeMs }) => Math.max(latest, timeMs), 0);
}
