import { readFailureFields, readSuccess, readSummary, type LastDone, type TaskResult } from '@etcd-ops/bus';
import { backoffMs, type ErrorCode } from '@etcd-ops/core';

/** The state of a cluster's event stream. */
export interface StreamState {
  /** The newest sequence; 0 when the stream is empty. */
  headSequence: number;
  /** Bytes that the stream holds. */
  bytes: number;
  messages?: number;
  /** The size limit of the stream. Capture pauses when it is reached. */
  bytesMax?: number;
  /** When the newest message of the stream was stored. */
  storedAt?: string;
}

/** Returns why a delta is due, or undefined if none is. The caller checks the stream for new events only if a delta is due. */
export function dueDelta(
  { headSequence, bytes }: StreamState,
  options: { periodIsOver: boolean; bytesMax: number },
): 'period' | 'bytes' | undefined {
  if (headSequence === 0) return undefined;
  if (options.periodIsOver) return 'period';
  return bytes >= options.bytesMax ? 'bytes' : undefined;
}

/** The sizes of the newest full snapshot (the base) and of the deltas after it. */
export interface ChainGrowth {
  deltaBytes: number;
  /** The size of the newest full snapshot in bytes, or undefined if there is none yet. */
  fullBytes: number | undefined;
}

/**
 * Returns whether the deltas since the last full snapshot are so large that a new full snapshot is needed to keep restores fast. The deltas
 * must exceed both an absolute limit and a limit relative to the snapshot's size. With only one limit, a small busy cluster or a large
 * quiet cluster would get full snapshots too often.
 */
export function chainIsTooLong(growth: ChainGrowth, limits: { deltaBytesMin: number; deltaRatio: number }): boolean {
  if (growth.fullBytes === undefined) return false;
  return growth.deltaBytes >= Math.max(limits.deltaBytesMin, growth.fullBytes * limits.deltaRatio);
}

/** Returns whether a new full snapshot differs from the chain before it. Another snapshot must then show which of the two is wrong. */
export function needsTiebreaker(result: TaskResult): boolean {
  // A snapshot with the cause `proof` is itself a tiebreaker, and must not trigger another one.
  return result.cause !== 'proof' && readSuccess('full', result).edge?.verdict === 'failed';
}

/** The delay before a retry starts here and doubles, up to a minute during an outage, when a retry is cheap, and otherwise an hour. */
const RETRY_PAUSE_MS_FIRST = 30_000;
const OUTAGE_PAUSE_MS_MAX = 60_000;
const PAUSE_MS_MAX = 3_600_000;
/** These errors fail a task at its first request, so a retry is cheap. Any other might come after a whole snapshot was transferred. */
const OUTAGE_CODES: ReadonlySet<unknown> = new Set<ErrorCode>([
  'ETCD_UNREACHABLE',
  'ETCD_TIMEOUT',
  'ETCD_NO_LEADER',
  'ETCD_NO_LOGIN',
  'STORE_UNREACHABLE',
  'REPOSITORY_GONE',
  'RECIPIENTS_UNKNOWN',
  'BUS_UNREACHABLE',
]);

/** Returns the delay before a task is requested again, after `count` consecutive tasks have failed all their attempts. */
function pauseAfterFailure({ summary }: Pick<LastDone, 'summary'>, count: number): number {
  const isOutage = OUTAGE_CODES.has(readFailureFields(summary).code);
  return backoffMs(count, { firstMs: RETRY_PAUSE_MS_FIRST, maxMs: isOutage ? OUTAGE_PAUSE_MS_MAX : PAUSE_MS_MAX });
}

/**
 * The time allowed for a rolling upgrade, which replaces schedulers and workers together. A newly started scheduler waits this long before
 * it retries a task that exceeded a pod's resource limit. The task could otherwise go to a worker that has not been replaced yet.
 */
const ROLLOUT_MS = 60_000;

/**
 * Returns when a failed task is requested again. A task that exceeded a pod's resource limit is a special case, because it keeps failing
 * until the database shrinks or the limit is raised. The Helm chart restarts the schedulers when the limit changes. A scheduler that
 * started (`startMs`) after the failure therefore retries the task shortly after starting, in case the limit was raised.
 */
export function retryTimeOf(failed: Pick<LastDone, 'summary' | 'finishedAt'>, count: number, startMs: number): number {
  const failedMs = Date.parse(failed.finishedAt);
  const isBeyondLimit = 'podLimitBytes' in (readFailureFields(failed.summary).facts ?? {});
  if (!isBeyondLimit) return failedMs + pauseAfterFailure(failed, count);
  return failedMs < startMs ? startMs + ROLLOUT_MS : failedMs + PAUSE_MS_MAX;
}

export interface GcState {
  lastFullMs: number | undefined;
  lastGcMs: number | undefined;
  /** Whether the last garbage collection left objects for a later run. See `leavesWork`. */
  leftWork?: boolean;
}

/**
 * Returns whether a garbage collection is due. It is due in three cases:
 * - After each new full snapshot, because only a full snapshot makes older objects obsolete.
 * - Every `sweepEveryMs`, to remove leftovers of interrupted uploads.
 * - After `retryAfterMs`, if the previous run could not delete some objects. Backups are not deleted while they are being read. Without
 *   this retry, a job that reads them after every full snapshot would block their deletion for ever.
 */
export function gcIsDue(
  state: GcState,
  options: { nowMs: number; sweepEveryMs: number; retryAfterMs: number },
): boolean {
  if (state.lastGcMs === undefined) return state.lastFullMs !== undefined;
  if (state.lastFullMs !== undefined && state.lastFullMs > state.lastGcMs) return true;
  const intervalMs =
    state.leftWork === true ? Math.min(options.retryAfterMs, options.sweepEveryMs) : options.sweepEveryMs;
  return options.nowMs - state.lastGcMs >= intervalMs;
}

export interface CopyState {
  lastFullMs: number | undefined;
  lastDeltaMs: number | undefined;
  lastMergeMs: number | undefined;
  /** The last copy into this destination. */
  lastCopy: LastDone | undefined;
}

/** The maximum clock skew between hosts. A copy task may have missed an object that was uploaded less than this long before the task. */
const CLOCK_SKEW_MS = 30_000;

/**
 * Returns whether a copy to a secondary store is due. It is due when the primary store has changed since the last successful copy. It is
 * also due after each failure, so that a secondary store that was down catches up. Objects that retention could not delete from the
 * secondary store are retried as in `gcIsDue`.
 */
export function copyIsDue(
  { lastFullMs, lastDeltaMs = 0, lastMergeMs = 0, lastCopy }: CopyState,
  options: { nowMs: number; sweepEveryMs: number; retryAfterMs: number },
): boolean {
  if (lastFullMs === undefined) return false;
  if (lastCopy?.tick === undefined || !lastCopy.ok) return true;
  const copiedUntilMs = Date.parse(lastCopy.tick) - CLOCK_SKEW_MS;
  if (Math.max(lastFullMs, lastDeltaMs, lastMergeMs) > copiedUntilMs) return true;
  const { retention = {} } = readSummary('copy', lastCopy.summary);
  const leftWork = leavesWork({ summary: retention });
  const intervalMs = leftWork ? Math.min(options.retryAfterMs, options.sweepEveryMs) : options.sweepEveryMs;
  return options.nowMs - Date.parse(lastCopy.finishedAt) >= intervalMs;
}

export interface MergeState {
  /** When an object was last uploaded, or undefined if no upload is known. */
  lastStoredMs: number | undefined;
  lastMerge: LastDone | undefined;
}

/**
 * Returns whether small deltas should be merged. The deltas of one time window are merged together, `settleMs` after the window ends. A
 * merge is therefore due when a window with deltas has ended since the previous merge. A merge also runs every `sweepEveryMs`, to include
 * deltas whose upload the scheduler was not told about.
 */
export function mergeIsDue(
  { lastStoredMs, lastMerge }: MergeState,
  options: { nowMs: number; windowsMs: readonly number[]; settleMs: number; sweepEveryMs: number },
): boolean {
  const { nowMs, windowsMs, settleMs, sweepEveryMs } = options;
  // A merge that has never run, has failed, or has skipped windows is always due.
  if (lastMerge?.ok !== true || readSummary('merge', lastMerge.summary).skipped !== undefined) return true;
  if (nowMs - Date.parse(lastMerge.finishedAt) >= sweepEveryMs) return true;
  if (lastStoredMs === undefined) return false;
  const lastMergeTickMs = Date.parse(lastMerge.tick ?? lastMerge.finishedAt);
  return windowsMs.some((windowMs) => {
    // Take the end of the newest window that has an upload and has also settled. A merge is due if it settled after the last merge.
    const newestWindowEndMs = (Math.floor(lastStoredMs / windowMs) + 1) * windowMs;
    const settledWindowEndMs = Math.min(newestWindowEndMs, Math.floor((nowMs - settleMs) / windowMs) * windowMs);
    return settledWindowEndMs + settleMs > lastMergeTickMs;
  });
}

const GC_PAUSE_MS_PER_BACKUP = 1_000;

/**
 * Returns how long to wait before the next garbage collection. The pause applies if the previous run marked objects for deletion, and none
 * of them was a full snapshot.
 *
 * Small deltas expire continuously once they have been merged, so every run leaves work for the next run. Each run lists the whole
 * repository. The pause grows with the size of the repository, so that the cost of these listings stays constant.
 */
export function gcPauseMs({ summary }: Pick<LastDone, 'summary'>): number {
  const { kept, marked, waiting, held } = readSummary('gc', summary);
  // `waiting` counts objects in their grace period, and `held` those that are being read.
  const isRoutine = waiting === 0 && held === 0 && marked?.byKind !== undefined && !('full' in marked.byKind);
  return isRoutine ? (kept?.count ?? 0) * GC_PAUSE_MS_PER_BACKUP : 0;
}

/**
 * Returns whether a garbage collection left objects for a later run: objects that were just marked, are in their grace period, are being
 * read, or are protected by a pending retention change.
 */
export function leavesWork({ summary }: Pick<LastDone, 'summary'>): boolean {
  const { dryRun, marked, waiting, held, isRetentionHeld } = readSummary('gc', summary);
  if (isRetentionHeld === true) return true;
  return dryRun !== true && [marked?.count, waiting, held].some((count = 0) => count > 0);
}
