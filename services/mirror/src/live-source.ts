import { isEtcdOpsError, type Clock } from '@etcd-ops/core';
import {
  isTooLargeToSend,
  WATCH_PART_BYTES,
  type EtcdKeys,
  type FoundKey,
  type Watch,
  type WatchEnd,
} from '@etcd-ops/etcd-client';
import {
  type Checkpoint,
  FOREGROUND_SHARE,
  type KeyMapping,
  paced,
  type SourceState,
  watchedRange,
} from '@etcd-ops/etcd-client/mirror-records';
import type { ChangeFeed, FeedOptions } from './live-follower.ts';
import { PROGRESS_MS, QuietRange } from './quiet-range.ts';
import type { SourceRevision } from './source-revision.ts';
import { WatchedRevisions } from './watched-revisions.ts';

const RETRY_MS = 1_000;

export interface LiveSourceOptions {
  mapping: KeyMapping;
  /** Accepts a changed cluster id, and treats it as a restore of the same source. */
  mayBeOther: boolean;
  clock: Clock;
}

/** The running source itself, for a mirror without backups and without an event stream. It is only read. */
export class LiveSource implements ChangeFeed {
  readonly #client: EtcdKeys;
  readonly #options: LiveSourceOptions;
  #connected = false;

  constructor(keys: EtcdKeys, options: LiveSourceOptions) {
    this.#client = keys;
    this.#options = options;
  }

  get connected(): boolean {
    return this.#connected;
  }

  /** TTL that a lease was granted with; undefined when it does not exist (any more). */
  async leaseTtlSeconds(lease: bigint): Promise<number | undefined> {
    return (await this.#client.grantedTtl(lease)) || undefined;
  }

  /** Returns the newest state of the source. If the source was restored, its history has diverged, and the state gets the next timeline. */
  async newest(known: Checkpoint | undefined): Promise<SourceState> {
    const { mayBeOther, clock } = this.#options;
    const { clusterId, revision } = await this.#head();
    // Without `mayBeOther`, a different cluster keeps the known timeline, so that the copy rejects it.
    const isRestored =
      known !== undefined && (clusterId === known.source.clusterId ? revision < known.revision : mayBeOther);
    return {
      clusterId,
      revision,
      observedMs: clock.now(),
      timeline: (known?.source.timeline ?? 1) + (isRestored ? 1 : 0),
      isLive: true,
      open: async (signal) => ({
        range: () => this.#range(revision, signal),
        get: async (key) => (await this.#client.read([Buffer.from(key)]))[0],
        leaseTtlSeconds: (lease) => this.leaseTtlSeconds(lease),
        [Symbol.asyncDispose]: () => Promise.resolve(),
      }),
    };
  }

  async #head(): Promise<{ clusterId: string; revision: number }> {
    const { prefix } = this.#options.mapping;
    const { clusterId, revision } = await this.#client.readTogether([watchedRange(prefix).key]);
    return { clusterId: clusterId.toString(16), revision };
  }

  async *#range(revision: number, signal: AbortSignal): AsyncGenerator<FoundKey, void, undefined> {
    const { mapping, clock } = this.#options;
    const pages = this.#client.scan(mapping.prefix, { revision });
    for await (const page of paced(pages, { share: FOREGROUND_SHARE, clock, signal })) yield* page;
  }

  /**
   * Watches the source from a position, until the signal is aborted. Returns `behind` early if the next revision is compacted, or if the
   * history of the source has diverged.
   * @throws EtcdOpsError when the source does not respond.
   */
  async follow(options: FeedOptions): Promise<'behind' | 'aborted'> {
    const { from, signal } = options;
    const position = { ...from };
    let fragment = false;
    while (!signal.aborted) {
      const end = await this.#watch(position, options, fragment);
      fragment = typeof end === 'object' && isTooLargeToSend(end);
      if (end === 'late') return 'behind';
      if (end === 'other') {
        // A member can be behind the others for a moment.
        const found = await this.#head();
        if (found.clusterId !== from.clusterId || found.revision < position.revision) return 'behind';
      } else if (end.kind === 'canceled' && end.compactRevision !== undefined) return 'behind';
      else if (end.kind === 'error') {
        if (isEtcdOpsError(end.error, 'ETCD_AUTH')) throw end.error;
        // A watch uses the endpoint of the last call, and only a failed call changes to the next one. Its error also ends this feed: the
        // mirror logs it and begins again.
        await this.#head();
      }
      await this.#options.clock.sleep(RETRY_MS, signal).catch(() => undefined);
    }
    return 'aborted';
  }

  /**
   * Runs one watch and advances the position. Returns `other` if the history of the source has diverged, and `late` if an event arrives
   * that the position has already passed. With `fragment`, the watch ends as soon as the position has advanced, because the next large
   * deletion would keep etcd busy for minutes.
   */
  async #watch(
    position: FeedOptions['from'],
    { signal, onRevisions }: FeedOptions,
    fragment: boolean,
  ): Promise<WatchEnd | 'other' | 'late'> {
    const { mapping, clock } = this.#options;
    const revisions = new WatchedRevisions(mapping);
    const quiet = new QuietRange();
    const start = position.revision;
    let cancelled: 'other' | 'late' | undefined;
    const cancel = (why: typeof cancelled): void => {
      cancelled = why;
      watch.cancel();
    };
    /** The last revision continues in the next response. */
    let isSplit = false;
    let backpressure = Promise.resolve();
    /** `head`: the newest revision of the source that may have changed the range. */
    const deliver = (gathered: SourceRevision[], head: number): void => {
      position.revision = gathered.at(-1)?.revision ?? position.revision;
      watch.pause();
      backpressure = Promise.resolve(onRevisions(gathered, Math.max(0, head - position.revision))).then(() =>
        watch.resume(),
      );
      if (fragment && position.revision > start) watch.cancel();
    };
    const watch: Watch = this.#client.watch({
      // The watch starts at the revision that the target already has, which the writer skips. Before etcd 3.4.36 and 3.5.18, a watch from
      // exactly the compacted revision misses its deletions, whereas a watch from the revision before it fails visibly.
      startRevision: Math.max(1, start),
      partBytes: WATCH_PART_BYTES,
      fragment,
      signal,
      range: watchedRange(mapping.prefix),
      sink: {
        created: (head, clusterId) => {
          this.#connected = true;
          if (clusterId.toString(16) !== position.clusterId || head < position.revision) cancel('other');
        },
        row: (revision, isDeletion, value) => {
          if (quiet.event(revision)) revisions.row(revision, isDeletion, value, clock.now());
          else cancel('late');
        },
        batch: (isWhole, head) => {
          isSplit = !isWhole;
          if (isWhole) deliver(revisions.take(), head);
        },
        // The position also moves while only other keys change, because the source compacts old revisions.
        progress: (head) => {
          if (isSplit) return;
          const passed = quiet.answer(head, clock.now());
          if (quiet.isQuiet) deliver(passed !== undefined && passed.revision > position.revision ? [passed] : [], 0);
        },
      },
    });
    const progressTimer = setInterval(() => watch.requestProgress(), PROGRESS_MS);
    const end = await watch.closed;
    clearInterval(progressTimer);
    this.#connected = false;
    await backpressure;
    return cancelled ?? end;
  }
}
