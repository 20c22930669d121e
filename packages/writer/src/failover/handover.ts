import { hostname } from 'node:os';
import type { ClusterSpec } from '@etcd-ops/bus';
import { readStandbys, responseTimeout } from '@etcd-ops/core';
import type { WriterPoll } from './writer-poll.ts';

export interface HandoverHost {
  cluster: ClusterSpec;
  stateDir: string;
  signal: AbortSignal;
}

/**
 * What keeps a host from capturing. `disk`: there is too little free space for NATS. `reserve`: free space is below the reserved amount, so
 * a full snapshot for catching up may not fit. `etcd`: etcd is unreachable.
 */
export type Lack = 'disk' | 'reserve' | 'etcd';

type FindLack = (host: HandoverHost, isWatching: boolean) => Promise<Lack | undefined>;

const TIMEOUT_MS = 5_000;
/** A standby renews its record after three tenths of the TTL, so a record older than this share may belong to a failed host. */
const FRESH_SHARE = 0.4;

/**
 * Finds a standby to which this host can hand over when it cannot capture. Each host publishes the result of the same test in its standby
 * record. So the role moves only to a host that can capture, and is not passed around while all hosts have the same fault.
 */
export class Handover {
  /** What kept this host from capturing at the last poll. */
  lack: Lack | undefined;
  readonly #options: HandoverHost & { writers: WriterPoll };
  readonly #findLack: FindLack;
  /** The time of the newest standby record when this host first became unable to capture, by the store's clock. */
  #sinceMs: number | undefined;

  constructor(options: HandoverHost & { writers: WriterPoll }, find: FindLack) {
    this.#options = options;
    this.#findLack = find;
  }

  /**
   * Returns a host that should take the vacant role instead of this standby. Low disk space counts only if this host has already handed
   * over once.
   */
  async findBetterStandby({ hasYielded }: { hasYielded: boolean }): Promise<string | undefined> {
    const [able] = await this.#readAble(false);
    return this.lack === 'reserve' && !hasYielded ? undefined : able?.host;
  }

  /**
   * Returns the host to which the active daemon hands over, once the same fault has lasted for two polls. etcd may be down for all hosts,
   * so only a standby record that was written after the fault began shows that another host can reach etcd.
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
