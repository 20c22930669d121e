import { randomUUID } from 'node:crypto';
import {
  describeError,
  isEtcdOpsError,
  monotonicMs,
  ResponseTimer,
  stretched,
  systemClock,
  type UnstoredChanges,
} from '@etcd-ops/core';
import type { Bus } from '../connection.ts';
import { failureSchema } from '../messages/failure.ts';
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
 * missing. It asks only NATS, so a caller that flushes first needs just one listing of the store.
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
    return reason === undefined ? undefined : { reason, ...(await readCaptured(bus, cluster, stream)) };
  } catch (error) {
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
      if (done.ok) return undefined;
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
  stream: Pick<StreamFacts, 'lastSequence' | 'firstStoredAt'>,
  upTo: FlushOptions['upTo'],
): boolean {
  const { timeline = position.timeline, revision = Infinity, timeMs = Infinity } = upTo ?? {};
  return (
    position.sequence >= stream.lastSequence ||
    timeline < position.timeline ||
    (timeline === position.timeline && revision <= position.revision) ||
    timeMs < Date.parse(stream.firstStoredAt) - CLOCK_SKEW_MS
  );
}

/** Only the watcher tells the last revision in the stream, because restorers have no right to read events. */
async function readCaptured(bus: Bus, cluster: string, stream: StreamFacts): Promise<Partial<UnstoredChanges>> {
  const capture = (await owners(bus).get(clusterKey(cluster)))?.value.capture;
  if (capture?.timeline === undefined || capture.revision === undefined) return {};
  const isCurrent = Date.parse(capture.at) >= Date.parse(stream.lastStoredAt);
  return isCurrent ? { captured: { timeline: capture.timeline, revision: capture.revision } } : {};
}
