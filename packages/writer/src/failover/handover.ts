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
 * The reason why a host cannot capture changes:
 * - `disk`: there is too little free disk space for NATS.
 * - `reserve`: the free space is below the reserved amount, so a full snapshot for catching up may not fit.
 * - `etcd`: etcd is unreachable.
 */
export type Lack = 'disk' | 'reserve' | 'etcd';

type FindLack = (host: HandoverHost, isWatching: boolean) => Promise<Lack | undefined>;

const TIMEOUT_MS = 5_000;
/**
 * A standby's record is used only if its age is below this fraction of its TTL. A standby renews its record after 0.3 of the TTL,
 * so an older record may belong to a failed host.
 */
const FRESH_SHARE = 0.4;

/**
 * Finds a standby to which this host can hand over the active role when this host cannot capture changes. Every host tests whether it can
 * capture, and writes the result to its standby record. So the active role moves only to a host that can capture, and does not move at all
 * while all hosts have the same fault.
 */
export class Handover {
  /** What kept this host from capturing at the last poll. */
  lack: Lack | undefined;
  readonly #options: HandoverHost & { writers: WriterPoll };
  readonly #findLack: FindLack;
  /**
   * When this host became unable to capture changes, by the store's clock. The estimate is the modification time of the newest standby
   * record that was in the store when the fault was noticed.
   */
  #faultSinceMs: number | undefined;

  constructor(options: HandoverHost & { writers: WriterPoll }, find: FindLack) {
    this.#options = options;
    this.#findLack = find;
  }

  /**
   * While no daemon is active, returns another standby that is better suited to become active than this one. If this host merely has less
   * than the reserved disk space, it counts as less suited only if it has already handed over the active role once.
   */
  async findBetterStandby({ hasYielded }: { hasYielded: boolean }): Promise<string | undefined> {
    const [capable] = await this.#readCapableStandbys(/* isWatching */ false);
    return this.lack === 'reserve' && !hasYielded ? undefined : capable?.host;
  }

  /**
   * Returns the standby to which the active daemon should hand over. A handover requires that the active daemon has had the same fault in
   * two polls. If the fault is an unreachable etcd, etcd may be down for all hosts. In that case, the standby must also have reported,
   * after the fault began, that it can capture changes.
   */
  async findSuccessor({ isWatching }: { isWatching: boolean }): Promise<string | undefined> {
    const [sinceMs, previousLack] = [this.#faultSinceMs, this.lack];
    const capable = await this.#readCapableStandbys(isWatching);
    if (sinceMs === undefined || this.lack !== previousLack) return undefined;
    return capable.find(({ modifiedAtMs }) => this.lack !== 'etcd' || modifiedAtMs > sinceMs)?.host;
  }

  /** Tests this host, and updates `lack`. If it has a fault, returns the other standbys that have recently reported being better off. */
  async #readCapableStandbys(isWatching: boolean): Promise<{ host: string; modifiedAtMs: number }[]> {
    const { cluster, writers } = this.#options;
    this.lack = await this.#findLack(this.#options, isWatching);
    if (this.lack === undefined) {
      this.#faultSinceMs = undefined;
      return [];
    }
    const signal = AbortSignal.any([this.#options.signal, responseTimeout(TIMEOUT_MS)]);
    const records = await readStandbys(await writers.openStore(), cluster.name, { signal });
    this.#faultSinceMs ??= Math.max(0, ...records.map(({ modifiedAtMs }) => modifiedAtMs));
    return records.filter(
      ({ host, canCapture, isInReserve, modifiedAtMs, ttlMs }) =>
        host !== hostname() &&
        canCapture === true &&
        // A standby that is short of disk space too is no better.
        !(isInReserve === true && this.lack === 'reserve') &&
        writers.storeNowMs - modifiedAtMs < FRESH_SHARE * ttlMs,
    );
  }
}
