import type { LiveChanges } from '@etcd-ops/http-api';

type Change = LiveChanges['changes'][number];
export interface LoggedChange extends Change {
  /** Distinguishes several changes of one key in one revision. */
  id: number;
  /** When the page received the change. etcd itself records no times. */
  seenMs: number;
}

/** What a watch has shown so far. */
export interface WatchLog {
  /** The visible changes, newest first. */
  shown: readonly LoggedChange[];
  /** The changes that arrived during a pause, oldest first. */
  waiting: readonly LoggedChange[];
  isPaused: boolean;
  revision: number | undefined;
  /** Number of changes that the server or this page dropped before they were shown. */
  lost: number;
  /** Whether the watch has missed changes because etcd compacted them. */
  isGap: boolean;
  nextId: number;
}

/** The maximum number of changes in each of the lists `shown` and `waiting`. */
export const LOG_MAX = 1_000;
export const EMPTY_LOG: WatchLog = {
  shown: [],
  waiting: [],
  isPaused: false,
  revision: undefined,
  lost: 0,
  isGap: false,
  nextId: 0,
};

/** Adds a batch of watch events to the log. During a pause they are buffered instead of shown. */
export function withChanges(
  log: WatchLog,
  { changes, revision, lost, isGap }: LiveChanges,
  seenMs = Date.now(),
): WatchLog {
  const fresh = changes.map((change, index) => ({ ...change, id: log.nextId + index, seenMs }));
  const waiting = [...log.waiting, ...fresh];
  const kept = waiting.slice(-LOG_MAX);
  const next = {
    ...log,
    revision,
    isGap: log.isGap || isGap,
    nextId: log.nextId + fresh.length,
    // Changes that drop off the list after they were shown do not count as lost.
    lost: log.lost + lost + (waiting.length - kept.length),
    waiting: kept,
  };
  return log.isPaused ? next : withWaiting(next);
}

/** Adds the changes that arrived during a pause to the visible list. */
export function withWaiting(log: WatchLog): WatchLog {
  return { ...log, isPaused: false, waiting: [], shown: [...log.waiting.toReversed(), ...log.shown].slice(0, LOG_MAX) };
}
