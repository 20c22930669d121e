import { hostname } from 'node:os';
import type { ClusterSpec } from '@etcd-ops/bus';
import { readStandbys, responseTimeout } from '@etcd-ops/core';
import type { WriterPoll } from './writer-poll.ts';

export interface HandoverHost {
  cluster: ClusterSpec;
  stateDir: string;
  signal: AbortSignal;
}

/** `disk` leaves no room for NATS. Inside the `reserve`, changes flow, but a full for a catch-up may not fit. */
export type Lack = 'disk' | 'reserve' | 'etcd';

type FindLack = (host: HandoverHost, isWatching: boolean) => Promise<Lack | undefined>;

const TIMEOUT_MS = 5_000;
/** A standby renews its record after three tenths of its life, so an older one may be that of a lost host. */
const FRESH_SHARE = 0.4;

/**
 * Finds a host that can capture while this one cannot. Each host records the result of the same test in its standby record, so the role
 * moves only to a host that is better off, and hosts that are all in trouble do not pass it around.
 */
export class Handover {
  /** What this host lacked at the last poll. */
  lack: Lack | undefined;
  readonly #options: HandoverHost & { writers: WriterPoll };
  readonly #findLack: FindLack;
  /** By the store's clock, the time of the newest standby record when this host first lacked something. */
  #sinceMs: number | undefined;

  constructor(options: HandoverHost & { writers: WriterPoll }, find: FindLack) {
    this.#options = options;
    this.#findLack = find;
  }

  /** Returns the host to which a standby leaves a vacant role. The reserve counts only where it has stopped a capture before. */
  async findBetterStandby({ hasYielded }: { hasYielded: boolean }): Promise<string | undefined> {
    const [able] = await this.#readAble(false);
    return this.lack === 'reserve' && !hasYielded ? undefined : able?.host;
  }

  /**
   * Returns the host to which the active daemon yields, once a lack has lasted for two polls. An etcd may be gone for all hosts, so only a
   * record that was written since then shows that another one reaches it.
   */
  async findSuccessor({ isWatching }: { isWatching: boolean }): Promise<string | undefined> {
    const [sinceMs, before] = [this.#sinceMs, this.lack];
    const able = await this.#readAble(isWatching);
    if (sinceMs === undefined || this.lack !== before) return undefined;
    return able.find(({ modifiedAtMs }) => this.lack !== 'etcd' || modifiedAtMs > sinceMs)?.host;
  }

  async #readAble(isWatching: boolean): Promise<{ host: string; modifiedAtMs: number }[]> {
    const { cluster, writers } = this.#options;
    this.lack = await this.#findLack(this.#options, isWatching);
    if (this.lack === undefined) {
      this.#sinceMs = undefined;
      return [];
    }
    const signal = AbortSignal.any([this.#options.signal, responseTimeout(TIMEOUT_MS)]);
    const records = await readStandbys(await writers.openStore(), cluster.name, { signal });
    this.#sinceMs ??= Math.max(0, ...records.map(({ modifiedAtMs }) => modifiedAtMs));
    return records.filter(
      ({ host, canCapture, isInReserve, modifiedAtMs, ttlMs }) =>
        host !== hostname() &&
        canCapture === true &&
        !(isInReserve === true && this.lack === 'reserve') &&
        writers.storeNowMs - modifiedAtMs < FRESH_SHARE * ttlMs,
    );
  }
}
