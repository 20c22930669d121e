import { retryDelayMs, whenAborted } from '@etcd-ops/service-kit';
import type { LoopTools } from './loop-tools.ts';

const RETRY = { delayMs: 500, delayMsMax: 30_000 };

export interface WorkQueueOptions extends Pick<LoopTools, 'logger' | 'signal'> {
  /** The kind of item that the keys identify, for log messages. */
  of: string;
  concurrencyMax: number;
  /** Returns the delay until the key must be processed again, or undefined if that is not needed. A failure is retried with backoff. */
  work: (key: string) => Promise<number | undefined>;
}

/**
 * Processes keys in the order in which they were added. A key is queued only once, however often it is added. The same key is never
 * processed twice at the same time.
 */
export class WorkQueue {
  readonly #options: WorkQueueOptions;
  readonly #waiting = new Set<string>();
  readonly #running = new Map<string, Promise<void>>();
  readonly #timers = new Map<string, NodeJS.Timeout>();
  readonly #failures = new Map<string, number>();

  constructor(options: WorkQueueOptions) {
    this.#options = options;
  }

  add(key: string): void {
    this.#waiting.add(key);
    // Defer the processing, because an informer reports a deletion before it removes the resource from its cache.
    queueMicrotask(() => this.#next());
  }

  /** Resolves when the signal has been aborted and all running work has ended. */
  async ended(): Promise<void> {
    await whenAborted(this.#options.signal);
    await Promise.all(this.#running.values());
    for (const timer of this.#timers.values()) clearTimeout(timer);
  }

  #next(): void {
    const { signal, concurrencyMax } = this.#options;
    for (const key of this.#waiting) {
      if (signal.aborted || this.#running.size >= concurrencyMax) return;
      if (this.#running.has(key)) continue;
      this.#waiting.delete(key);
      const done = this.#work(key).finally(() => {
        this.#running.delete(key);
        this.#next();
      });
      this.#running.set(key, done);
    }
  }

  async #work(key: string): Promise<void> {
    const { of, work, logger, signal } = this.#options;
    clearTimeout(this.#timers.get(key));
    this.#timers.delete(key);
    let delayMs: number | undefined;
    try {
      delayMs = await work(key);
      this.#failures.delete(key);
    } catch (error) {
      if (signal.aborted) return;
      const attempt = (this.#failures.get(key) ?? 0) + 1;
      this.#failures.set(key, attempt);
      delayMs = retryDelayMs(attempt, RETRY);
      logger.warn('operator-reconcile-failed', { of, name: key, error, delayMs });
    }
    if (delayMs !== undefined) {
      this.#timers.set(
        key,
        setTimeout(() => this.add(key), delayMs),
      );
    }
  }
}
