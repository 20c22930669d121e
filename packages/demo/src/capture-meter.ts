import { decodeHeaders, eventsSubject, type Bus } from '@etcd-ops/bus';
import { ResponseTimer, stretched } from '@etcd-ops/core';
import type { Subscription } from 'nats';

const CAPTURE_TIMEOUT_MS = 20_000;

/**
 * Measures the capture of changes by reading the event stream. It reports the last captured revision, and the delay between etcd's response
 * to a write and the capture of that write. This class only observes, and the backup does not depend on it.
 */
export class CaptureMeter {
  readonly #subscription: Subscription;
  readonly #waiting: { revision: number; writtenAtMs: number; resolve: () => void }[] = [];
  readonly #lagsMs: number[] = [];
  readonly timelines = new Set<number>();
  capturedRevision = 0;

  constructor(bus: Bus, cluster: string) {
    this.#subscription = bus.nc.subscribe(eventsSubject(cluster), {
      callback: (_, message) => {
        const headers = decodeHeaders(message.headers);
        this.timelines.add(headers.timeline);
        // A large revision is split over several messages, and is captured only with its last part.
        if (headers.part === headers.parts) this.#noteCaptured(headers.last);
      },
    });
  }

  /** Measures the time until a revision appears on the stream. Call it right after etcd has acknowledged the write. */
  sample(revision: number): void {
    if (revision > this.capturedRevision) {
      this.#waiting.push({ revision, writtenAtMs: performance.now(), resolve: () => {} });
    }
  }

  /** Resolves when `revision` is captured. */
  async reached(revision: number): Promise<void> {
    if (this.capturedRevision >= revision) return;
    const { promise, resolve, reject } = Promise.withResolvers<void>();
    const timer = new ResponseTimer(() => {
      reject(
        new Error(
          `Revision ${revision} was not captured within ${stretched(CAPTURE_TIMEOUT_MS)} ms. The newest captured revision is ${this.capturedRevision}`,
        ),
      );
    }, CAPTURE_TIMEOUT_MS);
    // NaN keeps this wait out of the lag samples.
    this.#waiting.push({ revision, writtenAtMs: Number.NaN, resolve });
    await promise.finally(() => timer.clear());
  }

  /** Returns the median and the maximum of the sampled delays. */
  lag(): { medianMs: number; maxMs: number; samples: number } {
    const sorted = this.#lagsMs.toSorted((left, right) => left - right);
    return { medianMs: sorted[Math.floor(sorted.length / 2)] ?? 0, maxMs: sorted.at(-1) ?? 0, samples: sorted.length };
  }

  stop(): void {
    this.#subscription.unsubscribe();
  }

  #noteCaptured(revision: number): void {
    this.capturedRevision = revision;
    const now = performance.now();
    for (let index = this.#waiting.length - 1; index >= 0; index--) {
      const waiting = this.#waiting[index]!;
      if (waiting.revision > revision) continue;
      this.#waiting.splice(index, 1);
      if (!Number.isNaN(waiting.writtenAtMs)) this.#lagsMs.push(now - waiting.writtenAtMs);
      waiting.resolve();
    }
  }
}
