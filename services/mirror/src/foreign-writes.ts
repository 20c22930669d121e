import { latin1, monotonicMs, scanKeyValue, stretched, type Clock } from '@etcd-ops/core';
import type { EtcdKeys, Watch } from '@etcd-ops/etcd-client';
import { watchedRange, type KeyMapping } from '@etcd-ops/etcd-client/mirror-records';

const REOPEN_DELAY_MS = 1_000;
const PROGRESS_POLL_MS = 20;
/**
 * The number of progress responses to ignore on a watch that starts at a past revision. Old etcd versions may report progress before they
 * have sent the past events, which etcd sends only every 100 ms (`syncWatchersLoop`). The limit is a count instead of a duration, because a
 * timer would keep running while etcd is stalled.
 */
const IGNORED_PROGRESS_COUNT = 15;
/**
 * The maximum number of revisions to remember as possible writes by other clients. Further revisions can safely be dropped, because a
 * single write is enough to detect another client.
 */
const UNCLAIMED_MAX = 10_000;

export interface ForeignWrite {
  key: Buffer;
  revision: number;
  /** Whether the write is a deletion. A deletion may also come from etcd itself, when the key's lease expires. */
  isDeletion: boolean;
}

/**
 * Detects writes by other clients to the mirrored range. It watches the range, and compares the revision of each event with the revisions
 * of the mirror's own transactions. An event can arrive before the response to its transaction, so events are evaluated only between
 * transactions.
 */
export class ForeignWrites implements Disposable {
  readonly #client: EtcdKeys;
  readonly #mapping: KeyMapping;
  readonly #clock: Clock;
  readonly #since: number;
  readonly #head: number;
  readonly #stop = new AbortController();
  /** The revisions of this mirror's transactions whose watch events may still arrive. */
  readonly #ownRevisions = new Set<number>();
  /**
   * The keys of each retried transaction, by the revision of its final attempt. An earlier attempt of the transaction may also have written
   * these keys.
   */
  readonly #retriedKeys = new Map<number, ReadonlySet<string>>();
  /**
   * One example write for each revision that another client may have created. If a revision has both puts and deletions, the example is a
   * put.
   */
  readonly #unclaimed = new Map<number, ForeignWrite>();
  /** The lowest revision for which some watch events may still be missing. */
  #nextRevision: number;
  #newestEventRevision = 0;
  /** The revision up to which etcd has confirmed that it sent all events. */
  #confirmedRevision = 0;
  #watch: Watch | undefined;
  /** A callback that ends the wait in the method `reach` early. */
  #onMoved: (() => void) | undefined;

  /**
   * @param options `since` is the revision of the mirror's most recent transaction. `head` was the target's current revision when the
   * caller read `since`.
   */
  constructor(keys: EtcdKeys, options: { mapping: KeyMapping; since: number; head: number; clock: Clock }) {
    this.#client = keys;
    this.#mapping = options.mapping;
    this.#clock = options.clock;
    this.#since = options.since;
    this.#head = options.head;
    this.#nextRevision = options.since + 1;
  }

  start(): void {
    void this.#run();
  }

  [Symbol.dispose](): void {
    this.#stop.abort();
  }

  /**
   * Marks a revision as written by this mirror. If the transaction was retried, `repeated` lists the keys that an earlier attempt may also
   * have written.
   */
  claim(revision: number, repeated: readonly Uint8Array[] = []): void {
    this.#unclaimed.delete(revision);
    if (revision >= this.#nextRevision) this.#ownRevisions.add(revision);
    if (repeated.length === 0) return;
    this.#retriedKeys.set(revision, new Set(repeated.map(latin1)));
    for (const [unclaimed, { key }] of this.#unclaimed) {
      if (this.#mayBeOwnRetry(unclaimed, key)) this.#unclaimed.delete(unclaimed);
    }
  }

  /** Returns what other clients wrote since the last call. MUST be called while no transaction of this mirror is in flight. */
  take(): ForeignWrite[] {
    const found = [...this.#unclaimed.values()];
    this.#unclaimed.clear();
    return found;
  }

  /** Waits until the watch has processed all events up to a revision, or until the timeout. Returns false after the timeout. */
  async reach(revision: number, timeoutMs: number): Promise<boolean> {
    const deadline = monotonicMs(this.#clock) + stretched(timeoutMs);
    while (!this.#hasReached(revision) && !this.#stop.signal.aborted) {
      if (monotonicMs(this.#clock) >= deadline) return false;
      this.#watch?.requestProgress();
      await new Promise<void>((resolve) => {
        this.#onMoved = () => void (this.#hasReached(revision) && resolve());
        this.#clock.sleep(PROGRESS_POLL_MS).then(resolve, () => resolve());
      });
    }
    return true;
  }

  #hasReached(revision: number): boolean {
    return Math.max(this.#nextRevision - 1, this.#confirmedRevision) >= revision;
  }

  /** Keeps a watch open. If etcd has compacted the revisions that it needs, it continues after the compact revision. */
  async #run(): Promise<void> {
    const { signal } = this.#stop;
    while (!signal.aborted) {
      const watch = this.#open();
      this.#watch = watch;
      const end = await watch.closed;
      if (end.kind === 'canceled' && end.compactRevision !== undefined) {
        if (this.#newestEventRevision === 0) await this.#scanForForeignPuts().catch(() => undefined);
        this.#nextRevision = Math.max(this.#nextRevision, end.compactRevision + 1);
        continue;
      }
      await this.#clock.sleep(REOPEN_DELAY_MS, signal).catch(() => undefined);
    }
  }

  /**
   * Finds puts by other clients by checking the modRevision of each key. This is the fallback if etcd has compacted the events since the
   * mirror's most recent transaction. Deletions by other clients cannot be found this way. Only a comparison with the source reveals them.
   */
  async #scanForForeignPuts(): Promise<void> {
    for await (const page of this.#client.scan(this.#mapping.toPrefix, { keysOnly: true, revision: this.#head })) {
      for (const { key, modRevision } of page) {
        if (modRevision > this.#since) this.#noteEvent(modRevision, /* isDeletion */ false, () => key);
      }
    }
  }

  #open(): Watch {
    let answersToIgnore = 0;
    return this.#client.watch({
      startRevision: this.#nextRevision,
      range: watchedRange(this.#mapping.toPrefix),
      signal: this.#stop.signal,
      sink: {
        created: (headerRevision) => {
          // The watch starts at a past revision.
          if (headerRevision >= this.#nextRevision) answersToIgnore = IGNORED_PROGRESS_COUNT;
        },
        row: (revision, isDeletion, value) => {
          this.#newestEventRevision = revision;
          this.#noteEvent(revision, isDeletion, () => Buffer.from(scanKeyValue(value.view()).key));
        },
        // Use the revision of the last event. The response header has etcd's current revision, which can be ahead of the events.
        batch: () => this.#advancePast(this.#newestEventRevision),
        // Before etcd 3.4.25 and 3.5.8, a progress notification may arrive ahead of earlier events. A notification therefore does not prove
        // that the events of the mirror's own transactions have arrived.
        progress: (headerRevision) => {
          if (answersToIgnore-- > 0) return;
          this.#confirmedRevision = Math.max(this.#confirmedRevision, headerRevision);
          this.#onMoved?.();
        },
      },
    });
  }

  #noteEvent(revision: number, isDeletion: boolean, keyOf: () => Buffer): void {
    if (revision < this.#nextRevision || this.#ownRevisions.has(revision)) return;
    const known = this.#unclaimed.get(revision);
    // One example per revision is enough, except that a put replaces a deletion.
    if (known !== undefined && (isDeletion || !known.isDeletion)) return;
    // Let deletions fill only half of the map. Otherwise deletions caused by expired leases could fill it, and a put by another client
    // would go unrecorded.
    if (this.#unclaimed.size >= (isDeletion ? UNCLAIMED_MAX / 2 : UNCLAIMED_MAX)) return;
    const key = keyOf();
    if (!this.#mapping.contains(key) || this.#mayBeOwnRetry(revision, key)) return;
    this.#unclaimed.set(revision, { revision, key, isDeletion });
  }

  /** Returns whether an earlier attempt of one of this mirror's retried transactions may have made this write. */
  #mayBeOwnRetry(revision: number, key: Uint8Array): boolean {
    return [...this.#retriedKeys].some(([last, keys]) => revision <= last && keys.has(latin1(key)));
  }

  #advancePast(revision: number): void {
    this.#nextRevision = Math.max(this.#nextRevision, revision + 1);
    for (const own of this.#ownRevisions) if (own <= revision) this.#ownRevisions.delete(own);
    for (const last of this.#retriedKeys.keys()) if (last <= revision) this.#retriedKeys.delete(last);
    this.#onMoved?.();
  }
}
