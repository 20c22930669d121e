import type { ClusterSpec } from '@etcd-ops/bus';
import {
  applyCollection,
  markedKeys,
  planCollection,
  removeObsoleteEvidence,
  removeOldWriters,
  retentionPolicyOf,
  type Collection,
  type CollectionReport,
  type ListedWriter,
  type ObjectStore,
  type RetentionDecision,
} from '@etcd-ops/core';

export interface CollectOptions {
  store: ObjectStore;
  spec: Pick<ClusterSpec, 'name' | 'retention' | 'timezone'>;
  orphanGraceMs: number;
  dryRun: boolean;
  now: () => number;
  signal: AbortSignal;
  onRemoved?: (decision: RetentionDecision) => void;
  /**
   * Returns true if another daemon or fleet writes to the repository. In that case, this run changes nothing, and leaves retention to the
   * other daemon or fleet.
   */
  isOfOthers?: (listed: readonly ListedWriter[]) => Promise<boolean>;
  /** Removes the temporary files and partial uploads of crashed processes. */
  sweep: () => Promise<number>;
}

/** What a garbage collection found and did, as recorded in the task history. */
export interface CollectReport {
  dryRun: boolean;
  kept: DecisionSummary;
  /** The backups that this run marked for deletion by a later run. In a dry run, the backups that would have been marked. */
  marked: DecisionSummary;
  /** The backups that this run removed. In a dry run, the backups that would have been removed. */
  removed: DecisionSummary & { objects: number; bytes: number };
  /** The number of marked backups that are still in their grace period. */
  waiting: number;
  /** The number of marked backups that are due for deletion but still being read. */
  held: number;
  /**
   * Details of the backups that are due for deletion but still being read. `since` is the earliest time at which one of them became due.
   * `fulls` is the number of full snapshots among them. `by` names one process that is reading them.
   */
  blocked?: { since: string; fulls: number; by: string };
  /** The objects that the store refused to delete, in this run or a recent one. A later run tries to delete them again. */
  refused: { count: number; problems: { key: string; problem: string }[] };
  /** The number of deletions that the store refused in this run. It is not recorded, and `refused.problems` lists only the first few. */
  refusals: number;
  /** The revision ranges that can no longer be restored after all planned deletions are done. */
  lost: ReturnType<typeof describeLostRange>[];
  /** The number of temporary files and partial uploads of crashed processes that were removed. */
  swept: number;
  /** The number of object locks that were extended. It is set only with `retention.extendLocks`. */
  locksExtended?: number;
  changed: boolean;
}

export interface DecisionSummary {
  /** The number of backups. A full snapshot and its manifest count as one. */
  count: number;
  byKind: Record<string, number>;
  /** The number of backups for each reason. The reasons are keys in released JSON output, so their wording must not change. */
  byReason: Record<string, number>;
  /** The object keys of the first few backups, for display. */
  keys: string[];
}

/** The maximum number of object keys in a summary. An entry of the task history must stay small, however many backups were removed. */
const SHOWN_MAX = 20;

/**
 * Applies the retention policy to a cluster's backups, in two phases. One run *marks* the expired backups in the store. A later run deletes
 * the marked backups, once their grace period is over and no process is reading them. The marks are the only state that is kept between
 * runs, so after a crash the next run simply lists the store and starts again.
 * @throws EtcdOpsError STORE_..., MANIFEST_DAMAGED, CONFIG_INVALID, CANCELLED; objects deleted before the error stay deleted.
 */
export async function collectGarbage(options: CollectOptions): Promise<CollectReport> {
  const { store, spec, orphanGraceMs, now, signal, dryRun } = options;
  const settings = {
    store,
    cluster: spec.name,
    policy: retentionPolicyOf({ ...spec.retention, timeZone: spec.timezone }),
    orphanGraceMs,
    graceMs: spec.retention.graceMs,
    now,
    signal,
  };
  const collection = await planCollection(settings);
  const { writers = [] } = collection.inventory;
  if (dryRun || (await options.isOfOthers?.(writers)) === true) return buildReport(collection, undefined);
  const { onRemoved, sweep } = options;
  const removalListener = onRemoved === undefined ? {} : { onRemoved };
  const done = await applyCollection(collection, { ...settings, sweep, ...removalListener });
  // Also removes the test restore results and witnesses of removed snapshots. They are small, and not part of any backup.
  await Promise.all([
    removeObsoleteEvidence(store, collection.inventory, { nowMs: now(), signal }),
    removeOldWriters(store, writers, now()),
  ]);
  return { ...buildReport(collection, done), ...describeBlocked(collection, spec.retention.graceMs) };
}

/** Returns the summary for the task history. It leaves out the list of kept objects, which only a preview needs. */
export function summarizeCollection(report: CollectReport) {
  const { kept, changed: _changed, refusals: _refusals, ...rest } = report;
  return { ...rest, kept: { count: kept.count, byKind: kept.byKind, byReason: kept.byReason } };
}

function describeBlocked({ inventory, stage: { held } }: Collection, graceMs: number): Pick<CollectReport, 'blocked'> {
  const keys = new Set(held.flatMap(({ decision }) => decision.keys));
  const marks = inventory.retention?.marks.filter((mark) => markedKeys(mark).some((key) => keys.has(key))) ?? [];
  if (marks.length === 0) return {};
  const dueMs = Math.min(...marks.map(({ record }) => Date.parse(record.markedAt))) + graceMs;
  const { purpose, holder } = held[0]!.hold;
  const fulls = held.filter(({ decision }) => decision.kind === 'full').length;
  return { blocked: { since: new Date(dueMs).toISOString(), fulls, by: `${purpose} (${holder})` } };
}

/** Builds the report. Without `done`, nothing was applied, and the report describes the plan as a dry run. */
function buildReport({ plan, stage, losses }: Collection, done: CollectionReport | undefined): CollectReport {
  const removed = done?.removed ?? stage.remove;
  const problems = [...(done?.refused ?? []), ...(done?.recordsRefused ?? [])].map(({ key, problem }) => ({
    key,
    problem,
  }));
  return {
    dryRun: done === undefined,
    kept: summarize(plan.keep),
    marked: summarize(stage.mark),
    removed: {
      ...summarize(removed),
      objects: removed.reduce((sum, { keys }) => sum + keys.length, 0),
      bytes: removed.reduce((sum, { bytes }) => sum + bytes, 0),
    },
    waiting: stage.waiting.length,
    held: stage.held.length,
    refused: {
      // Refused in a recent run, refused in this run, or not tried in this run.
      count: stage.refused.length + problems.length + (done?.untried ?? 0),
      problems: problems.slice(0, SHOWN_MAX),
    },
    refusals: problems.length,
    lost: losses.lost.slice(-SHOWN_MAX).map(describeLostRange),
    swept: done?.swept ?? 0,
    changed:
      done !== undefined &&
      done.removed.length + done.marked.length + done.refused.length + done.swept + done.recordsRemoved > 0,
  };
}

function describeLostRange({ fromTimeMs, toTimeMs, ...range }: Collection['losses']['lost'][number]) {
  return {
    ...range,
    ...(fromTimeMs === undefined ? {} : { fromTime: new Date(fromTimeMs).toISOString() }),
    ...(toTimeMs === undefined ? {} : { toTime: new Date(toTimeMs).toISOString() }),
  };
}

function summarize(decisions: readonly RetentionDecision[]): DecisionSummary {
  const summary: DecisionSummary = { count: decisions.length, byKind: {}, byReason: {}, keys: [] };
  for (const { kind, reason, keys } of decisions) {
    summary.byKind[kind] = (summary.byKind[kind] ?? 0) + 1;
    summary.byReason[reason] = (summary.byReason[reason] ?? 0) + 1;
    if (summary.keys.length < SHOWN_MAX) summary.keys.push(keys.at(-1) ?? '');
  }
  return summary;
}
