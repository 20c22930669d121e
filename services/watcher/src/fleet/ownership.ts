import { describeError, isEtcdOpsError } from '@etcd-ops/core';
import type { Clock, Logger } from '@etcd-ops/service-kit';

/** The key that names the watcher of a cluster. It expires unless it is renewed. */
export interface OwnerKey {
  /** Returns the key's new revision; undefined when it is taken. */
  create(): Promise<number | undefined>;
  /** Returns undefined when the key has expired or belongs to another watcher. */
  renew(revision: number): Promise<number | undefined>;
  release(revision: number): Promise<void>;
}

export interface OwnershipOptions {
  key: OwnerKey;
  /**
   * Runs while the key is ours. Aborted and awaited when another watcher has taken it. `renewNow`: for facts in the key that should be seen
   * at once.
   */
  whileOwned: (signal: AbortSignal, renewNow: () => void) => Promise<void>;
  renewMs: () => number;
  /** Interval between attempts, where no event announces a free cluster. */
  contendMs: number;
  clock: Clock;
  logger: Logger;
  signal: AbortSignal;
  random?: () => number;
  /** Spreads the clusters over watchers. Without it, the first owner keeps a cluster. */
  spread?: Spread;
}

export interface Spread {
  /** Whether this watcher should try to take the cluster now. After each true, call `acquired` or `missed`. */
  mayAcquire: () => boolean;
  acquired: () => void;
  missed: () => void;
  released: () => void;
  /** Whether the owner should give the cluster back because others have fewer. */
  mustYield: () => boolean;
  /** Whether the owner lacks a file for the cluster, which another watcher has. */
  mustGiveUp?: () => boolean;
  /** Time until the next check; undefined where `onFree` announces it. */
  delayMs: () => number | undefined;
  /** Calls `listener` when the cluster may have become free. Returns a function that removes it. */
  onFree: (listener: () => void) => () => void;
}

/** Interval of checks for watchers that are notified of free clusters. */
const FALLBACK_POLL_MS = 30_000;
/** Pause after a cluster was given back or lost, so that another watcher can take it. */
const RELEASE_PAUSE_MS = 1_000;
/** The reason for aborting a sleep. Without a reason, each abort would create an exception with a costly stack trace. */
const WOKEN = 'woken';

/**
 * Competes for a cluster, and runs `whileOwned` whenever this watcher owns it, until the signal is aborted. Ownership only spreads the
 * load. Two owners are safe, because each publish names the stream's expected last sequence, so only one succeeds. An owner that cannot
 * renew therefore keeps capturing until it sees another owner.
 */
export async function contendForOwnership(options: OwnershipOptions): Promise<void> {
  const { key, clock, contendMs, signal, spread, random = Math.random } = options;
  // KV expiry sends no event, so candidates poll; the random part keeps them from trying together.
  const waitForNextAttempt = async (): Promise<void> => {
    const woken = new AbortController();
    const forget = spread?.onFree(() => woken.abort(WOKEN));
    const pauseMs = spread === undefined ? contendMs : (spread.delayMs() ?? FALLBACK_POLL_MS);
    await clock.sleep(pauseMs * (1 + 0.2 * random()), AbortSignal.any([signal, woken.signal])).catch(() => undefined);
    forget?.();
  };
  while (!signal.aborted) {
    const isWanted = spread?.mayAcquire() ?? true;
    const revision = isWanted ? await tryCreate(options, key) : undefined;
    if (revision === undefined) {
      if (isWanted) spread?.missed();
      await waitForNextAttempt();
      continue;
    }
    spread?.acquired();
    try {
      await own(revision, options);
    } finally {
      spread?.released();
    }
    if (!signal.aborted && spread !== undefined) {
      await clock.sleep(RELEASE_PAUSE_MS, signal).catch(() => undefined);
    }
  }
}

async function tryCreate({ logger }: OwnershipOptions, key: OwnerKey): Promise<number | undefined> {
  return await key.create().catch((error: unknown) => {
    logger.debug({ reason: describeError(error) }, 'Could not create the owner key');
    return undefined;
  });
}

async function own(firstRevision: number, options: OwnershipOptions): Promise<void> {
  const { key, clock, renewMs, signal } = options;
  const lost = new AbortController();
  const stop = AbortSignal.any([signal, lost.signal]);
  const ended = new AbortController();
  let pause = new AbortController();
  const renewNow = (): void => pause.abort(WOKEN);
  const work = options
    .whileOwned(stop, renewNow)
    .catch((error: unknown) => {
      if (!isEtcdOpsError(error, 'CANCELLED')) throw error;
    })
    .finally(() => ended.abort());
  let revision: number | undefined = firstRevision;
  const ending = AbortSignal.any([stop, ended.signal]);
  ending.addEventListener('abort', renewNow, { once: true });
  while (!ending.aborted) {
    await clock.sleep(renewMs(), pause.signal).catch(() => undefined);
    if (ending.aborted) break;
    // The controller is replaced before the renewal, so that a `renewNow` during the renewal causes another one.
    if (pause.signal.aborted) pause = new AbortController();
    if (options.spread?.mustGiveUp?.() === true) {
      options.logger.info({}, 'Released the cluster to a watcher that has its files');
      lost.abort();
      break;
    }
    if (options.spread?.mustYield() === true) {
      options.logger.info({}, 'Released the cluster to a watcher with fewer clusters');
      lost.abort();
      break;
    }
    try {
      revision = (revision === undefined ? undefined : await key.renew(revision)) ?? (await key.create());
      if (revision === undefined) {
        options.logger.info({}, 'Another watcher owns the cluster now');
        lost.abort();
      }
    } catch (error) {
      options.logger.warn({ reason: describeError(error) }, 'Could not renew the ownership; capture continues');
    }
  }
  try {
    await work;
  } finally {
    if (revision !== undefined) await key.release(revision).catch(() => undefined);
  }
}
