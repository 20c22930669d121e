import { dispatchTask, streamFacts, type Bus, type DeltaTask } from '@etcd-ops/bus';
import { describeError } from '@etcd-ops/core';
import type { Clock } from '@etcd-ops/service-kit';
import type { CaptureTelemetry } from '../metrics.ts';

export interface DeltaTriggerOptions {
  bus: Bus;
  telemetry: CaptureTelemetry;
  clock: Clock;
  /** Size of the waiting events at which a delta is requested. */
  deltaBytesMax: number;
}

/** Requests a delta before its period ends when much was captured since the last cut. */
export class DeltaTrigger {
  readonly #options: DeltaTriggerOptions;
  #bytes = 0;
  #isRequesting = false;

  constructor(options: DeltaTriggerOptions) {
    this.#options = options;
  }

  /** Counts acknowledged bytes. Never waits and never fails, because the next periodic delta would include all of them anyway. */
  published(bytes: number, sequence: number): void {
    this.#bytes += bytes;
    if (this.#isRequesting || this.#bytes < this.#options.deltaBytesMax) return;
    this.#isRequesting = true;
    this.#bytes = 0;
    void this.#requestDelta(sequence)
      .catch((error: unknown) =>
        this.#options.telemetry.logger.debug({ reason: describeError(error) }, 'Could not request a delta'),
      )
      .finally(() => {
        this.#isRequesting = false;
      });
  }

  async #requestDelta(sequence: number): Promise<void> {
    const { bus, telemetry, clock, deltaBytesMax } = this.#options;
    const { cluster } = telemetry;
    // Each stored delta trims the stream, so the stream's size is the backlog, whichever uploader stored the last delta.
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
    telemetry.logger.debug({ outcome, sequence, bytes }, 'Requested a delta');
  }
}
