import { backoffMs } from '../../base/backoff.ts';
import type { HoldRecord } from '../../repository/retention-records.ts';
import { parseObjectKey, type ParsedKey } from '../../repository/keys/object-key.ts';
import { markedKeys, type RetentionRecords, type StoredRecord } from '../../repository/read-retention-records.ts';
import type { RetentionDecision, RetentionPlan } from './retention-decision.ts';

/** Pause before the next attempt to delete an object that the store refused to delete; doubles each time, up to a week. */
const REFUSED_RETRY_MS = 3_600_000;
const REFUSED_RETRY_MS_MAX = 7 * 86_400_000;
/** Maximum expected clock difference between hosts and stores. */
const CLOCK_SKEW_MS = 60_000;

export interface StageOptions {
  nowMs: number;
  /**
   * The time between marking an object for deletion and deleting it. A reader, such as a restore, may have chosen the object before it was
   * marked. Within this time, that reader must finish, or write a hold.
   */
  graceMs: number;
  /** True if the store is too full to write marks. Objects are then deleted without a mark, unless a reader has a hold on them. */
  needsNoMark?: boolean;
}

/** The planned deletions, sorted by what this run may do with them. Each decision is in exactly one of these lists. */
export interface RemovalStage {
  /** The objects that have not yet been marked for deletion. */
  mark: RetentionDecision[];
  /** The objects that are marked for deletion, but whose grace period has not passed. */
  waiting: { decision: RetentionDecision; dueMs: number }[];
  /** The objects that a reader is using. */
  held: { decision: RetentionDecision; hold: HoldRecord }[];
  /** The objects that the store refused to delete. They are retried later. */
  refused: { decision: RetentionDecision; retryMs: number }[];
  /** The objects whose grace period has passed and that no reader is using, in the plan's order. */
  remove: RetentionDecision[];
}

/** Groups the deletions of a retention plan by their next step: marking, waiting for the grace period or a hold, or deleting. */
export function stageRemoval(plan: RetentionPlan, records: RetentionRecords, options: StageOptions): RemovalStage {
  const dueByKey = dueTimes(records, options);
  const retryByKey = retryTimes(records);
  const holds = liveHolds(records, options.nowMs);
  const stage: RemovalStage = { mark: [], waiting: [], held: [], refused: [], remove: [] };
  for (const decision of plan.remove) {
    // `due` is undefined if the object is not marked yet, and 0 means at once.
    const due = options.needsNoMark === true ? 0 : latest(decision.keys.map((key) => dueByKey.get(key)));
    const retry = Math.max(0, ...decision.keys.map((key) => retryByKey.get(key) ?? 0));
    const hold = holds.find((live) => isHeld(decision, live));
    if (due === undefined) stage.mark.push(decision);
    else if (hold !== undefined) stage.held.push({ decision, hold });
    else if (due > options.nowMs) stage.waiting.push({ decision, dueMs: due });
    else if (retry > options.nowMs) stage.refused.push({ decision, retryMs: retry });
    else stage.remove.push(decision);
  }
  return stage;
}

/** Returns the holds that are valid now. An unreadable hold protects all objects, for an hour after it was last written. */
export function liveHolds({ holds, damaged }: RetentionRecords, nowMs: number): HoldRecord[] {
  const isLive = ({ record, modifiedAtMs }: StoredRecord<HoldRecord>): boolean =>
    nowMs < modifiedAtMs + record.ttlMs + CLOCK_SKEW_MS;
  // `REFUSED_RETRY_MS` only supplies the hour here. The substitute record has no `chain`, so it holds everything.
  const unreadable = damaged
    .filter(({ kind, modifiedAtMs }) => kind === 'hold' && nowMs < modifiedAtMs + REFUSED_RETRY_MS)
    .map(({ modifiedAtMs }): HoldRecord => ({
      version: 1,
      kind: 'hold',
      cluster: 'unknown',
      purpose: 'a hold that cannot be read',
      holder: 'unknown',
      createdAt: new Date(modifiedAtMs).toISOString(),
      ttlMs: REFUSED_RETRY_MS,
    }));
  return [...holds.filter(isLive).map(({ record }) => record), ...unreadable];
}

/**
 * Returns the time at which each marked object may be deleted. The grace period must have passed according to two clocks: the store's
 * clock, and the clock of the host that marked the object.
 */
function dueTimes({ marks }: RetentionRecords, { graceMs }: StageOptions): Map<string, number> {
  const due = new Map<string, number>();
  for (const mark of marks) {
    // Without a grace period, an object is due at once, whatever the clocks say. If it has several marks, the earliest counts.
    const markedMs = graceMs === 0 ? 0 : Math.max(Date.parse(mark.record.markedAt), mark.modifiedAtMs);
    for (const key of markedKeys(mark)) due.set(key, Math.min(due.get(key) ?? Infinity, markedMs + graceMs));
  }
  return due;
}

/** Returns the time from which each refused deletion may be tried again. */
function retryTimes({ marks }: RetentionRecords): Map<string, number> {
  const retry = new Map<string, number>();
  for (const mark of marks) {
    // The keys in a mark are relative to the cluster's folder.
    const prefix = mark.key.slice(0, mark.key.indexOf('/') + 1);
    for (const { key, at, times } of mark.record.refused ?? []) {
      const waitMs = backoffMs(Math.max(1, times), { firstMs: REFUSED_RETRY_MS, maxMs: REFUSED_RETRY_MS_MAX });
      retry.set(prefix + key, Math.max(retry.get(prefix + key) ?? 0, Date.parse(at) + waitMs));
    }
  }
  return retry;
}

/**
 * Returns the latest time, or undefined if any is missing. A full snapshot is deleted only when all of its remaining objects are marked.
 */
function latest(times: readonly (number | undefined)[]): number | undefined {
  let last = 0;
  for (const time of times) {
    if (time === undefined) return undefined;
    last = Math.max(last, time);
  }
  return last;
}

function isHeld({ keys }: RetentionDecision, { chain }: HoldRecord): boolean {
  // A hold without a chain protects the whole repository.
  if (chain === undefined) return true;
  return keys.some((key) => key === chain.full || isOfChain(parseObjectKey(key), chain));
}

/**
 * Returns whether an object is protected by a hold that names a full snapshot. Such a hold also protects all deltas and lease objects after
 * that snapshot, because a restore may choose any of them.
 */
function isOfChain(parsed: ParsedKey | undefined, chain: NonNullable<HoldRecord['chain']>): boolean {
  const full = parseObjectKey(chain.full);
  if (full?.kind !== 'full' || parsed === undefined || !('timeline' in parsed)) return false;
  if (parsed.timeline !== chain.timeline) return false;
  if (parsed.kind === 'leases') return full.revision <= parsed.revision && parsed.revision <= chain.to;
  if (parsed.kind !== 'delta') return false;
  return parsed.last > full.revision && parsed.first <= chain.to;
}
