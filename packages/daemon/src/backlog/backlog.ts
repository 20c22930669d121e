import { firstFailure, isEtcdOpsError, monotonicMs } from '@etcd-ops/core';
import { UnflushedMark } from '../run/unflushed-mark.ts';
import { drainBacklog, type DrainOptions } from './drain-backlog.ts';

type Options = Omit<DrainOptions, 'wroteLast' | 'mayStore'>;

/**
 * The pauses between attempts to upload the backlog. The pause doubles after each attempt, because each attempt has to start nats-server.
 * After a failure, which may be temporary, the pause grows to `afterFailure`. After a decision not to upload, which seldom changes, it
 * grows to `afterVerdict`.
 */
const PAUSE_MS = { first: 5_000, afterFailure: 30_000, afterVerdict: 900_000 };

/** Decides when a host without a running daemon uploads (drains) the backlog in its private NATS. */
export class Backlog {
  readonly #options: Options;
  readonly #mark: UnflushedMark;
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
   * Returns whether it is time to try to upload the backlog. Normally this requires an `UnflushedMark`, which records that there may be a
   * backlog. Versions up to 0.8 did not write that mark, so the most recently active host tries even if the mark is missing.
   */
  isDue({ wroteLast }: { wroteLast: boolean }): boolean {
    return monotonicMs() >= this.#dueMs && (wroteLast || this.#mark.read() !== undefined);
  }

  /**
   * Starts an upload attempt, unless one is running. The attempt runs in the background, because it may wait a minute for the fencing
   * check, and etcd may become reachable again during that wait.
   */
  startDraining({ wroteLast }: { wroteLast: boolean }): void {
    if (this.#attempt !== undefined) return;
    const stop = new AbortController();
    const ended = this.#attemptOnce(wroteLast, AbortSignal.any([stop.signal, this.#options.signal]));
    this.#attempt = { stop, ended: ended.finally(() => (this.#attempt = undefined)) };
  }

  /** Cancels the current attempt and waits for it to end, which releases the state directory. */
  async stopDraining(): Promise<void> {
    this.#attempt?.stop.abort();
    await this.#attempt?.ended;
  }

  /**
   * Discards the backlog if another host has already backed up the same revisions. Otherwise this host's next daemon would upload it.
   * @throws EtcdOpsError STORE_..., CANCELLED. Errors of the state directory are ignored here, because the next daemon reports them.
   */
  async discardReplaced(): Promise<void> {
    if (this.#mark.read() === undefined) return;
    await drainBacklog({ ...this.#options, wroteLast: false, mayStore: false }).catch((thrown: unknown) => {
      const error = firstFailure(thrown);
      if (!isEtcdOpsError(error) || error.code.startsWith('STORE_') || error.code === 'CANCELLED') throw error;
    });
  }

  async #attemptOnce(wroteLast: boolean, signal: AbortSignal): Promise<void> {
    const { cluster, logger } = this.#options;
    try {
      const isDrained = await drainBacklog({ ...this.#options, wroteLast, mayStore: true, signal });
      if (!isDrained) return this.#postpone(PAUSE_MS.afterVerdict);
      this.#dueMs = Infinity;
      await this.#mark.clear();
    } catch (error) {
      if (signal.aborted) return;
      logger.warn({ cluster: cluster.name, error }, 'Could not store the changes that wait here');
      this.#postpone(PAUSE_MS.afterFailure);
    }
  }

  #postpone(pauseMsMax: number): void {
    this.#pauseMs = Math.min(this.#pauseMs, pauseMsMax);
    this.#dueMs = monotonicMs() + this.#pauseMs;
    this.#pauseMs *= 2;
  }
}
