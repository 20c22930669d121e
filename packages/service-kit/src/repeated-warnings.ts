import { firstFailure } from '@etcd-ops/core';

const WINDOW_MS = 60_000;
/** How many identical warnings are logged per time window. It is enough to show every attempt of a task. */
const LINES_MAX = 5;
const DISTINCT_WARNINGS_MAX = 10_000;

/** Suppresses repeated warnings in the log, for example from a loop that keeps hitting the same failure. */
export class RepeatedWarnings {
  readonly #windows = new Map<string, { sinceMs: number; count: number }>();

  /**
   * Returns undefined if a warning is suppressed. Otherwise returns how many identical warnings were suppressed before it. Warnings count
   * as identical if they differ only in numbers, such as a delay. A warning without an `error` or a `reason` is never suppressed.
   */
  admit(event: string, facts: Readonly<Record<string, unknown>>, nowMs: number): number | undefined {
    if (facts['error'] === undefined && facts['reason'] === undefined) return 0;
    const texts = Object.values(facts)
      .map(firstFailure)
      .map((value) => (value instanceof Error ? value.message : value));
    const key = [event, ...texts.filter((value) => typeof value === 'string')].join('\n');
    const window = this.#windows.get(key);
    if (window !== undefined && nowMs - window.sinceMs < WINDOW_MS) return ++window.count > LINES_MAX ? undefined : 0;
    // A new window begins. Its first warning reports how many the previous window suppressed.
    if (this.#windows.size >= DISTINCT_WARNINGS_MAX) this.#windows.clear();
    this.#windows.set(key, { sinceMs: nowMs, count: 1 });
    return Math.max(0, (window?.count ?? 0) - LINES_MAX);
  }
}
