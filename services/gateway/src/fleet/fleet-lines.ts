import { askFleetPage, type Bus, type FleetAnswer, type ClusterReport } from '@etcd-ops/bus';

/** A listing of this age is read again. All readers of one gateway share it. */
const FRESH_MS = 2_000;
/**
 * A large listing stays fresh longer, by this time per cluster: a thousand clusters cost a restorer 0.4 s, and leave megabytes of garbage
 * here. Pages poll every 5 s.
 */
const FRESH_MS_EACH = 4;
const FRESH_MS_MAX = 5_000;
/** Up to this age, a stale listing is served while the next one is read. That takes a second for a thousand clusters on a busy machine. */
const USABLE_MS = 10_000;
/** While a page is open, the stores are listed this often. */
const CONFIRM_MS = 30_000;

export interface FleetReports {
  atMs: number;
  clusters: readonly ClusterReport[];
  services?: FleetAnswer['services'];
}

interface Listing {
  readMs: number;
  answer: FleetReports;
}

/** Fetches the reports of all clusters from the restorers, and caches them briefly. */
export class FleetLines {
  readonly #bus: Bus;
  #confirmedMs = -Infinity;
  #known: Listing | undefined;
  #next: Promise<Listing> | undefined;

  constructor(bus: Bus) {
    this.#bus = bus;
  }

  /** @throws EtcdOpsError BUS_UNREACHABLE when no restorer answers. */
  async read(): Promise<FleetReports> {
    const ageMs = this.#known === undefined ? Infinity : performance.now() - this.#known.readMs;
    const sizeMs = Math.min((this.#known?.answer.clusters.length ?? 0) * FRESH_MS_EACH, FRESH_MS_MAX);
    if (ageMs <= Math.max(FRESH_MS, sizeMs)) return this.#known!.answer;
    this.#next ??= this.#readNext();
    if (ageMs > USABLE_MS) return (await this.#next).answer;
    // A failed refresh is ignored while the cached listing is still usable.
    this.#next.catch(() => undefined);
    return this.#known!.answer;
  }

  async #readNext(): Promise<Listing> {
    const readMs = performance.now();
    try {
      this.#known = { readMs, answer: await this.#ask() };
      return this.#known;
    } finally {
      this.#next = undefined;
    }
  }

  async #ask(): Promise<FleetReports> {
    const clusters: ClusterReport[] = [];
    let page: FleetAnswer | undefined;
    let atMs = Infinity;
    const confirm = performance.now() - this.#confirmedMs >= CONFIRM_MS || undefined;
    if (confirm) this.#confirmedMs = performance.now();
    do {
      page = await askFleetPage(this.#bus, { after: page?.next, confirm });
      clusters.push(...page.clusters);
      atMs = Math.min(atMs, Date.parse(page.at));
    } while (page.next !== undefined);
    return { atMs, clusters, ...(page.services && { services: page.services }) };
  }
}
