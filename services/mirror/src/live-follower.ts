import { endsWithin, monotonicMs, type Clock } from '@etcd-ops/core';
import type { MirrorMetrics } from './metrics.ts';
import type { RevisionWriter } from './revision-writer.ts';
import type { SourceRevision } from './source-revision.ts';

const IDLE_MS = 1_000;
const FULL_PAUSE_MS = 10;

export interface FeedOptions {
  /** The position from which to read. The mirror already has all changes up to `revision`. */
  from: { timeline: number; clusterId: string; revision: number };
  signal: AbortSignal;
  /** Receives complete revisions in order, and blocks while the mirror's queue is full. `pending` is 0 if no newer revision is known. */
  onRevisions: (revisions: SourceRevision[], pending: number) => Promise<void> | void;
  /** Receives the TTL of a lease of the source. A TTL of 0 means that the lease has ended. */
  onTtl: (lease: bigint, ttlSeconds: number) => void;
}

/** A feed that delivers the changes of the source as they happen. */
export interface ChangeFeed {
  readonly connected: boolean;
  /** Reads until the signal is aborted. Returns `behind` if the feed is missing the next revision, or continues with a diverged history. */
  follow(options: FeedOptions): Promise<'behind' | 'aborted'>;
}

export interface LiveFollowerOptions {
  feed: ChangeFeed;
  writer: RevisionWriter;
  from: FeedOptions['from'];
  /** The revision at which to stop, or `latest` for the end of the feed. */
  until?: number | 'latest' | undefined;
  onTtl: (lease: bigint, ttlSeconds: number) => void;
  /** Called before each transaction. If it returns true, `followLive` ends with `changed`. */
  mustEnd: () => Promise<boolean>;
  /** Checks for a new command of the user, such as pause or promote. It is called about once a second while nothing is written. */
  hasNewRequests: () => Promise<boolean>;
  /** Called about once a second while the target has all changes. */
  onCaughtUp?: (() => void) | undefined;
  clock: Clock;
  metrics: MirrorMetrics;
  signal: AbortSignal;
}

/**
 * Applies the changes of the source to the target. New revisions are queued while a transaction is in flight, so a busier source results in
 * larger transactions. The result is one of these:
 * - `behind`: the feed does not have the next revision, so the mirror must catch up from a state of the source.
 * - `reached`: the target has everything up to `until`.
 * - `changed`: the checkpoint, the user's commands or the leases must be checked again.
 */
export async function followLive(options: LiveFollowerOptions): Promise<'behind' | 'reached' | 'changed'> {
  const { writer, until, signal, clock, metrics, mustEnd, hasNewRequests, from } = options;
  const lastWanted = typeof until === 'number' ? until : Infinity;
  const stop = new AbortController();
  const ended = AbortSignal.any([signal, stop.signal]);
  let isFeedAtEnd = false;
  let isBehind = false;
  let newestReceived = from.revision;
  const feeding = options.feed.follow({
    onTtl: options.onTtl,
    signal: ended,
    from,
    onRevisions: async (revisions, pending) => {
      const wanted = revisions.filter(({ revision }) => revision <= lastWanted);
      writer.add(wanted, monotonicMs(clock));
      newestReceived = Math.max(newestReceived, revisions.at(-1)?.revision ?? 0);
      isFeedAtEnd = pending === 0;
      while (writer.isFull && !ended.aborted) await clock.sleep(FULL_PAUSE_MS, ended).catch(() => undefined);
    },
  });
  const reading = feeding.then((end) => void (isBehind = end === 'behind'));
  // A failure of the feed is thrown where `reading` is awaited below. This handler only prevents an unhandled rejection.
  reading.catch(() => {});
  try {
    while (!signal.aborted) {
      if (await mustEnd()) return 'changed';
      // `arrival` resolves when the next revisions are queued. It is read before the write, so that none is missed.
      const { arrival } = writer;
      // Save the current values of the flags before writing. They may change during the write, because more revisions can arrive and the
      // feed can reach its end.
      const wasBehind = isBehind;
      const hasAll = newestReceived >= lastWanted || (isFeedAtEnd && until === 'latest');
      const outcome = await writer.step({ isLast: wasBehind || hasAll });
      if (outcome === 'changed') return 'changed';
      metrics.behind(newestReceived - writer.position);
      // `done` means that a transaction was written. Otherwise the queue is empty.
      if (outcome === 'done') continue;
      if (wasBehind) return 'behind';
      if (hasAll) return 'reached';
      if (options.feed.connected) {
        metrics.caughtUp();
        options.onCaughtUp?.();
      }
      const isIdle = !(await endsWithin(Promise.race([arrival, reading]), IDLE_MS, { clock }));
      if (isIdle && (await hasNewRequests())) return 'changed';
    }
    return 'changed';
  } finally {
    stop.abort();
    await reading;
  }
}
