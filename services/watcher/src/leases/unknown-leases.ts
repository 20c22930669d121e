import { nextBackoffMs } from '@etcd-ops/core';
import { LeaseQueue } from './lease-queue.ts';

/** The first delay before failed TTL requests are retried. It grows up to the maximum until etcd answers a request. */
const RETRY_MS = 5_000;
const RETRY_MS_MAX = 60_000;

/** Tracks the leases whose TTL requests have failed, until the requests are retried. */
export class UnknownLeases {
  readonly #queue: LeaseQueue;
  readonly #reported = new Set<bigint>();
  #dueMs = 0;
  #retryMs = RETRY_MS;

  constructor(max: number) {
    this.#queue = new LeaseQueue(max);
  }

  /** Returns true if an earlier request for this lease also failed, so that the new failure does not need to be recorded. */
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
