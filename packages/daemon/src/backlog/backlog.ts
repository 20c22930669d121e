import { monotonicMs } from '@etcd-ops/core';
import { UnflushedMark } from '../run/unflushed-mark.ts';
import { drainBacklog, type DrainOptions } from './drain-backlog.ts';

type Options = Omit<DrainOptions, 'wroteLast'>;

/**
 * The pauses between attempts to upload the backlog. Attempts are expensive, because each has to start nats-server, so the pause doubles
 * every time. If an attempt failed, the cause may be temporary, and the pause grows only up to `afterFailure`. If an attempt decided not to
 * upload, that decision seldom changes, and the pause grows up to `afterVerdict`.
 */
const PAUSE_MS = { first: 5_000, afterFailure: 30_000, afterVerdict: 900_000 };

/** Decides when to upload (drain) the backlog that was left in this host's private NATS server after its daemon stopped. */
export class Backlog {
  readonly #options: Options;
  readonly #mark: UnflushedMark;
  /** The time of the next attempt. It is `Infinity` once the backlog is drained. */
  #dueMs = -Infinity;
  #pauseMs = PAUSE_MS.first;
  #attempt: { stop: AbortController; ended: Promise<void> } | undefined;

  constructor(options: Options) {
    this.#options = options;
    this.#mark = new UnflushedMark(options.stateDir, options.cluster.name);
  }

  get isDrained(): boolean {
    return this.#dueMs === Infinity;
  }

  /**
   * Returns whether it is time to try to upload a leftover backlog. Normally an attempt needs an `UnflushedMark`, with which a daemon
   * records that it may have a backlog. The host that last wrote to the backups (`wroteLast`) tries even without the
   * mark, because a missing mark must not lose its changes.
   */
  isDue({ wroteLast }: { wroteLast: boolean }): boolean {
    return monotonicMs() >= this.#dueMs && (wroteLast || this.#mark.read() !== undefined);
  }

  /**
   * Starts an upload attempt in the background, unless one is running. The attempt may spend a minute on the fencing check. The caller must
   * not wait for that, because etcd may become reachable again in the meantime.
   */
  startDraining({ wroteLast }: { wroteLast: boolean }): void {
    if (this.#attempt !== undefined) return;
    const stop = new AbortController();
    const ended = this.#attemptOnce(wroteLast, AbortSignal.any([stop.signal, this.#options.signal]));
    this.#attempt = { stop, ended: ended.finally(() => (this.#attempt = undefined)) };
  }

  /** Cancels the current upload attempt and waits for it to end. The lock on the daemon's state directory is then free. */
  async stopDraining(): Promise<void> {
    this.#attempt?.stop.abort();
    await this.#attempt?.ended;
  }

  async #attemptOnce(wroteLast: boolean, signal: AbortSignal): Promise<void> {
    const { cluster, logger } = this.#options;
    try {
      const isDrained = await drainBacklog({ ...this.#options, wroteLast, signal });
      if (!isDrained) return this.#postpone(PAUSE_MS.afterVerdict);
      this.#dueMs = Infinity;
      await this.#mark.clear();
    } catch (error) {
      if (signal.aborted) return;
      logger.warn('backlog-failed', { cluster: cluster.name, error });
      this.#postpone(PAUSE_MS.afterFailure);
    }
  }

  #postpone(pauseMsMax: number): void {
    this.#pauseMs = Math.min(this.#pauseMs, pauseMsMax);
    this.#dueMs = monotonicMs() + this.#pauseMs;
    this.#pauseMs *= 2;
  }
}
