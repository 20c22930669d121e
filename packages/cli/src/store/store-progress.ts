import type { StoreMeter, StoreOperation, StoreOutcome } from '@etcd-ops/core';
import { ProgressLine, type ProgressMode, type ProgressOutput } from '../output/progress-line.ts';

const SHOW_AFTER_MS = 2_000;
/** After a pause this long between requests, the count restarts from zero. Such pauses occur in a web console that stays open. */
const PAUSE_MS = 1_000;

/**
 * Shows how many bytes a command has read from a store. The display starts after the command has used the store for two seconds without
 * showing other progress. Code that lists, searches or plans therefore does not have to report progress itself.
 */
export class StoreProgress implements StoreMeter {
  readonly #newLine: () => ProgressLine;
  readonly #now: () => number;
  /** The current series of requests. `began` sets it before any other method is called. */
  #work: { line: ProgressLine; beganMs: number; bytes: number } | undefined;
  #requestsInFlight = 0;
  #lastRequestEndedMs = -Infinity;

  constructor(output: ProgressOutput, mode: ProgressMode, now: () => number = () => performance.now()) {
    this.#newLine = () => new ProgressLine(output, mode, now);
    this.#now = now;
  }

  began(): void {
    // A request that continues the current work adds no bytes, but refreshes the display.
    if (this.#requestsInFlight++ > 0 || this.#now() - this.#lastRequestEndedMs <= PAUSE_MS) return this.received(0);
    this.#work = { line: this.#newLine(), beganMs: this.#now(), bytes: 0 };
    this.#work.line.begin('store');
  }

  received(bytes: number): void {
    const work = this.#work!;
    work.bytes += bytes;
    if (this.#now() - Math.max(work.beganMs, work.line.othersUpdatedMs) < SHOW_AFTER_MS) return;
    work.line.update('store', work.bytes, 0);
  }

  /** Is called when a request has ended. */
  operated(operation: StoreOperation, outcome: StoreOutcome, { bytes }: { bytes: number }): void {
    if (operation === 'get' && outcome === 'ok') this.received(bytes);
    if (--this.#requestsInFlight > 0) return;
    this.#lastRequestEndedMs = this.#now();
    // Clear the line, because the command may print its result at any time from now on.
    if (this.#work!.line.isLatest) this.#work!.line.clear();
  }

  retried(): void {}
}
