import { setTimeout as delay } from 'node:timers/promises';
import { serverOf, type RepositoryReading } from '@etcd-ops/actions/health';
import type { FleetLine } from '@etcd-ops/bus';

/** Only a reading shows what others do to a store. It costs a listing and a request for each full. */
const PERIOD_MS = 10 * 60_000;
/** A thousand clusters are read once an hour. */
const PERIOD_MS_EACH = 3_600;
/** A repaired problem must soon leave the list. A gap is never repaired, so it does not count. */
const TROUBLED_PERIOD_MS = 60_000;
const PAUSE_MS = 250;
/** A reading that takes longer goes on beside those of other stores. */
const SLOW_MS = 2_000;
const READINGS_MAX = 32;
/** A slow store must not hold the list of all clusters back. The next list has its answer. */
const WAIT_MS = 500;
/** The tasks after which a repository may have other problems. */
const TASKS = ['full', 'verify'];

/**
 * MUST NOT reject. It returns undefined if it has learned nothing.
 * @param recent The last reading, if it is due again only because it has a problem.
 */
export type ReadRepository = (
  cluster: string,
  recent: RepositoryReading | undefined,
) => Promise<RepositoryReading | undefined>;

interface Known {
  /** It changes when the reading is due again. Behind a slash, it has the minute of a repository with a problem. */
  mark: string;
  reading?: RepositoryReading | undefined;
}

/** Keeps the problems of each repository. It reads one at a time of each store, and only while somebody asks for the list of clusters. */
export class RepositoryReadings {
  readonly #read: ReadRepository;
  readonly #signal: AbortSignal;
  readonly #known = new Map<string, Known>();
  /** The clusters that wait for a reading, with their marks and stores. */
  #due = new Map<string, { mark: string; store: string }>();
  readonly #busyStores = new Set<string>();
  #isReading = false;

  constructor(read: ReadRepository, signal: AbortSignal) {
    this.#read = read;
    this.#signal = signal;
  }

  /** Returns the lines of all clusters with their last readings, and begins the readings that are due. */
  async addTo(lines: readonly FleetLine[], nowMs: number): Promise<FleetLine[]> {
    // A capture may continue backups of which NATS has no record.
    const stored = lines.filter(({ durable, last, capture }) => (durable ?? last['full'] ?? capture) !== undefined);
    const names = new Set(stored.map(({ cluster }) => cluster));
    for (const cluster of this.#known.keys()) if (!names.has(cluster)) this.#known.delete(cluster);
    const periodMs = Math.max(PERIOD_MS, lines.length * PERIOD_MS_EACH);
    const readAt = (cluster: string): string => this.#known.get(cluster)?.reading?.at ?? '';
    this.#due = new Map(
      stored
        .map((line) => [line.cluster, { mark: this.#markOf(line, nowMs, periodMs), store: serverOf(line) }] as const)
        .filter(([cluster, { mark }]) => this.#known.get(cluster)?.mark !== mark)
        .toSorted(([left], [right]) => Number(readAt(left) > readAt(right)) - Number(readAt(left) < readAt(right))),
    );
    if (!this.#isReading && this.#due.size > 0) {
      const isOnly = this.#due.size === 1;
      const read = this.#readDue();
      if (isOnly) await Promise.race([read, delay(WAIT_MS, undefined, { ref: false })]);
    }
    return lines.map((line) => {
      const repository = this.#known.get(line.cluster)?.reading;
      return repository === undefined ? line : { ...line, repository };
    });
  }

  /** The repository has changed, so the next list reads it again. */
  forget(cluster: string): void {
    const known = this.#known.get(cluster);
    if (known !== undefined) known.mark = '';
  }

  /** Periods begin at round times, so that several restorers read at about the same time, and agree. */
  #markOf({ cluster, durable, last }: FleetLine, nowMs: number, periodMs: number): string {
    const isTroubled = this.#known.get(cluster)?.reading?.problems.some(({ id }) => id !== 'gap') === true;
    const mark = [Math.floor(nowMs / periodMs), durable?.timeline, ...TASKS.map((kind) => last[kind]?.at)].join();
    return isTroubled ? `${mark}/${Math.floor(nowMs / TROUBLED_PERIOD_MS)}` : mark;
  }

  async #readDue(): Promise<void> {
    this.#isReading = true;
    while (!this.#signal.aborted && this.#busyStores.size < READINGS_MAX) {
      const next = [...this.#due].find(([, { store }]) => !this.#busyStores.has(store));
      if (next === undefined) break;
      await Promise.race([this.#readOne(...next), delay(SLOW_MS, undefined, { ref: false })]);
      if (this.#due.size > 0) await delay(PAUSE_MS, undefined, { ref: false });
    }
    this.#isReading = false;
  }

  async #readOne(cluster: string, { mark, store }: { mark: string; store: string }): Promise<void> {
    this.#due.delete(cluster);
    const isRecent = this.#known.get(cluster)?.mark.split('/')[0] === mark.split('/')[0];
    const known: Known = { ...this.#known.get(cluster), mark };
    this.#known.set(cluster, known);
    this.#busyStores.add(store);
    known.reading = await this.#read(cluster, isRecent ? known.reading : undefined);
    this.#busyStores.delete(store);
    if (!this.#isReading) void this.#readDue();
  }
}
