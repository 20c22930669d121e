import { standingAlarms, type DeletionAlarm, type DeletionWatch, type ClusterReport } from '@etcd-ops/bus';
import { summarizeAlarms } from '@etcd-ops/health';
import { monotonicMs, stretched, withTimeout, type PinRecord } from '@etcd-ops/core';

/** The minimum interval between two reads of a cluster's pins. Each read lists a folder, and the Kubernetes operator polls constantly. */
const READ_EVERY_MS = 15_000;
const CONCURRENT_READS_MAX = 8;
/** How long a fleet report waits for the pins to be read from the store. If the store is slower, the next report uses the result. */
const PINS_WAIT_MS = 500;

type Pins = readonly Pick<PinRecord, 'id' | 'undone'>[];
type OpenAlarmSummary = NonNullable<ClusterReport['deletions']>;

interface PinReading {
  atMs: number;
  /** The ids of the pins that deletion alarms have created, and that no longer exist in the store. */
  released: ReadonlySet<string>;
  /** The ids of the deletions that the store records as undone. */
  undone: ReadonlySet<string | undefined>;
}

/**
 * Tracks which deletion alarms are still open. The uploader raises an alarm when a deletion of keys looks accidental, and pins the revision
 * before the deletion. The alarm ends when the keys exist again, after a day, or when a user releases the pin. Only the store shows that a
 * pin was released, so this class reads the pins from the store and caches them.
 */
export class OpenAlarms {
  readonly #fetchPins: (cluster: string) => Promise<Pins>;
  readonly #readings = new Map<string, PinReading>();
  readonly #beingRead = new Set<string>();

  constructor(pinsOf: (cluster: string) => Promise<Pins>) {
    this.#fetchPins = pinsOf;
  }

  /**
   * Returns the open alarms of each cluster. An alarm stays open while its store is unreachable.
   * @param watchedSince When each cluster's watcher started.
   */
  async of(
    watches: ReadonlyMap<string, DeletionWatch>,
    nowMs: number,
    watchedSince: ReadonlyMap<string, string | undefined> = new Map(),
  ): Promise<Map<string, OpenAlarmSummary>> {
    const raised = new Map(
      [...watches]
        .map(([cluster, watch]) => [cluster, notUndone(watch, nowMs)] as const)
        .filter(([, alarms]) => alarms.length > 0),
    );
    for (const cluster of this.#readings.keys()) if (!raised.has(cluster)) this.#readings.delete(cluster);
    const lastReadMs = (cluster: string): number => this.#readings.get(cluster)?.atMs ?? 0;
    // Read the pins of the clusters that are due and still have a pinned alarm, the least recently read first.
    const pendingReads = [...raised]
      .filter(([cluster]) => !this.#beingRead.has(cluster) && monotonicMs() - lastReadMs(cluster) >= READ_EVERY_MS)
      .filter(([cluster, alarms]) => this.#unreleased(cluster, alarms).some(({ pin }) => pin !== undefined))
      .toSorted(([left], [right]) => lastReadMs(left) - lastReadMs(right))
      .slice(0, CONCURRENT_READS_MAX - this.#beingRead.size)
      .map(async ([cluster, alarms]) => await this.#readPins(cluster, alarms));
    if (pendingReads.length > 0) await withTimeout(Promise.all(pendingReads), stretched(PINS_WAIT_MS), { ref: false });
    return new Map(
      [...raised].flatMap(([cluster, alarms]) => {
        const [undone, sinceMs] = [this.#readings.get(cluster)?.undone, Date.parse(watchedSince.get(cluster) ?? '')];
        // The keys of an alarm from before this watcher started may have returned under another daemon, which only the store records.
        const isUndone = ({ id, at }: DeletionAlarm): boolean => Date.parse(at) < sinceMs && undone?.has(id) === true;
        const open = summarizeAlarms(this.#unreleased(cluster, alarms).filter((alarm) => !isUndone(alarm)));
        return open === undefined ? [] : [[cluster, open] as const];
      }),
    );
  }

  /** Discards the cached pins of a cluster after they have changed, so that the next report reads them again. */
  forget(cluster: string): void {
    const reading = this.#readings.get(cluster);
    if (reading !== undefined) reading.atMs = 0;
  }

  #unreleased(cluster: string, alarms: readonly DeletionAlarm[]): DeletionAlarm[] {
    const released = this.#readings.get(cluster)?.released;
    return alarms.filter(({ pin }) => pin === undefined || released?.has(pin) !== true);
  }

  /**
   * Finds the deletion alarms whose pins a user has released. Each alarm pins the revision before the deletion, and that pin is uploaded
   * before the alarm is raised. A missing pin must therefore have been released.
   */
  async #readPins(cluster: string, alarms: readonly DeletionAlarm[]): Promise<void> {
    const reading: PinReading = {
      released: new Set(),
      undone: new Set(),
      // Keep the previous result, which stays in use if this read fails.
      ...this.#readings.get(cluster),
      atMs: monotonicMs(),
    };
    this.#readings.set(cluster, reading);
    this.#beingRead.add(cluster);
    const pins = await this.#fetchPins(cluster).catch(() => undefined);
    this.#beingRead.delete(cluster);
    if (pins === undefined) return;
    const ids = new Set(pins.map(({ id }) => id));
    reading.released = new Set(alarms.flatMap(({ pin }) => (pin === undefined || ids.has(pin) ? [] : [pin])));
    reading.undone = new Set(pins.map(({ undone }) => undone));
  }
}

/** Returns the current alarms whose deletion has not been undone, newest first. */
function notUndone(watch: DeletionWatch, nowMs: number): DeletionAlarm[] {
  // An alarm clears when the deleted keys exist again, or when its pin expires.
  return (standingAlarms(watch, nowMs)?.alarms ?? []).filter(
    ({ backAt, pinnedUntil }) => backAt === undefined && (pinnedUntil === undefined || Date.parse(pinnedUntil) > nowMs),
  );
}
