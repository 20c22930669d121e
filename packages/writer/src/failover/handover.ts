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

type Standby = Awaited<ReturnType<typeof readStandbys>>[number];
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
  readonly #options: HandoverHost & { writers: WriterPoll };
  readonly #findLack: FindLack;
  /**
   * The fault that the previous call of `findSuccessor` found. `sinceMs` is when this host became unable to capture changes, by the store's
   * clock. The estimate is the modification time of the newest standby record that was in the store when a fault was first noticed.
   */
  #previousFault: { lack: Lack; sinceMs: number } | undefined;

  constructor(options: HandoverHost & { writers: WriterPoll }, find: FindLack) {
    this.#options = options;
    this.#findLack = find;
  }

  /**
   * While no daemon is active, returns another standby that is better suited to become active than this one. If this host merely has less
   * than the reserved disk space, it counts as less suited only if it has already handed over the active role once.
   */
  async findBetterStandby({ hasYielded }: { hasYielded: boolean }): Promise<string | undefined> {
    const lack = await this.#findLack(this.#options, /* isWatching */ false);
    if (lack === undefined || (lack === 'reserve' && !hasYielded)) return undefined;
    return (await this.#readStandbys()).find((standby) => this.#isBetterOff(standby, lack))?.host;
  }

  /**
   * Polls for the standby to which the active daemon should hand over, and returns it with the reason. A handover requires that the active
   * daemon has had the same fault in two polls. If the fault is an unreachable etcd, etcd may be down for all hosts. In that case, the
   * standby must also have reported, after the fault began, that it can capture changes.
   */
  async findSuccessor({ isWatching }: { isWatching: boolean }): Promise<{ host: string; lack: Lack } | undefined> {
    const lack = await this.#findLack(this.#options, isWatching);
    if (lack === undefined) {
      this.#previousFault = undefined;
      return undefined;
    }
    const standbys = await this.#readStandbys();
    const previous = this.#previousFault;
    const sinceMs = previous?.sinceMs ?? Math.max(0, ...standbys.map(({ modifiedAtMs }) => modifiedAtMs));
    this.#previousFault = { lack, sinceMs };
    if (lack !== previous?.lack) return undefined;
    const successor = standbys.find(
      (standby) => this.#isBetterOff(standby, lack) && (lack !== 'etcd' || standby.modifiedAtMs > sinceMs),
    );
    return successor && { host: successor.host, lack };
  }

  async #readStandbys(): Promise<Standby[]> {
    const { cluster, writers } = this.#options;
    const signal = AbortSignal.any([this.#options.signal, responseTimeout(TIMEOUT_MS)]);
    return await readStandbys(await writers.openStore(), cluster.name, { signal });
  }

  /** Returns whether another host has recently reported that it can capture changes, and does not share this host's `lack`. */
  #isBetterOff({ host, canCapture, isInReserve, modifiedAtMs, ttlMs }: Standby, lack: Lack): boolean {
    return (
      host !== hostname() &&
      canCapture === true &&
      !(isInReserve === true && lack === 'reserve') &&
      this.#options.writers.storeNowMs - modifiedAtMs < FRESH_SHARE * ttlMs
    );
  }
}
