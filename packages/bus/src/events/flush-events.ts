import { randomUUID } from 'node:crypto';
import {
  describeError,
  firstFailure,
  isEtcdOpsError,
  monotonicMs,
  ResponseTimer,
  stretched,
  systemClock,
  type UnstoredChanges,
} from '@etcd-ops/core';
import type { Bus } from '../connection.ts';
import type { CaptureFacts } from '../messages/owner.ts';
import type { Position } from '../messages/position.ts';
import { snapshotAnswerSchema } from '../messages/api/snapshot-api.ts';
import { readFailure } from '../messages/tasks/summaries/read-summary.ts';
import { attemptKey, clusterKey, lastDoneKey, positionKey } from '../names.ts';
import { callApi } from '../services/call-api.ts';
import { attempts, lastDone, owners, positions } from '../state.ts';
import { dispatchTask } from '../tasks/dispatch-task.ts';
import { streamFacts, type StreamFacts } from './stream-facts.ts';

/**
 * The default time to wait until captured changes are uploaded. A caller without permission to request a delta must wait for the next
 * scheduled delta, so this timeout is longer than the default interval between deltas.
 */
const FLUSH_TIMEOUT_MS = 12_000;
const POLL_PAUSE_MS = 50;
const REQUEST_PAUSE_MS = 250;
/** The time of a change comes from the watcher's clock, but the time of its NATS message comes from the NATS server's clock. */
const CLOCK_SKEW_MS = 60_000;
/** If the etcd watch lags by more than this, it is not expected to catch up while the caller waits for the upload. */
const LAG_MS_MAX = 10_000;

export interface FlushOptions {
  /**
   * A connection to the NATS account OPS. The NATS role `operator` has no permission to queue tasks. A caller with that role uses this
   * connection to ask the restore service to queue the delta task.
   */
  ops?: Bus | undefined;
  /** The point in time that the caller needs. If the uploaded backups already cover that point, no upload is requested. */
  upTo?: { kind: string; timeline?: number; revision?: number; timeMs?: number } | undefined;
  timeoutMs?: number | undefined;
  /**
   * Set this if the flush is part of a shutdown, so that the timeout is never extended. Without it, the timeout is extended in tests, and
   * while the process is starved of CPU.
   */
  isStopping?: boolean;
  signal?: AbortSignal | undefined;
}

/**
 * Flushes a cluster's backlog. The function requests a delta, and waits until the delta is uploaded. Returns undefined once the store has
 * all changes, and otherwise describes the missing changes. Missing changes include those that were dropped from the stream, and those that
 * are only in etcd because capture is paused.
 *
 * The function talks only to NATS, so a caller that flushes first needs to list the store only once.
 * @throws EtcdOpsError CANCELLED. A NATS failure is returned instead of thrown, because the uploaded backups can be used without NATS.
 */
export async function flushEvents(
  bus: Bus,
  cluster: string,
  options: FlushOptions = {},
): Promise<UnstoredChanges | undefined> {
  // A full snapshot that is selected by name is already in the store.
  if (options.upTo?.kind === 'snapshot') return undefined;
  try {
    const stream = await streamFacts(bus, cluster);
    const uploadProblem = stream.messages === 0 ? undefined : await awaitDelta(bus, cluster, stream, options);
    const capture = (await owners(bus).get(clusterKey(cluster)))?.value.capture;
    const reason = uploadProblem ?? (capture && whyUncaptured(capture));
    return reason === undefined ? undefined : { reason, ...(capture && describeCapture(capture, stream)) };
  } catch (thrown) {
    const error = firstFailure(thrown);
    if (!isEtcdOpsError(error) || error.code === 'CANCELLED') throw error;
    return { reason: describeError(error) };
  }
}

/** Requests a delta and waits for its upload. Returns the reason if it is not uploaded in time. */
async function awaitDelta(
  bus: Bus,
  cluster: string,
  stream: StreamFacts,
  { ops, upTo, timeoutMs = FLUSH_TIMEOUT_MS, isStopping = false, signal }: FlushOptions,
): Promise<string | undefined> {
  // A shutdown uses the plain deadline `stopMs`. Otherwise `timer` decides, which does not count the time spent waiting for CPU.
  const stopMs = monotonicMs() + timeoutMs;
  using timer = new ResponseTimer(() => undefined, timeoutMs);
  const task = { id: randomUUID(), kind: 'delta', cluster } as const;
  const requestDelta = async (): Promise<string> => {
    if (ops !== undefined) {
      return (await callApi(ops, 'snapshot', task, { answer: snapshotAnswerSchema, timeoutMs })).outcome;
    }
    const createdAt = new Date().toISOString();
    return await dispatchTask(bus, {
      version: 1,
      ...task,
      cause: 'flush',
      cutSequence: stream.lastSequence,
      createdAt,
    });
  };
  let isQueued = false;
  let refusal: string | undefined;
  for (;;) {
    // The timeout is read first, so that one more check follows after it has passed.
    const isLastPoll = isStopping ? monotonicMs() >= stopMs : timer.isOver;
    const position = (await positions(bus).get(positionKey(cluster)))?.value;
    if (position !== undefined && isStored(position, stream, upTo)) return undefined;
    // Also check whether the delta task has finished, because the task can succeed without advancing the recorded upload position. This
    // happens if the captured changes need no upload, for example because a full snapshot already contains them.
    const lastDelta = (await lastDone(bus).get(lastDoneKey('delta', cluster)))?.value;
    if (lastDelta?.taskId === task.id) {
      if (lastDelta.ok) {
        const finalPosition = (await positions(bus).get(positionKey(cluster)))?.value;
        return finalPosition !== undefined && hasDropped(finalPosition, stream)
          ? 'the changes were dropped from NATS before they were uploaded'
          : undefined;
      }
      return readFailure(lastDelta.summary)?.message ?? 'the upload of the changes failed';
    }
    if (isLastPoll) break;
    if (isQueued) {
      await systemClock.sleep(POLL_PAUSE_MS, signal);
      continue;
    }
    try {
      // The queue refuses the request while an earlier delta task is queued or running. The request is then retried.
      isQueued = (await requestDelta()) === 'accepted';
      refusal = undefined;
    } catch (error) {
      if (!isEtcdOpsError(error)) throw error;
      refusal = error.message;
    }
    if (!isQueued) await systemClock.sleep(REQUEST_PAUSE_MS, signal);
  }
  // The wait has timed out. Report the most specific reason: the task's own, the refusal of the request, or the timeout.
  const attempt = (await attempts(bus).get(attemptKey(task)))?.value;
  const obstacle = attempt?.failure ?? attempt?.waitingFor;
  const waitedMs = isStopping ? timeoutMs : stretched(timeoutMs);
  return obstacle?.message ?? refusal ?? `the changes were not uploaded within ${waitedMs / 1_000} s`;
}

/** Returns whether all changes in the stream are uploaded, or at least those up to the point in time `upTo`. */
export function isStored(
  position: Pick<Position, 'sequence' | 'timeline' | 'revision'>,
  stream: Pick<StreamFacts, 'firstSequence' | 'lastSequence' | 'firstStoredAt'>,
  upTo: FlushOptions['upTo'],
): boolean {
  const { timeline = position.timeline, revision = Infinity, timeMs = Infinity } = upTo ?? {};
  return (
    // Everything is uploaded.
    position.sequence >= stream.lastSequence ||
    // The point is in an earlier timeline, or at an uploaded revision.
    timeline < position.timeline ||
    (timeline === position.timeline && revision <= position.revision) ||
    // The point is older than the oldest message in the stream, and the messages before that one were uploaded.
    (timeMs < Date.parse(stream.firstStoredAt) - CLOCK_SKEW_MS && !hasDropped(position, stream))
  );
}

/**
 * Returns whether the stream has lost messages that were not uploaded yet. The uploader purges only uploaded messages, so it never causes
 * this.
 */
function hasDropped({ sequence }: Pick<Position, 'sequence'>, stream: Pick<StreamFacts, 'firstSequence'>): boolean {
  return stream.firstSequence > sequence + 1;
}

/** Returns whether the watcher has paused the capture because the disk is nearly full. */
function isPaused({ watching, failingSince, failure }: CaptureFacts): boolean {
  return !watching && failingSince !== undefined && failure?.code === 'DISK_FAILED';
}

/**
 * Returns the reason why etcd may have changes that are not in the event stream. If all changes were captured before etcd became
 * unreachable, there is no such reason, and the result is undefined.
 */
function whyUncaptured(capture: CaptureFacts): string | undefined {
  const { watching, failingSince, failure, revision = Infinity, seen, lagMs = 0 } = capture;
  // `seen` is etcd's newest known revision, and `revision` is the last captured one.
  const isBehind = seen !== undefined && seen.revision > revision;
  if (isPaused(capture) || (isBehind && !watching && failingSince !== undefined)) return failure?.message;
  return isBehind && lagMs > LAG_MS_MAX ? 'the capture is behind etcd' : undefined;
}

/**
 * Describes the backlog, using the status that the watcher reported. The restore service has no permission to read the event stream, so it
 * depends on the watcher for the last captured revision.
 */
function describeCapture(capture: CaptureFacts, stream: StreamFacts): Partial<UnstoredChanges> {
  const { timeline, revision, seen, at } = capture;
  // The watcher's report is outdated if the stream has received a message since.
  const isCurrent = Date.parse(at) >= Date.parse(stream.lastStoredAt);
  const isKnown = timeline !== undefined && revision !== undefined && isCurrent;
  return {
    ...(isKnown && { captured: { timeline, revision, ...(stream.messages > 0 && { at: stream.lastStoredAt }) } }),
    ...(seen && { reached: seen }),
    ...(isPaused(capture) && { isPaused: true }),
  };
}
