import type { Obstacle, TaskOf } from '@etcd-ops/bus';
import { monotonicMs } from '@etcd-ops/core';
import type { Clock } from '@etcd-ops/service-kit';

/** Longest wait for restores. Neither one slow restore nor a series of them may stop the proofs and merges of the whole fleet. */
const YIELD_MS_MAX = 60_000;

/** Keeps scheduled proofs and merges from starting while a restore needs the processor and the disk. */
export class RestorePriority {
  readonly #clock: Clock;
  readonly #yieldsSinceMs = new WeakMap<object, number>();
  readonly #restores = new Set<{ startedMs: number }>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Notes a running restore until the result is disposed of. */
  noteRestore(): Disposable {
    const restore = { startedMs: monotonicMs(this.#clock) };
    this.#restores.add(restore);
    return { [Symbol.dispose]: () => void this.#restores.delete(restore) };
  }

  /** Returns why a verification or merge must wait, or undefined if it may start. One that a user requested never waits. */
  obstacleOf(task: Pick<TaskOf<'verify' | 'merge'>, 'cause'>): Obstacle | undefined {
    const nowMs = monotonicMs(this.#clock);
    const isRestoring = [...this.#restores].some(({ startedMs }) => nowMs - startedMs < YIELD_MS_MAX);
    if (!isRestoring || task.cause === 'request') return undefined;
    const sinceMs = this.#yieldsSinceMs.get(task) ?? nowMs;
    this.#yieldsSinceMs.set(task, sinceMs);
    return nowMs - sinceMs < YIELD_MS_MAX
      ? { reason: 'restore', message: 'A requested restore goes first.' }
      : undefined;
  }
}
