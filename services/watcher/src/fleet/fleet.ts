import {
  clusterKey,
  ownerNames,
  owners,
  watcherKey,
  WATCHER_SILENCE_MS,
  WATCHERS_PREFIX,
  type Bus,
  type Owner,
} from '@etcd-ops/bus';
import { describeError, repeatEvery } from '@etcd-ops/core';
import { retry, type Clock, type Logger } from '@etcd-ops/service-kit';
import { FleetView, type ObservedOwner } from './fleet-view.ts';

export interface FleetOptions {
  bus: Bus;
  /** Name of this process. */
  watcher: string;
  /** Heartbeat interval. */
  renewMs: number;
  clock: Clock;
  logger: Logger;
  /** Monotonic clock in milliseconds. */
  monotonicMs?: () => number;
}

/** A watcher with up to this many clusters renews their owner keys at the configured interval, and with more at a longer one. */
const OWNERS_AT_FULL_RATE = 100;
/** The owner keys are renewed in this many groups in each interval. */
const RENEWAL_ROUNDS = 10;
/** A timer may fire a little early. Without this slack, its key would then move to the previous group each time. */
const TIMER_SLACK_MS = 3;
/** Interval between checks for watchers whose heartbeats have stopped. */
const CHECK_MS = 250;
/** Watchers try in turn to acquire an unowned cluster. This is the delay between their attempts, so that they do not compete. */
const STAGGER_MS = 500;
/** A stored heartbeat must come back on this watcher's KV watch within this time. Otherwise the watch is reopened as broken. */
const ECHO_TIMEOUT_MS = 2_000;
/** Delay before a failed heartbeat is retried. A NATS leader election takes a few seconds, and all watchers wait for it to finish. */
const HEARTBEAT_RETRY_MS = 250;
const REOPEN_MS = 100;
const REOPEN_MS_MAX = 1_000;
/** An owner's key counts as expired this long after its TTL. NATS sends no event when a KV key expires. */
const EXPIRY_SLACK_MS = 2_000;

/**
 * Tracks which watchers are alive and which watcher owns each cluster, through a shared NATS KV bucket. A watcher tries to acquire only
 * unowned clusters, and acquires a cluster immediately when its owner shuts down or stops sending heartbeats. This state is used only for
 * load balancing, and may be out of date.
 */
export class Fleet {
  readonly #options: FleetOptions;
  readonly #view: FleetView;
  readonly #monotonicMs: () => number;
  /** The TTL of the bucket's keys. It is 0 while the bucket is not being followed. */
  #ttlMs = 0;
  /** The KV revision of this watcher's newest heartbeat that has come back on its own KV watch. */
  #echoedRevision = 0;
  /** The oldest heartbeat that was stored, but has not come back yet. */
  #awaitedEcho: { revision: number; sinceMs: number } | undefined;
  #reopen = new AbortController();
  #checkedMs = 0;

  constructor(options: FleetOptions) {
    this.#options = options;
    this.#monotonicMs = options.monotonicMs ?? (() => performance.now());
    this.#view = new FleetView({ own: watcherKey(options.watcher), silenceMs: WATCHER_SILENCE_MS });
  }

  /** Number of live watchers, this one included. */
  get size(): number {
    return this.#view.others + 1;
  }

  /** False until all existing keys of the KV bucket have been read. Until then, this watcher polls for unowned clusters. */
  get isFollowed(): boolean {
    return this.#ttlMs > 0;
  }

  /** Returns the renewal interval for `owned` clusters. It grows in a large fleet, so that the total rate of renewals stays bounded. */
  renewMs(owned: number): number {
    const { renewMs } = this.#options;
    const scaledMs = Math.max(renewMs, (owned * renewMs) / OWNERS_AT_FULL_RATE);
    // Renew at least four times within the TTL.
    return Math.max(renewMs, Math.min(scaledMs, this.#ttlMs / 4));
  }

  /**
   * Returns the pause before a cluster's next renewal, which is never longer than the interval. The pauses of many clusters end together,
   * because waking the watcher and NATS for each key costs more than writing it.
   */
  renewalPauseMs(owned: number): number {
    const renewMs = this.renewMs(owned);
    // End the pause on a grid of `RENEWAL_ROUNDS` steps per interval, which all clusters share.
    return Math.min(renewMs, renewMs - (this.#monotonicMs() % (renewMs / RENEWAL_ROUNDS)) + TIMER_SLACK_MS);
  }

  /** Returns how long to wait before trying to acquire the cluster: 0 to try now, or undefined while the cluster has an owner. */
  waitMs(cluster: string): number | undefined {
    if (!this.isFollowed) return 0;
    const key = clusterKey(cluster);
    const nowMs = this.#monotonicMs();
    const sinceMs = this.#view.freeSince(key, { nowMs, silentMs: this.#ownerExpiryMs });
    if (sinceMs === undefined) return undefined;
    return Math.max(0, sinceMs + this.#view.rank(key) * STAGGER_MS - nowMs);
  }

  /** Returns whether this watcher ranks first for the cluster. That selects a single watcher for work that needs no ownership. */
  isFirst(cluster: string): boolean {
    return this.#view.rank(clusterKey(cluster)) === 0;
  }

  /** Returns the KV entry that names a dead watcher as the cluster's owner. The watcher that is first in line may replace it. */
  abandoned(cluster: string): ObservedOwner | undefined {
    return this.isFollowed ? this.#view.abandoned(clusterKey(cluster)) : undefined;
  }

  /** Calls `listener` whenever the cluster may have lost its owner. Returns a function that removes the listener. */
  onFree(cluster: string, listener: () => void): () => void {
    return this.#view.onFree(clusterKey(cluster), listener);
  }

  /** Runs until the signal is aborted. Call `depart` afterwards, once all clusters have been released. */
  async run(signal: AbortSignal): Promise<void> {
    const checking = setInterval(() => this.#checkExpiry(this.#monotonicMs()), CHECK_MS);
    try {
      await Promise.all([this.#sendHeartbeats(signal), this.#followWithRetries(signal)]);
    } finally {
      clearInterval(checking);
    }
  }

  async depart(): Promise<void> {
    const { bus, watcher } = this.#options;
    await owners(bus)
      .delete(watcherKey(watcher))
      .catch(() => undefined);
  }

  /** The time without a renewal after which the KV key that names a cluster's owner counts as expired. */
  get #ownerExpiryMs(): number {
    return this.isFollowed ? this.#ttlMs + EXPIRY_SLACK_MS : Infinity;
  }

  async #sendHeartbeats(signal: AbortSignal): Promise<void> {
    const { bus, watcher, renewMs, clock, logger } = this.#options;
    const value: Owner = { version: 1, watcher, since: new Date(clock.now()).toISOString() };
    let delayMs = renewMs;
    const send = async (): Promise<void> => {
      const revision = await owners(bus)
        .put(watcherKey(watcher), value)
        .catch((error: unknown) => {
          logger.debug('watchers-untold', { reason: describeError(error) });
          return undefined;
        });
      if (revision !== undefined && revision > this.#echoedRevision) {
        this.#awaitedEcho ??= { revision, sinceMs: this.#monotonicMs() };
      }
      delayMs = revision === undefined ? Math.min(renewMs, HEARTBEAT_RETRY_MS) : renewMs;
    };
    await repeatEvery(send, { everyMs: () => delayMs, atOnce: true, signal, clock });
  }

  #checkExpiry(nowMs: number): void {
    this.#view.checkExpiry(nowMs, this.#ownerExpiryMs);
    // If this process was busy, it may not have read its own newest heartbeat yet. Do not reopen the watch in this round.
    const wasBusy = nowMs - this.#checkedMs > ECHO_TIMEOUT_MS / 2;
    this.#checkedMs = nowMs;
    if (wasBusy || !this.isFollowed || this.#awaitedEcho === undefined) return;
    if (nowMs - this.#awaitedEcho.sinceMs > ECHO_TIMEOUT_MS) this.#reopen.abort();
  }

  #heartbeatReturned(revision: number): void {
    this.#echoedRevision = revision;
    if (this.#awaitedEcho !== undefined && revision >= this.#awaitedEcho.revision) this.#awaitedEcho = undefined;
  }

  async #followWithRetries(signal: AbortSignal): Promise<void> {
    const { clock, logger } = this.#options;
    await retry(async () => await this.#followOnce(signal), {
      signal,
      clock,
      delayMs: REOPEN_MS,
      delayMsMax: REOPEN_MS_MAX,
      shouldRetry: () => true,
      onRetry: ({ error }) => logger.debug('watchers-reopened', { reason: describeError(error) }),
    }).catch((error: unknown) => {
      if (!signal.aborted) throw error;
    });
  }

  async #followOnce(signal: AbortSignal): Promise<void> {
    const { bus } = this.#options;
    // Reopen the watch explicitly after a reconnect. After a restart of the NATS server, an existing KV watch would take about 15 s to
    // recover by itself.
    const reopen = new AbortController();
    this.#reopen = reopen;
    this.#awaitedEcho = undefined;
    const stopListening = bus.onStatus(({ type }) => {
      if (type === 'reconnected') reopen.abort();
    });
    try {
      await this.#applyBucketChanges(AbortSignal.any([signal, reopen.signal]));
    } finally {
      stopListening();
      this.#ttlMs = 0;
    }
    // Throw, so that `retry` opens the watch again.
    if (!signal.aborted) throw new Error('The watch on the NATS KV bucket ended');
  }

  async #applyBucketChanges(signal: AbortSignal): Promise<void> {
    const bucket = ownerNames(this.#options.bus);
    const ttlMs = await bucket.ttlMs();
    this.#view.begin();
    const onInitialized = (): void => {
      this.#view.settle(this.#monotonicMs());
      this.#awaitedEcho = undefined;
      this.#ttlMs = ttlMs;
    };
    for await (const change of bucket.watch({ signal, onInitialized })) {
      const nowMs = this.#monotonicMs();
      if (change.kind === 'deleted') this.#view.deleted(change.key, nowMs);
      else if (change.kind === 'put') {
        const { key, value, revision } = change.entry;
        if (key === watcherKey(this.#options.watcher)) this.#heartbeatReturned(revision);
        if (key.startsWith(WATCHERS_PREFIX)) this.#view.heartbeat(key, nowMs);
        else this.#view.setOwner(key, { watcher: watcherKey(value.watcher), revision, lastSeenMs: nowMs });
      }
    }
  }
}
