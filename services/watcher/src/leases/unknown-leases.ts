import { nextBackoffMs } from '@etcd-ops/core';
import { LeaseQueue } from './lease-queue.ts';

/** Time until the next attempt; longer while etcd does not answer at all. */
const RETRY_MS = 5_000;
const RETRY_MS_MAX = 60_000;

/** Holds the leases whose TTL request has failed, until it is retried. */
export class UnknownLeases {
  readonly #queue: LeaseQueue;
  readonly #reported = new Set<bigint>();
  #dueMs = 0;
  #retryMs = RETRY_MS;

  constructor(max: number) {
    this.#queue = new LeaseQueue(max);
  }

  /** True when an earlier attempt failed, too: this one needs no further record. */
  wasReported(id: bigint): boolean {
    return this.#reported.has(id);
  }

  add(id: bigint, nowMs: number): void {
    if (this.#queue.size === 0) {
      this.#dueMs = nowMs + this.#retryMs;
      this.#retryMs = nextBackoffMs(this.#retryMs, RETRY_MS_MAX);
    }
    if (this.#queue.push(id)) this.#reported.add(id);
  }

  answered(id: bigint): void {
    this.#retryMs = RETRY_MS;
    this.#reported.delete(id);
  }

  isDue(nowMs: number): boolean {
    return nowMs >= this.#dueMs;
  }

  takeAll(): bigint[] {
    return this.#queue.takeAll();
  }
}
