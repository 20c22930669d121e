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
   * Time between marking and removing: a reader that planned with an object before it was marked must finish, or hold it, within this time.
   */
  graceMs: number;
  /** The store has no room for marks, so everything is due that no hold protects. */
  needsNoMark?: boolean;
}

/** What one run may do about a plan's removals. Each decision is in exactly one of these lists. */
export interface RemovalStage {
  /** Not marked yet. */
  mark: RetentionDecision[];
  /** Marked, but not long enough ago. */
  waiting: { decision: RetentionDecision; dueMs: number }[];
  /** Being read. */
  held: { decision: RetentionDecision; hold: HoldRecord }[];
  /** The store refused to delete it; tried again later. */
  refused: { decision: RetentionDecision; retryMs: number }[];
  /** Marked long enough ago, and not being read. In the plan's order. */
  remove: RetentionDecision[];
}

/**
 * Sorts the removals of a retention plan by what this run may do about them. An object is deleted in two phases: a mark record first
 * announces it, and the deletion follows after a grace period. A reader, such as a restore, delays that with a hold record.
 */
export function stageRemoval(plan: RetentionPlan, records: RetentionRecords, options: StageOptions): RemovalStage {
  const dueMs = dueTimes(records, options);
  const retryMs = retryTimes(records);
  const holds = liveHolds(records, options.nowMs);
  const stage: RemovalStage = { mark: [], waiting: [], held: [], refused: [], remove: [] };
  for (const decision of plan.remove) {
    const due = options.needsNoMark === true ? 0 : latest(decision.keys.map((key) => dueMs.get(key)));
    const retry = Math.max(0, ...decision.keys.map((key) => retryMs.get(key) ?? 0));
    const hold = holds.find((live) => isHeld(decision, live));
    if (due === undefined) stage.mark.push(decision);
    else if (hold !== undefined) stage.held.push({ decision, hold });
    else if (due > options.nowMs) stage.waiting.push({ decision, dueMs: due });
    else if (retry > options.nowMs) stage.refused.push({ decision, retryMs: retry });
    else stage.remove.push(decision);
  }
  return stage;
}

/** Returns the holds that are valid now. An unreadable hold counts as a hold on everything, for an hour after it was last written. */
export function liveHolds({ holds, damaged }: RetentionRecords, nowMs: number): HoldRecord[] {
  const isLive = ({ record, modifiedAtMs }: StoredRecord<HoldRecord>): boolean =>
    nowMs < modifiedAtMs + record.ttlMs + CLOCK_SKEW_MS;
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

/** When marked objects may be removed, by key. The grace period must be over by both clocks: that of the marker and that of the store. */
function dueTimes({ marks }: RetentionRecords, { graceMs }: StageOptions): Map<string, number> {
  const due = new Map<string, number>();
  for (const mark of marks) {
    const markedMs = graceMs === 0 ? 0 : Math.max(Date.parse(mark.record.markedAt), mark.modifiedAtMs);
    for (const key of markedKeys(mark)) due.set(key, Math.min(due.get(key) ?? Infinity, markedMs + graceMs));
  }
  return due;
}

function retryTimes({ marks }: RetentionRecords): Map<string, number> {
  const retry = new Map<string, number>();
  for (const mark of marks) {
    const prefix = mark.key.slice(0, mark.key.indexOf('/') + 1);
    for (const { key, at, times } of mark.record.refused ?? []) {
      const waitMs = backoffMs(Math.max(1, times), { firstMs: REFUSED_RETRY_MS, maxMs: REFUSED_RETRY_MS_MAX });
      retry.set(prefix + key, Math.max(retry.get(prefix + key) ?? 0, Date.parse(at) + waitMs));
    }
  }
  return retry;
}

/** Returns the latest time, or undefined if any is missing, because all remaining objects of a full must be marked. */
function latest(times: readonly (number | undefined)[]): number | undefined {
  let last = 0;
  for (const time of times) {
    if (time === undefined) return undefined;
    last = Math.max(last, time);
  }
  return last;
}

function isHeld({ keys }: RetentionDecision, { chain }: HoldRecord): boolean {
  if (chain === undefined) return true;
  return keys.some((key) => key === chain.full || isOfChain(parseObjectKey(key), chain));
}

/**
 * True for deltas that overlap the revisions above the full, and for lease objects of these revisions; the reader chooses which of them it
 * reads.
 */
function isOfChain(parsed: ParsedKey | undefined, chain: NonNullable<HoldRecord['chain']>): boolean {
  const full = parseObjectKey(chain.full);
  if (full?.kind !== 'full' || parsed === undefined || !('timeline' in parsed)) return false;
  if (parsed.timeline !== chain.timeline) return false;
  if (parsed.kind === 'leases') return full.revision <= parsed.revision && parsed.revision <= chain.to;
  if (parsed.kind !== 'delta') return false;
  return parsed.last > full.revision && parsed.first <= chain.to;
}
