import type { FullTask } from '@etcd-ops/bus';
import { describeError, isEtcdOpsError } from '@etcd-ops/core';
import type { Pace, ServiceContext } from '@etcd-ops/service-kit';
import { requestFull } from '../capture/full-request.ts';
import type { CaptureTelemetry } from '../metrics.ts';
import type { WatcherSettings } from '../settings.ts';

export interface BackgroundWorkOptions {
  context: ServiceContext;
  settings: WatcherSettings;
  telemetry: CaptureTelemetry;
  /** Rate-limits low-priority work, which can wait until the captures of other clusters have started. */
  later: Pace;
}

/** Runs the side tasks of one attempt to watch a cluster, such as requesting a full snapshot. `end` aborts and awaits them. */
export class BackgroundWork {
  readonly #options: BackgroundWorkOptions;
  readonly #stop = new AbortController();
  readonly #running: Promise<void>[] = [];

  constructor(options: BackgroundWorkOptions) {
    this.#options = options;
  }

  scheduleFull(cause: FullTask['cause'], pause?: FullTask['pause']): void {
    const { context, telemetry, settings } = this.#options;
    const request = requestFull({
      bus: context.bus,
      cause,
      pause,
      telemetry,
      clock: context.clock,
      delayMs: settings.fullRequestDelayMs,
      signal: this.#stop.signal,
    });
    this.#running.push(
      request.then(
        () => undefined,
        (error: unknown) => {
          if (isEtcdOpsError(error, 'CANCELLED')) return;
          telemetry.logger.error('full-request-failed', { error, cause });
        },
      ),
    );
  }

  /** Runs `work` in the background. `work` must not reject. */
  run(work: (signal: AbortSignal) => Promise<void>): void {
    this.#running.push(work(this.#stop.signal));
  }

  /** Runs low-priority work, which can wait until the capture of changes has started. */
  later(work: () => Promise<void>): void {
    const { later, telemetry } = this.#options;
    const { signal } = this.#stop;
    const run = async (): Promise<void> => {
      try {
        await later.turn(signal);
        await work();
      } catch (error) {
        if (signal.aborted) return;
        telemetry.logger.debug('base-unseen', { reason: describeError(error) });
      }
    };
    this.#running.push(run());
  }

  async end(): Promise<void> {
    this.#stop.abort();
    await Promise.all(this.#running);
  }
}
