import { askFleetPage, type Bus, type FleetAnswer, type ClusterReport } from '@etcd-ops/bus';
import { EtcdOpsError } from '@etcd-ops/core';
import type { Installation } from '@etcd-ops/health';

/** The age at which the cached cluster list is fetched again. All users of one gateway share the list. */
const FRESH_MS = 2_000;
/**
 * A list stays fresh for this long per cluster, if that exceeds `FRESH_MS`, so that a large fleet is listed less often. Pages poll every
 * 5 s. Listing a thousand clusters takes the restorer service 0.4 s, and creates megabytes of garbage in this process.
 */
const FRESH_MS_PER_CLUSTER = 4;
const FRESH_MS_MAX = 5_000;
/**
 * The maximum age of a cached cluster list that is still served while a new list is being fetched. Fetching takes a second for a thousand
 * clusters on a busy machine.
 */
const USABLE_MS = 10_000;
/**
 * How often the gateway sets the flag `confirm` when it requests the cluster list. The restorer service caches the state of each cluster's
 * backups. The flag makes that service check the oldest entries of its cache against the backup stores.
 */
const CONFIRM_MS = 30_000;

export interface FleetReports extends Installation {
  atMs: number;
  clusters: readonly ClusterReport[];
}

interface Listing {
  readMs: number;
  answer: FleetReports;
}

/** Fetches the status reports ("lines") of all clusters over NATS from the restorer service, and caches them briefly. */
export class FleetLines {
  readonly #bus: Bus;
  readonly #stateDir: string | undefined;
  #confirmedMs = -Infinity;
  #cached: Listing | undefined;
  #refreshing: Promise<Listing> | undefined;

  /** @param stateDir The state directory, if the bus is a daemon's private NATS. */
  constructor(bus: Bus, stateDir?: string) {
    this.#bus = bus;
    this.#stateDir = stateDir;
  }

  /** The newest list that was read, however old it is. */
  get last(): FleetReports | undefined {
    return this.#cached?.answer;
  }

  /** @throws EtcdOpsError BUS_UNREACHABLE when no restorer answers. */
  async read(): Promise<FleetReports> {
    const ageMs = this.#cached === undefined ? Infinity : performance.now() - this.#cached.readMs;
    const fleetFreshMs = Math.min((this.#cached?.answer.clusters.length ?? 0) * FRESH_MS_PER_CLUSTER, FRESH_MS_MAX);
    if (ageMs <= Math.max(FRESH_MS, fleetFreshMs)) return this.#cached!.answer;
    // A request would wait for its timeout, because a daemon's NATS server stops with the daemon.
    if (this.#stateDir !== undefined && !this.#bus.connected) throw notActive(this.#stateDir);
    this.#refreshing ??= this.#refresh();
    if (ageMs > USABLE_MS) return (await this.#refreshing).answer;
    // A failed refresh is ignored while the cached listing is still usable.
    this.#refreshing.catch(() => undefined);
    return this.#cached!.answer;
  }

  async #refresh(): Promise<Listing> {
    const readMs = performance.now();
    try {
      this.#cached = { readMs, answer: await this.#fetchAllPages() };
      return this.#cached;
    } finally {
      this.#refreshing = undefined;
    }
  }

  async #fetchAllPages(): Promise<FleetReports> {
    const clusters: ClusterReport[] = [];
    let page: FleetAnswer | undefined;
    // The list is as old as its oldest page.
    let atMs = Infinity;
    // The flag is left out of the request instead of being false.
    const confirm = performance.now() - this.#confirmedMs >= CONFIRM_MS || undefined;
    if (confirm) this.#confirmedMs = performance.now();
    do {
      page = await askFleetPage(this.#bus, { after: page?.next, confirm });
      clusters.push(...page.clusters);
      atMs = Math.min(atMs, Date.parse(page.at));
    } while (page.next !== undefined);
    return {
      atMs,
      clusters,
      degradedNodes: page.degradedNodes,
      lastApply: page.lastApply,
      ...(page.services && { services: page.services }),
    };
  }
}

function notActive(stateDir: string): EtcdOpsError {
  return new EtcdOpsError('BUS_UNREACHABLE', {
    message: { en: `No daemon is active in ${stateDir}`, zh: `${stateDir} 中没有活动守护进程` },
    remedy: {
      en: 'The console reconnects when that daemon is active again. Until then, it reads the backups from the store.',
      zh: '该守护进程再次成为活动守护进程后，控制台会自动重连。在此之前，控制台直接从存储读取备份。',
    },
  });
}
