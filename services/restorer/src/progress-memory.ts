import { PROGRESS_SUBJECTS, progressSchema, type Bus, type Progress } from '@etcd-ops/bus';
import { tryParseJson } from '@etcd-ops/core';

const TASKS_MAX = 1_000;

/** Latest progress per task. Progress messages are not persisted, so the service answers status requests from here. */
export class ProgressMemory implements Disposable {
  readonly #last = new Map<string, Progress>();
  readonly #stop: () => void;

  constructor(bus: Bus) {
    const subscription = bus.nc.subscribe(PROGRESS_SUBJECTS, {
      callback: (error, message) => {
        if (error === null) this.#note(message.string());
      },
    });
    // A refusal shows in the connection's status; task states are reported without progress.
    subscription.closed.catch(() => {});
    this.#stop = () => subscription.unsubscribe();
  }

  of(taskId: string): Progress | undefined {
    return this.#last.get(taskId);
  }

  [Symbol.dispose](): void {
    this.#stop();
  }

  #note(text: string): void {
    const progress = progressSchema.safeParse(tryParseJson(text)).data;
    if (progress === undefined) return;
    this.#last.delete(progress.taskId);
    this.#last.set(progress.taskId, progress);
    if (this.#last.size <= TASKS_MAX) return;
    const [oldest] = this.#last.keys();
    if (oldest !== undefined) this.#last.delete(oldest);
  }
}
