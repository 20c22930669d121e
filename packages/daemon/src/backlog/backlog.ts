import { firstFailure, isEtcdOpsError, monotonicMs } from '@etcd-ops/core';
import { UnflushedMark } from '../run/unflushed-mark.ts';
import { drainBacklog, type DrainOptions } from './drain-backlog.ts';

type Options = Omit<DrainOptions, 'wroteLast' | 'mayStore'>;

/** Each attempt starts nats-server, so the pause doubles. A failure may pass at any time, while a verdict seldom changes. */
const PAUSE_MS = { first: 5_000, afterFailure: 30_000, afterVerdict: 900_000 };

/** Decides when a host without a running daemon drains its private NATS. */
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

  /** Versions up to 0.8 left no mark, so the last writer looks in any case. */
  isDue({ wroteLast }: { wroteLast: boolean }): boolean {
    return monotonicMs() >= this.#dueMs && (wroteLast || this.#mark.read() !== undefined);
  }

  /** Starts an attempt in the background, unless one runs. It may wait a minute for the fence, and etcd may return meanwhile. */
  startDraining({ wroteLast }: { wroteLast: boolean }): void {
    if (this.#attempt !== undefined) return;
    const stop = new AbortController();
    const ended = this.#attemptOnce(wroteLast, AbortSignal.any([stop.signal, this.#options.signal]));
    this.#attempt = { stop, ended: ended.finally(() => (this.#attempt = undefined)) };
  }

  /** Frees the state directory. */
  async stopDraining(): Promise<void> {
    this.#attempt?.stop.abort();
    await this.#attempt?.ended;
  }

  /**
   * Discards the changes that another host has replaced in the backups, because this host's next daemon would store them.
   * @throws EtcdOpsError STORE_..., CANCELLED. That daemon reports a fault of the state directory.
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
