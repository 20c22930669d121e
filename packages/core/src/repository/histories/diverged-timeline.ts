import type { ObjectStore } from '../../storage/common/object-store.ts';
import { isOfCluster } from '../full-of-cluster.ts';
import type { FullEntry, Inventory, TimelineInventory } from '../inventory.ts';
import { listWriters, readWriters } from '../writers/read-writers.ts';
import type { WriterRecord } from '../writers/writer-record.ts';
import { isFull, timeOf, type Backup } from './backup-signs.ts';
import { splitHistories, type History, type SplitOptions } from './split-histories.ts';

/** The histories of one timeline, with what tells them apart. */
export class DivergedTimeline {
  readonly timeline: number;
  /** The history that was written last comes first. */
  readonly histories: readonly History[];
  readonly #writers: readonly WriterRecord[];
  readonly #members: ReadonlyMap<History, ReadonlySet<Backup>>;

  /** @throws EtcdOpsError as `splitHistories`. */
  static async read(
    store: ObjectStore,
    { cluster, writers }: Pick<Inventory, 'cluster' | 'writers'>,
    timeline: TimelineInventory,
    options: SplitOptions,
  ): Promise<DivergedTimeline> {
    const histories = await splitHistories(store, timeline, options);
    const listed = histories.length === 1 ? [] : (writers ?? (await listWriters(store, cluster, options)));
    const records = (await readWriters(store, cluster, listed, options)).map(({ record }) => record);
    return new DivergedTimeline(timeline.timeline, histories, records);
  }

  private constructor(timeline: number, histories: readonly History[], writers: readonly WriterRecord[]) {
    this.timeline = timeline;
    this.histories = histories.toSorted((left, right) => right.lastTimeMs - left.lastTimeMs);
    this.#writers = writers;
    this.#members = new Map(histories.map((history) => [history, new Set(history.backups)]));
  }

  has(history: History, backup: Backup): boolean {
    return this.#members.get(history)!.has(backup);
  }

  /** Returns the backups that none of `others` has. By default, these are all other histories. */
  ownBackups(history: History, others = this.histories): Backup[] {
    return history.backups.filter((backup) => others.every((one) => one === history || !this.has(one, backup)));
  }

  /** Returns the keys of the timeline's backups that do not belong to a history. */
  keysOutside(history: History): Set<string> {
    const all = this.histories.flatMap(({ backups }) => backups);
    return new Set(all.filter((backup) => !this.has(history, backup)).map(({ key }) => key));
  }

  /**
   * Returns the full snapshots that show that etcd went on with another history: they were taken from the cluster after everything in
   * this history, by a writer that had not been replaced.
   */
  fullsAfter(history: History): FullEntry[] {
    return this.histories
      .flatMap((other) => (other === history ? [] : this.ownBackups(other, [history])))
      .filter(isFull)
      .filter((full) => isOfCluster(full) && timeOf(full) > history.lastTimeMs && !this.#isOfReplacedWriter(full));
  }

  /** Returns the histories that no later full snapshot has ended. For a revision or a time, only snapshots that lead to it count. */
  stillOpen({ revision, timeMs = Infinity }: { revision?: number; timeMs?: number } = {}): History[] {
    const leadsThere = (full: FullEntry): boolean =>
      revision === undefined
        ? timeOf(full) <= timeMs
        : full.revision <= revision &&
          this.histories.some((one) => this.has(one, full) && revision <= one.lastRevision);
    return this.histories.filter((history) => !this.fullsAfter(history).some(leadsThere));
  }

  /** Returns the host that uploaded a history, if the records of the writers show it. */
  hostOf(history: History): string | undefined {
    const host = this.#likelyHost(history);
    // A host that seems to have written two histories tells nothing apart, and is probably wrong for one of them.
    return this.histories.some((other) => other !== history && this.#likelyHost(other) === host) ? undefined : host;
  }

  #likelyHost(history: History): string | undefined {
    const own = this.ownBackups(history);
    const ids = own.filter(isFull).map(({ manifest }) => manifest.capturedBy);
    const byId = this.#writers.find(({ writer }) => ids.includes(writer));
    if (byId !== undefined) return byId.host;
    // Deltas do not name their writer. The host that had taken over last by their time captured them.
    const firstMs = timeOf(own[0]!);
    const begun = this.#writers.filter(({ since }) => Date.parse(since) <= firstMs);
    return begun.toSorted((left, right) => left.since.localeCompare(right.since)).at(-1)?.host;
  }

  /** Returns the first revision at which any two of some histories differ, or Infinity for a single history. */
  static firstDifference(histories: readonly History[]): number {
    return Math.min(...histories.flatMap((one) => histories.map((other) => one.differsAt.get(other) ?? Infinity)));
  }

  /** A host that thaws may take a snapshot of the discarded etcd before it learns that another host has taken over. */
  #isOfReplacedWriter(full: FullEntry): boolean {
    const own = this.#writers.find(({ writer }) => writer === full.manifest.capturedBy);
    return this.#writers.some(
      ({ state, since, seenAt }) =>
        own !== undefined &&
        state === 'writes' &&
        own.since < since &&
        own.seenAt < seenAt &&
        Date.parse(since) < timeOf(full),
    );
  }
}
