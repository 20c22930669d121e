import { PROGRESS_SUBJECTS, progressSchema, type Bus, type Progress } from '@etcd-ops/bus';
import { monotonicMs } from '@etcd-ops/core';

/** Workers report at least every few seconds; a silent task has ended or is waiting. */
const SILENT_MS = 15_000;
const TASKS_MAX = 1_000;

/** The latest progress of each running task, as workers report it. */
export class RunningTasks implements Disposable {
  readonly #last = new Map<string, { progress: Progress; atMs: number }>();
  readonly #stop: () => void;

  constructor(bus: Bus) {
    const subscription = bus.nc.subscribe(PROGRESS_SUBJECTS, {
      callback: (error, message) => {
        if (error !== null) return;
        try {
          this.#note(progressSchema.parse(message.json()));
        } catch {
          // From a later version; the task is shown without progress.
        }
      },
    });
    // A refusal shows in the connection's status; tasks are then shown without progress.
    subscription.closed.catch(() => {});
    this.#stop = () => subscription.unsubscribe();
  }

  of(cluster: string): Progress[] {
    return [...this.#last.values()]
      .filter(({ progress, atMs }) => progress.cluster === cluster && monotonicMs() - atMs < SILENT_MS)
      .map(({ progress }) => progress);
  }

  [Symbol.dispose](): void {
    this.#stop();
  }

  #note(progress: Progress): void {
    this.#last.delete(progress.taskId);
    this.#last.set(progress.taskId, { progress, atMs: monotonicMs() });
    const [oldest] = this.#last.keys();
    if (this.#last.size > TASKS_MAX) this.#last.delete(oldest!);
  }
}
