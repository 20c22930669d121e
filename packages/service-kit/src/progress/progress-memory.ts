import { PROGRESS_SUBJECTS, progressSchema, type Bus, type Progress } from '@etcd-ops/bus';
import { monotonicMs, tryParseJson } from '@etcd-ops/core';

/** Workers report at least every few seconds, so a task without a report for this long has ended or is waiting. */
const SILENT_MS = 15_000;
const TASKS_MAX = 1_000;

/**
 * Remembers the latest progress of each task. NATS does not persist progress messages, so the restorer and the gateway use this cache to
 * answer status requests.
 */
export class ProgressMemory implements Disposable {
  readonly #last = new Map<string, { progress: Progress; atMs: number }>();
  readonly #stop: () => void;

  constructor(bus: Bus) {
    const subscription = bus.nc.subscribe(PROGRESS_SUBJECTS, {
      callback: (error, message) => {
        if (error === null) this.#note(message.string());
      },
    });
    // If NATS denies the subscription, the connection's status shows it, and tasks are reported without progress.
    subscription.closed.catch(() => {});
    this.#stop = () => subscription.unsubscribe();
  }

  of(taskId: string): Progress | undefined {
    return this.#last.get(taskId)?.progress;
  }

  runningIn(cluster: string): Progress[] {
    return [...this.#last.values()]
      .filter(({ progress, atMs }) => progress.cluster === cluster && monotonicMs() - atMs < SILENT_MS)
      .map(({ progress }) => progress);
  }

  [Symbol.dispose](): void {
    this.#stop();
  }

  #note(text: string): void {
    const progress = progressSchema.safeParse(tryParseJson(text)).data;
    // Ignore a message in the format of a newer etcd-ops version. The task is then shown without progress.
    if (progress === undefined) return;
    this.#last.delete(progress.taskId);
    this.#last.set(progress.taskId, { progress, atMs: monotonicMs() });
    if (this.#last.size <= TASKS_MAX) return;
    const [oldest] = this.#last.keys();
    if (oldest !== undefined) this.#last.delete(oldest);
  }
}
