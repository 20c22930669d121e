import { describeError, isEtcdOpsError } from '@etcd-ops/core';
import type { Clock, Logger } from '@etcd-ops/service-kit';

/** The NATS KV key that records which watcher owns a cluster. The key expires unless it is renewed. */
export interface OwnerKey {
  /** Creates the key and returns its revision, or returns undefined if the key already exists. */
  create(): Promise<number | undefined>;
  /** Renews the key and returns its new revision, or returns undefined if the key has expired or belongs to another watcher. */
  renew(revision: number): Promise<number | undefined>;
  release(revision: number): Promise<void>;
}

export interface OwnershipOptions {
  key: OwnerKey;
  /**
   * The work to run while this watcher owns the cluster. The work is aborted and awaited when another watcher acquires the cluster. It can
   * call `renewNow` to write changed status information into the ownership key immediately.
   */
  whileOwned: (signal: AbortSignal, renewNow: () => void) => Promise<void>;
  renewMs: () => number;
  /** Interval between attempts to acquire the cluster, if no event reports that it has lost its owner. */
  contendMs: number;
  clock: Clock;
  logger: Logger;
  signal: AbortSignal;
  random?: () => number;
  /** Balances the clusters across watchers. If it is not set, the first owner keeps a cluster. */
  spread?: Spread;
}

export interface Spread {
  /** Returns whether this watcher should try to acquire the cluster now. If it returns true, call `acquired` or `missed` afterwards. */
  mayAcquire: () => boolean;
  acquired: () => void;
  missed: () => void;
  released: () => void;
  /** Returns whether the owner should release the cluster, because other watchers own fewer clusters. */
  mustYield: () => boolean;
  /** Returns whether the owner should hand the cluster over, because it lacks a file that the cluster needs and another watcher has. */
  mustGiveUp?: () => boolean;
  /** Returns the time until the next attempt, or undefined if `onFree` will report when to try. */
  delayMs: () => number | undefined;
  /** Calls `listener` when the cluster may have lost its owner. Returns a function that removes the listener. */
  onFree: (listener: () => void) => () => void;
}

/** Fallback polling interval for a watcher that is normally notified of unowned clusters. */
const FALLBACK_POLL_MS = 30_000;
/** Delay after a cluster was released or lost, so that another watcher can acquire it. */
const RELEASE_PAUSE_MS = 1_000;
/** The reason for aborting a sleep. Without a reason, each abort would create an exception with a costly stack trace. */
const WOKEN = 'woken';

/**
 * Competes for ownership of a cluster until the signal is aborted, and runs `whileOwned` whenever this watcher is the owner. Ownership is
 * used only for load balancing, and two simultaneous owners are safe. Each published message states the sequence number at which it expects
 * the stream to end, so NATS accepts the message of only one owner. An owner that cannot renew its key therefore keeps capturing until it
 * sees another owner.
 */
export async function contendForOwnership(options: OwnershipOptions): Promise<void> {
  const { key, clock, contendMs, signal, spread, random = Math.random } = options;
  // NATS sends no event when a KV key expires, so watchers poll. The jitter prevents them from all trying at the same time.
  const waitForNextAttempt = async (): Promise<void> => {
    const woken = new AbortController();
    const stopListening = spread?.onFree(() => woken.abort(WOKEN));
    const pauseMs = spread === undefined ? contendMs : (spread.delayMs() ?? FALLBACK_POLL_MS);
    await clock.sleep(pauseMs * (1 + 0.2 * random()), AbortSignal.any([signal, woken.signal])).catch(() => undefined);
    stopListening?.();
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
      await runAsOwner(revision, options);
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
    logger.debug('owners-unseen', { reason: describeError(error) });
    return undefined;
  });
}

/** Runs the work, and renews the key until the work ends, the key is lost or the cluster is handed over. It then releases the key. */
async function runAsOwner(firstRevision: number, options: OwnershipOptions): Promise<void> {
  const { key, clock, renewMs, signal } = options;
  const lost = new AbortController();
  const stop = AbortSignal.any([signal, lost.signal]);
  const workEnded = new AbortController();
  let renewalPause = new AbortController();
  const renewNow = (): void => renewalPause.abort(WOKEN);
  const work = options
    .whileOwned(stop, renewNow)
    .catch((error: unknown) => {
      if (!isEtcdOpsError(error, 'CANCELLED')) throw error;
    })
    .finally(() => workEnded.abort());
  let revision: number | undefined = firstRevision;
  const ownershipEnded = AbortSignal.any([stop, workEnded.signal]);
  // This only wakes the loop, which then ends without a renewal.
  ownershipEnded.addEventListener('abort', renewNow, { once: true });
  while (!ownershipEnded.aborted) {
    await clock.sleep(renewMs(), renewalPause.signal).catch(() => undefined);
    if (ownershipEnded.aborted) break;
    // Replace the AbortController before the renewal, so that calling `renewNow` during a renewal triggers a further renewal.
    if (renewalPause.signal.aborted) renewalPause = new AbortController();
    if (options.spread?.mustGiveUp?.() === true) {
      options.logger.info('owner-unable', {});
      lost.abort();
      break;
    }
    if (options.spread?.mustYield() === true) {
      options.logger.info('owner-given-back', {});
      lost.abort();
      break;
    }
    try {
      // If the key has expired, create it again. The revision stays undefined if another watcher has acquired the key.
      revision = (revision === undefined ? undefined : await key.renew(revision)) ?? (await key.create());
      if (revision === undefined) {
        options.logger.info('owner-other', {});
        lost.abort();
      }
    } catch (error) {
      options.logger.warn('owner-not-renewed', { reason: describeError(error) });
    }
  }
  try {
    await work;
  } finally {
    if (revision !== undefined) await key.release(revision).catch(() => undefined);
  }
}
