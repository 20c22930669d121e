import { hostname } from 'node:os';
import { isLoopback } from '@etcd-ops/actions/health';
import type { ClusterSpec } from '@etcd-ops/bus';
import { monotonicMs, pinDispute, type Clock, type ObjectStore } from '@etcd-ops/core';
import type { FenceFiles, Fencing, WriterState } from './fence-files.ts';
import { ORIGIN_BOOT_MS, SLOW_REBOOT_MS } from './possible-origin.ts';
import { positionOf, type StoredEnd } from './stored-end.ts';

/** Each review lists the repository. */
const REVIEW_PERIOD_MS = 30_000;

/** Lifts a fence whose evidence no longer holds, and opens a dispute if the fenced host was the writer before its rival. */
export class FenceReview {
  readonly #spec: Pick<ClusterSpec, 'name' | 'endpoints'>;
  readonly #files: FenceFiles;
  readonly #clock: Clock;
  #dueMs = -Infinity;
  #rival: { sign: string | undefined; sinceMs: number } | undefined;
  #hasDisputed = false;

  constructor(spec: Pick<ClusterSpec, 'name' | 'endpoints'>, files: FenceFiles, clock: Clock) {
    this.#spec = spec;
    this.#files = files;
    this.#clock = clock;
  }

  /** @param sign A text that changes whenever the other daemon renews its record. */
  async review(
    store: ObjectStore,
    sign: string | undefined,
    compare: () => Promise<StoredEnd | undefined>,
  ): Promise<void> {
    const nowMs = monotonicMs(this.#clock);
    if (this.#rival === undefined || this.#rival.sign !== sign) this.#rival = { sign, sinceMs: nowMs };
    const fencing = await this.#files.readFencing();
    if (fencing === undefined || nowMs < this.#dueMs) return;
    this.#dueMs = nowMs + REVIEW_PERIOD_MS;
    const end = await compare();
    if (end?.rows === 'other') await this.dispute(store, fencing.host);
    if (await this.#hasLapsed(fencing, end, nowMs - this.#rival.sinceMs)) await this.#files.release();
  }

  /** Pins this host's last stored state, if the rival has displaced it. A clone that never was the writer stores nothing. */
  async dispute(store: ObjectStore, rival: string): Promise<void> {
    const wrote = await this.#readDisplaced(rival);
    if (wrote === undefined || this.#hasDisputed) return;
    await pinDispute(store, this.#spec.name, { ...wrote, rival });
    this.#hasDisputed = true;
  }

  async #hasLapsed(fencing: Fencing, end: StoredEnd | undefined, silentMs: number): Promise<boolean> {
    const { reason, host, isProven, clusterId, aheadOf } = fencing;
    if (silentMs >= ORIGIN_BOOT_MS && (await this.#readDisplaced(host)) !== undefined) return true;
    if (clusterId !== undefined && end !== undefined && end.local.clusterId.toString(16) !== clusterId) return true;
    if (end?.rows === 'other') return false;
    if (isProven !== true) return true;
    // An etcd on loopback was copied with its host, whereas two daemons may well share a remote one.
    if (reason === 'cloned') {
      return silentMs >= (this.#spec.endpoints.some(isLoopback) ? SLOW_REBOOT_MS : ORIGIN_BOOT_MS);
    }
    return end?.rows === 'same' && (aheadOf !== positionOf(end) || end.local.revision === end.revision);
  }

  async #readDisplaced(rival: string): Promise<WriterState['wrote']> {
    const wrote = (await this.#files.readState())?.wrote;
    return wrote?.host === hostname() && rival !== wrote.host ? wrote : undefined;
  }
}
