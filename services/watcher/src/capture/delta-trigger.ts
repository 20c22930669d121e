import { dispatchTask, streamFacts, type Bus, type DeltaTask } from '@etcd-ops/bus';
import { describeError } from '@etcd-ops/core';
import type { Clock } from '@etcd-ops/service-kit';
import type { CaptureTelemetry } from '../metrics.ts';

export interface DeltaTriggerOptions {
  bus: Bus;
  telemetry: CaptureTelemetry;
  clock: Clock;
  /** A delta is requested when the events that are not yet uploaded reach this size. */
  deltaBytesMax: number;
}

/** Requests a delta ahead of schedule when a large amount of data has been captured since the last delta. */
export class DeltaTrigger {
  readonly #options: DeltaTriggerOptions;
  #bytes = 0;
  #isRequesting = false;

  constructor(options: DeltaTriggerOptions) {
    this.#options = options;
  }

  /**
   * Counts bytes that NATS has acknowledged, and requests a delta if there are enough. It never blocks or throws, because the next
   * scheduled delta uploads these bytes anyway.
   */
  published(bytes: number, sequence: number): void {
    this.#bytes += bytes;
    if (this.#isRequesting || this.#bytes < this.#options.deltaBytesMax) return;
    this.#isRequesting = true;
    this.#bytes = 0;
    void this.#requestDelta(sequence)
      .catch((error: unknown) =>
        this.#options.telemetry.logger.debug('delta-request-failed', { reason: describeError(error) }),
      )
      .finally(() => {
        this.#isRequesting = false;
      });
  }

  async #requestDelta(sequence: number): Promise<void> {
    const { bus, telemetry, clock, deltaBytesMax } = this.#options;
    const { cluster } = telemetry;
    // Every uploader trims the stream after it uploads a delta, so the size of the stream equals the size of the backlog.
    const { bytes } = await streamFacts(bus, cluster);
    if (bytes < deltaBytesMax) {
      this.#bytes += bytes;
      return;
    }
    const id = `bytes-${sequence}`;
    const task: DeltaTask = {
      version: 1,
      id,
      kind: 'delta',
      cluster,
      pool: 'any',
      cutSequence: sequence,
      cause: 'bytes',
      createdAt: new Date(clock.now()).toISOString(),
    };
    const outcome = await dispatchTask(bus, task, { messageId: `delta/${cluster}/${id}` });
    telemetry.logger.debug('delta-requested', { outcome, sequence, bytes });
  }
}
