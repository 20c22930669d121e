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
  type KeyPast,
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
  /** If true, a change of the source's cluster id is accepted, and treated as a restore of the same source cluster. */
  mayBeOther: boolean;
  clock: Clock;
}

/**
 * Reads states and changes directly from the running source cluster, for a mirror that has neither backups nor an event stream. It never
 * writes to the source.
 */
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

  /** Returns the TTL with which a lease was granted, or undefined if the lease does not exist. */
  async leaseTtlSeconds(lease: bigint): Promise<number | undefined> {
    return (await this.#client.grantedTtl(lease)) || undefined;
  }

  /**
   * Returns the newest state of the source. If the source was restored from a backup, its history has diverged from the history that the
   * mirror has applied. The state then gets a new timeline number.
   */
  async newest(checkpoint: Checkpoint | undefined): Promise<SourceState> {
    const { mayBeOther, clock } = this.#options;
    const { clusterId, revision } = await this.#readHead();
    // A changed cluster id counts as a restore only if `mayBeOther` is set. Otherwise the copy rejects the source as a different cluster.
    const isRestored =
      checkpoint !== undefined &&
      (clusterId === checkpoint.source.clusterId ? revision < checkpoint.revision : mayBeOther);
    return {
      clusterId,
      revision,
      observedMs: clock.now(),
      timeline: (checkpoint?.source.timeline ?? 1) + (isRestored ? 1 : 0),
      isLive: true,
      open: async (signal) => ({
        range: () => this.#scanRange(revision, signal),
        get: async (key) => (await this.#client.read([Buffer.from(key)]))[0],
        keyAt: (key, at) => this.#keyAt(key, at),
        leaseTtlSeconds: (lease) => this.leaseTtlSeconds(lease),
        [Symbol.asyncDispose]: () => Promise.resolve(),
      }),
    };
  }

  async #readHead(): Promise<{ clusterId: string; revision: number }> {
    const { prefix } = this.#options.mapping;
    // Any read returns the cluster id and the revision in its header, so the key does not matter.
    const { clusterId, revision } = await this.#client.readTogether([watchedRange(prefix).key]);
    return { clusterId: clusterId.toString(16), revision };
  }

  async #keyAt(key: Uint8Array, revision: number): Promise<KeyPast> {
    try {
      const [found] = await this.#client.read([Buffer.from(key)], revision);
      return found?.modRevision ?? 'absent';
    } catch (error) {
      if (isEtcdOpsError(error, 'ETCD_COMPACTED')) return 'unknown';
      throw error;
    }
  }

  async *#scanRange(revision: number, signal: AbortSignal): AsyncGenerator<FoundKey, void, undefined> {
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
      // If a revision was too large for one response, the next watch asks etcd to fragment it.
      fragment = typeof end === 'object' && isTooLargeToSend(end);
      if (end === 'late') return 'behind';
      if (end === 'other') {
        // Check again before giving up, because the member that served the watch may only have been briefly behind the other members.
        const found = await this.#readHead();
        if (found.clusterId !== from.clusterId || found.revision < position.revision) return 'behind';
      } else if (end.kind === 'canceled' && end.compactRevision !== undefined) return 'behind';
      else if (end.kind === 'error') {
        if (isEtcdOpsError(end.error, 'ETCD_AUTH')) throw end.error;
        // Send a regular request, so that the client fails over if the endpoint is down. The client changes endpoints only after a failed
        // request, and the next watch then uses the new endpoint. If the request throws, this feed ends, and the mirror logs the error and
        // starts again.
        await this.#readHead();
      }
      await this.#options.clock.sleep(RETRY_MS, signal).catch(() => undefined);
    }
    return 'aborted';
  }

  /**
   * Runs one watch on the source, and advances the mirror's read position. Returns `other` if the source's history has diverged. Returns
   * `late` if an event arrives for a revision that the position has already passed.
   *
   * `fragment` turns on etcd's watch fragmentation, and is set if a revision was too large for one response. The watch then ends as soon as
   * the position has advanced, because fragmenting another large deletion would keep etcd busy for minutes.
   */
  async #watch(
    position: FeedOptions['from'],
    { signal, onRevisions }: FeedOptions,
    fragment: boolean,
  ): Promise<WatchEnd | 'other' | 'late'> {
    const { mapping, clock } = this.#options;
    const revisions = new WatchedRevisions(mapping);
    // `quiet` decides when progress notifications prove that the range has had no changes.
    const quiet = new QuietRange();
    const start = position.revision;
    let cancelled: 'other' | 'late' | undefined;
    const cancel = (why: typeof cancelled): void => {
      cancelled = why;
      watch.cancel();
    };
    /** True while the events of the last revision continue in the next response. */
    let isRevisionSplit = false;
    let backpressure = Promise.resolve();
    /** Passes revisions on to the mirror. `head` is the newest revision of the source that may have changed the range. */
    const deliver = (gathered: SourceRevision[], head: number): void => {
      position.revision = gathered.at(-1)?.revision ?? position.revision;
      // The watch pauses until the mirror has accepted the revisions.
      watch.pause();
      backpressure = Promise.resolve(onRevisions(gathered, Math.max(0, head - position.revision))).then(() =>
        watch.resume(),
      );
      if (fragment && position.revision > start) watch.cancel();
    };
    const watch: Watch = this.#client.watch({
      // Start the watch one revision early, at the revision that the target already has. `RevisionWriter` skips that revision. This works
      // around a bug in etcd before 3.4.36 and 3.5.18, where a watch that starts exactly at the compact revision silently misses that
      // revision's deletions. Starting one revision earlier gives an error instead.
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
          isRevisionSplit = !isWhole;
          if (isWhole) deliver(revisions.take(), head);
        },
        // Advance the position even if only keys outside the mirrored range change. Otherwise the position would fall behind the source's
        // compact revision.
        progress: (head) => {
          if (isRevisionSplit) return;
          // `passed` is an empty revision up to which the range is known to be unchanged.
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
