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
import { failureSchema } from '../messages/failure.ts';
import type { CaptureFacts } from '../messages/owner.ts';
import type { Position } from '../messages/position.ts';
import { snapshotAnswerSchema } from '../messages/api/snapshot-api.ts';
import { attemptKey, clusterKey, lastDoneKey, positionKey } from '../names.ts';
import { callApi } from '../services/call-api.ts';
import { attempts, lastDone, owners, positions } from '../state.ts';
import { dispatchTask } from '../tasks/dispatch-task.ts';
import { streamFacts, type StreamFacts } from './stream-facts.ts';

/** It exceeds the default period of deltas, which a caller who may not request one has to wait for. */
const FLUSH_TIMEOUT_MS = 12_000;
const POLL_PAUSE_MS = 50;
const REQUEST_PAUSE_MS = 250;
/** The time of a change comes from the clock of the watcher, and that of its message from the clock of NATS. */
const CLOCK_SKEW_MS = 60_000;
/** A watch that has been behind etcd for this long is not just about to deliver. */
const LAG_MS_MAX = 10_000;

export interface FlushOptions {
  /** Operators may not queue tasks. With this connection, a restorer is asked to do it. */
  ops?: Bus | undefined;
  /** The moment that the caller needs. If the store has it, nothing is flushed. */
  upTo?: { kind: string; timeline?: number; revision?: number; timeMs?: number } | undefined;
  timeoutMs?: number | undefined;
  /** The timeout is part of the time for a stop, so neither a starved process nor a test lengthens it. */
  isStopping?: boolean;
  signal?: AbortSignal | undefined;
}

/**
 * Has the changes stored that now wait in a cluster's event stream. It returns undefined once the store has them, and otherwise what is
 * missing. That includes changes that were dropped from the stream, or that a paused capture has left in etcd.
 * It asks only NATS, so a caller that flushes first needs just one listing of the store.
 * @throws EtcdOpsError CANCELLED. A failure of NATS is returned, because the stored backups can be used without it.
 */
export async function flushEvents(
  bus: Bus,
  cluster: string,
  options: FlushOptions = {},
): Promise<UnstoredChanges | undefined> {
  if (options.upTo?.kind === 'snapshot') return undefined;
  try {
    const stream = await streamFacts(bus, cluster);
    const reason = stream.messages === 0 ? undefined : await awaitDelta(bus, cluster, stream, options);
    const capture = (await owners(bus).get(clusterKey(cluster)))?.value.capture;
    const cause = reason ?? (capture && whyUncaptured(capture));
    return cause === undefined ? undefined : { reason: cause, ...(capture && describeCapture(capture, stream)) };
  } catch (thrown) {
    const error = firstFailure(thrown);
    if (!isEtcdOpsError(error) || error.code === 'CANCELLED') throw error;
    return { reason: describeError(error) };
  }
}

/** Requests a delta and waits for it. Returns the reason if it is not stored in time. */
async function awaitDelta(
  bus: Bus,
  cluster: string,
  stream: StreamFacts,
  { ops, upTo, timeoutMs = FLUSH_TIMEOUT_MS, isStopping = false, signal }: FlushOptions,
): Promise<string | undefined> {
  const stopMs = monotonicMs() + timeoutMs;
  using timer = new ResponseTimer(() => undefined, timeoutMs);
  const task = { id: randomUUID(), kind: 'delta', cluster } as const;
  const request = async (): Promise<string> => {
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
    const isLastLook = isStopping ? monotonicMs() >= stopMs : timer.isOver;
    const position = (await positions(bus).get(positionKey(cluster)))?.value;
    if (position !== undefined && isStored(position, stream, upTo)) return undefined;
    // Events that need no storage, such as changes that a full snapshot has, do not advance the position.
    const done = (await lastDone(bus).get(lastDoneKey('delta', cluster)))?.value;
    if (done?.taskId === task.id) {
      if (done.ok) {
        const after = (await positions(bus).get(positionKey(cluster)))?.value;
        return after !== undefined && hasDropped(after, stream) ? 'they were dropped from the event stream' : undefined;
      }
      return failureSchema.safeParse(done.summary['failure']).data?.message ?? 'the delta failed';
    }
    if (isLastLook) break;
    if (isQueued) {
      await systemClock.sleep(POLL_PAUSE_MS, signal);
      continue;
    }
    try {
      // While an earlier delta task waits or runs, the request is refused and repeated.
      isQueued = (await request()) === 'accepted';
      refusal = undefined;
    } catch (error) {
      if (!isEtcdOpsError(error)) throw error;
      refusal = error.message;
    }
    if (!isQueued) await systemClock.sleep(REQUEST_PAUSE_MS, signal);
  }
  const attempt = (await attempts(bus).get(attemptKey(task)))?.value;
  const obstacle = attempt?.failure ?? attempt?.waitingFor;
  const waitedMs = isStopping ? timeoutMs : stretched(timeoutMs);
  return obstacle?.message ?? refusal ?? `no uploader stored them within ${waitedMs / 1_000} s`;
}

/** Whether the store has all changes of the stream, or at least those `upTo` a moment. */
export function isStored(
  position: Pick<Position, 'sequence' | 'timeline' | 'revision'>,
  stream: Pick<StreamFacts, 'firstSequence' | 'lastSequence' | 'firstStoredAt'>,
  upTo: FlushOptions['upTo'],
): boolean {
  const { timeline = position.timeline, revision = Infinity, timeMs = Infinity } = upTo ?? {};
  return (
    position.sequence >= stream.lastSequence ||
    timeline < position.timeline ||
    (timeline === position.timeline && revision <= position.revision) ||
    (timeMs < Date.parse(stream.firstStoredAt) - CLOCK_SKEW_MS && !hasDropped(position, stream))
  );
}

/** The uploader removes only messages that its position covers. */
function hasDropped({ sequence }: Pick<Position, 'sequence'>, stream: Pick<StreamFacts, 'firstSequence'>): boolean {
  return stream.firstSequence > sequence + 1;
}

function isPaused({ watching, failingSince, failure }: CaptureFacts): boolean {
  return !watching && failingSince !== undefined && failure?.code === 'DISK_FAILED';
}

/** Returns why etcd may have changes that the stream lacks. The loss of an etcd whose changes were all captured is no reason. */
function whyUncaptured(capture: CaptureFacts): string | undefined {
  const { watching, failingSince, failure, revision = Infinity, seen, lagMs = 0 } = capture;
  const isBehind = seen !== undefined && seen.revision > revision;
  if (isPaused(capture) || (isBehind && !watching && failingSince !== undefined)) return failure?.message;
  return isBehind && lagMs > LAG_MS_MAX ? 'the capture is behind etcd' : undefined;
}

/** Only the watcher tells the last revision in the stream, because restorers have no right to read events. */
function describeCapture(capture: CaptureFacts, stream: StreamFacts): Partial<UnstoredChanges> {
  const { timeline, revision, seen, at } = capture;
  const isCurrent = Date.parse(at) >= Date.parse(stream.lastStoredAt);
  return {
    ...(timeline !== undefined && revision !== undefined && isCurrent && { captured: { timeline, revision } }),
    ...(seen && { reached: seen }),
    ...(isPaused(capture) && { isPaused: true }),
  };
}
