import type { LiveChanges } from '@etcd-ops/http-api';

export type Change = LiveChanges['changes'][number];

/** Marks changes that the watch did not receive. They have revisions above `after`, up to `upTo`. */
export interface Gap {
  after: number;
  upTo: number;
  /** The number of missing changes. It is unknown if etcd has compacted them or was restored. */
  lost: number | undefined;
}

export type LogEntry = ({ change: Change } | { gap: Gap }) & {
  /** Distinguishes several changes of one key in one revision. */
  id: number;
  /** When the page received the entry. etcd itself records no times. */
  seenMs: number;
};

/** What a watch has received so far. */
export interface WatchLog {
  /** The visible entries, newest first. */
  shown: readonly LogEntry[];
  /** The entries that arrived during a pause, oldest first. */
  waiting: readonly LogEntry[];
  isPaused: boolean;
  revision: number | undefined;
  /** Number of older entries that were removed to stay within `LOG_MAX`. */
  dropped: number;
  /** Number of entries that were removed from `waiting`. They count as dropped when the pause ends. */
  droppedWaiting: number;
  nextId: number;
}

/** The maximum number of entries in each of the lists `shown` and `waiting`. */
export const LOG_MAX = 10_000;
export const EMPTY_LOG: WatchLog = {
  shown: [],
  waiting: [],
  isPaused: false,
  revision: undefined,
  dropped: 0,
  droppedWaiting: 0,
  nextId: 0,
};

/** Adds a batch of watch events to the log. During a pause they are buffered instead of shown. */
export function withChanges(log: WatchLog, batch: LiveChanges, seenMs = Date.now()): WatchLog {
  const { changes, revision, lost, isGap } = batch;
  // The dropped changes may begin within the revision of the last one that arrived.
  const lostAfter = (changes.at(-1)?.revision ?? revision) - 1;
  const fresh = [
    ...(isGap ? [{ gap: { after: log.revision ?? 0, upTo: revision, lost: undefined } }] : []),
    ...changes.map((change) => ({ change })),
    ...(lost > 0 ? [{ gap: { after: lostAfter, upTo: revision, lost } }] : []),
  ].map((entry, index) => ({ ...entry, id: log.nextId + index, seenMs }));
  const waiting = [...log.waiting, ...fresh];
  const next = {
    ...log,
    revision,
    nextId: log.nextId + fresh.length,
    droppedWaiting: log.droppedWaiting + Math.max(0, waiting.length - LOG_MAX),
    waiting: waiting.slice(-LOG_MAX),
  };
  return log.isPaused ? next : withWaiting(next);
}

/** Adds the entries that arrived during a pause to the visible list. */
export function withWaiting(log: WatchLog): WatchLog {
  const all = [...log.waiting.toReversed(), ...log.shown];
  return {
    ...log,
    isPaused: false,
    waiting: [],
    shown: all.slice(0, LOG_MAX),
    dropped: log.dropped + log.droppedWaiting + Math.max(0, all.length - LOG_MAX),
    droppedWaiting: 0,
  };
}
