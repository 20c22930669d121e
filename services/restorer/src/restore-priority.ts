import type { Obstacle, TaskOf } from '@etcd-ops/bus';
import { monotonicMs } from '@etcd-ops/core';
import type { Clock } from '@etcd-ops/service-kit';

/**
 * Maximum time for which other tasks wait for restores, so that slow or repeated restores cannot block the verifications and merges of the
 * whole fleet.
 */
const YIELD_MS_MAX = 60_000;

/** Prevents scheduled verifications and merges from starting while a restore needs the CPU and the disk. */
export class RestorePriority {
  readonly #clock: Clock;
  readonly #yieldsSinceMs = new WeakMap<object, number>();
  readonly #restores = new Set<{ startedMs: number }>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Registers a running restore. Dispose of the result when the restore ends. */
  noteRestore(): Disposable {
    const restore = { startedMs: monotonicMs(this.#clock) };
    this.#restores.add(restore);
    return { [Symbol.dispose]: () => void this.#restores.delete(restore) };
  }

  /** Returns why a verification or merge must wait, or undefined if it may start. A task that a user requested never waits. */
  obstacleOf(task: Pick<TaskOf<'verify' | 'merge'>, 'cause'>): Obstacle | undefined {
    const nowMs = monotonicMs(this.#clock);
    const isRestoring = [...this.#restores].some(({ startedMs }) => nowMs - startedMs < YIELD_MS_MAX);
    if (!isRestoring || task.cause === 'request') return undefined;
    const sinceMs = this.#yieldsSinceMs.get(task) ?? nowMs;
    this.#yieldsSinceMs.set(task, sinceMs);
    return nowMs - sinceMs < YIELD_MS_MAX
      ? {
          reason: 'restore',
          message: 'This task is waiting until a restore has finished. Restores that users request have priority.',
        }
      : undefined;
  }
}
