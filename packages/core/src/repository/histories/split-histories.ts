// Sorts the backups of one timeline into histories. A timeline has more than one if two writers uploaded different changes for the same
// revisions, as when an upload of the previous host arrives after etcd was restored.
//
// The backups are placed in the order of their revisions. Each is compared with the backups of every history that share revisions with it:
//
// - It joins the histories that it agrees with.
// - If it agrees with none, it joins the history that it continues, among those that it does not contradict.
// - If it continues none, it begins a new history, which shares the earlier backups.
//
// A backup that cannot be read contradicts nothing. Deltas that overlap no other backup are read only where several histories compete.
import { prefetch } from '../../base/prefetch.ts';
import { digestOfRevisionIn, firstDifference } from '../../formats/delta/delta-digest.ts';
import { digestFits, plainDigest } from '../../formats/encryption/sealed-digest.ts';
import type { ObjectStore } from '../../storage/common/object-store.ts';
import type { DeltaEntry, FullEntry, TimelineInventory } from '../inventory.ts';
import { bytesToCompare, readIfPossible, type ReadOptions } from '../planning/diverged-deltas.ts';
import { findOverlaps, repeatedDeltas, type Overlap } from '../planning/overlaps.ts';
import { isLowerButLater, isRestoredBetween, isFull, lastRevisionOf, timeOf, WATCH_LAG_MS } from './backup-signs.ts';
import type { Backup } from './backup-signs.ts';
import type { Verdict } from './compare-full.ts';

/** Backups that agree with each other. */
export class History {
  /** In the order of their revisions, including those that other histories have too. */
  readonly backups: Backup[] = [];
  /** For each other history, the first revision at which the two are known to differ. */
  readonly differsAt = new Map<History, number>();
  /** The delta that reaches furthest. */
  delta: DeltaEntry | undefined;
  /** The full snapshot with the highest revision. */
  full: FullEntry | undefined;
  lastRevision = 0;
  lastTimeMs = 0;

  add(backup: Backup): void {
    this.backups.push(backup);
    if (isFull(backup)) this.full = backup;
    else if (backup.last > (this.delta?.last ?? 0)) this.delta = backup;
    this.lastRevision = Math.max(this.lastRevision, lastRevisionOf(backup));
    this.lastTimeMs = Math.max(this.lastTimeMs, timeOf(backup));
  }

  /** Returns a new history that has the same backups before `revision`. */
  branchAt(revision: number): History {
    const branch = new History();
    for (const backup of this.backups) if (lastRevisionOf(backup) < revision) branch.add(backup);
    for (const [other, at] of [...this.differsAt, [this, revision] as const]) {
      branch.differsAt.set(other, Math.min(at, revision));
      other.differsAt.set(branch, Math.min(at, revision));
    }
    return branch;
  }
}

export interface SplitOptions extends ReadOptions {
  /** For a routine check: a larger full snapshot is not downloaded for a comparison, and a failed download is no error. */
  fullBytesMax?: number | undefined;
}

/**
 * Returns the histories among some backups of one timeline, which must be sorted as in an inventory. There is always at least one.
 * @throws EtcdOpsError STORE_..., DISK_FAILED, CANCELLED.
 */
export async function splitHistories(
  store: ObjectStore,
  { fulls, deltas }: Pick<TimelineInventory, 'fulls' | 'deltas'>,
  options: SplitOptions,
): Promise<History[]> {
  const splitter = new Splitter(store, options);
  const repeated = repeatedDeltas(deltas);
  const compared = deltas.filter((delta) => !repeated.has(delta));
  await splitter.compareAhead(findOverlaps(compared, { from: 0, to: Infinity }));
  let nextFull = 0;
  for (const [first, sameStart] of Map.groupBy(compared, (delta) => delta.first)) {
    while ((fulls[nextFull]?.revision ?? Infinity) < first) await splitter.placeFull(fulls[nextFull++]!);
    await splitter.placeDeltas(sameStart);
  }
  for (const full of fulls.slice(nextFull)) await splitter.placeFull(full);
  // A merged delta belongs wherever its last input does.
  for (const history of splitter.histories) {
    const own = new Set(history.backups);
    for (const [merged, input] of repeated) if (own.has(input)) history.add(merged);
  }
  return splitter.histories;
}

class Splitter {
  readonly histories = [new History()];
  readonly #store: ObjectStore;
  readonly #options: SplitOptions;
  /** The results of `compareAhead`, by the keys of both deltas. */
  readonly #verdicts = new Map<string, Verdict>();
  readonly #epochs = new Map<DeltaEntry, string | undefined>();

  constructor(store: ObjectStore, options: SplitOptions) {
    this.#store = store;
    this.#options = options;
  }

  /** Compares pairs of deltas in parallel. These are all the pairs that placing them needs, as long as there is one history. */
  async compareAhead(overlaps: readonly Overlap[]): Promise<void> {
    const compare = async ([one, other]: Overlap) =>
      [one.key + other.key, await this.#compareDeltas(one, other)] as const;
    for await (const [keys, verdict] of prefetch(overlaps, compare, {
      bytesOf: bytesToCompare,
      signal: this.#options.signal,
    })) {
      this.#verdicts.set(keys, verdict);
    }
  }

  /** Places deltas that begin at the same revision. Those whose watch is known go first, so that no other delta takes their place. */
  async placeDeltas(deltas: readonly DeltaEntry[]): Promise<void> {
    const known: DeltaEntry[] = [];
    if (deltas.length > 1 && this.histories.length > 1) {
      for (const delta of deltas) if ((await this.#ofSameWatch(delta, this.histories)).length > 0) known.push(delta);
    }
    for (const delta of new Set([...known, ...deltas])) {
      const verdicts: Verdict[] = [];
      for (const history of this.histories) verdicts.push(await this.#compareDeltas(history.delta, delta));
      await this.#place(delta, verdicts);
    }
  }

  async placeFull(full: FullEntry): Promise<void> {
    const verdicts: (Verdict | 'suspect')[] = [];
    for (const history of this.histories) verdicts.push(await this.#compareLastRevision(full, history));
    const agreeing = verdicts.filter((verdict) => verdict === 'same').length;
    // Only the rows show where a snapshot parts from every history, or which of several it belongs to.
    const needsRows = agreeing > 1 || (agreeing === 0 && verdicts.some((verdict) => verdict !== undefined));
    const ofRows = needsRows ? await this.#compareRows(full) : undefined;
    await this.#place(
      full,
      verdicts.map((verdict, index) => ofRows?.[index] ?? (verdict === 'suspect' ? undefined : verdict)),
    );
  }

  async #place(backup: Backup, verdicts: readonly Verdict[]): Promise<void> {
    const { histories } = this;
    const agreeing = histories.filter((_, index) => verdicts[index] === 'same');
    for (const history of agreeing) history.add(backup);
    if (agreeing.length > 0) return;
    const open = histories.filter((_, index) => verdicts[index] === undefined);
    const continued = await this.#findContinued(backup, open);
    if (continued !== undefined) return continued.add(backup);
    const sharedLongest = Math.max(...verdicts.filter((verdict) => typeof verdict === 'number'));
    const branch = histories[verdicts.indexOf(sharedLongest)]!.branchAt(sharedLongest);
    branch.add(backup);
    histories.push(branch);
  }

  /** Returns the history that a backup continues. `open` are the histories that it neither agrees with nor contradicts. */
  async #findContinued(backup: Backup, open: readonly History[]): Promise<History | undefined> {
    if (this.histories.length === 1) return open[0];
    const adjoining = isFull(backup) ? [] : open.filter(({ lastRevision }) => lastRevision >= backup.first - 1);
    // If a backup contradicts one history, it cannot simply resume another after a gap.
    const candidates = adjoining.length > 0 || open.length < this.histories.length ? adjoining : open;
    const sameWatch = isFull(backup) || candidates.length === 1 ? [] : await this.#ofSameWatch(backup, open);
    // A restarted daemon has a new watch, and resumes the history that was written last before it.
    const byTime = (sameWatch.length > 0 ? sameWatch : candidates).toSorted((a, b) => a.lastTimeMs - b.lastTimeMs);
    return byTime.findLast(({ lastTimeMs }) => lastTimeMs <= timeOf(backup)) ?? byTime[0];
  }

  /** Returns the histories whose last delta was captured by the same watcher process as this one, and so from the same etcd. */
  async #ofSameWatch(delta: DeltaEntry, histories: readonly History[]): Promise<History[]> {
    const epoch = await this.#epochOf(delta);
    const found: History[] = [];
    for (const history of histories) {
      const { delta: last, differsAt } = history;
      // A delta from before the histories parted does not tell them apart.
      const isOwn = last !== undefined && last.last >= Math.min(...differsAt.values());
      if (epoch !== undefined && isOwn && (await this.#epochOf(last)) === epoch) found.push(history);
    }
    return found;
  }

  async #epochOf(delta: DeltaEntry): Promise<string | undefined> {
    if (!this.#epochs.has(delta)) {
      this.#epochs.set(
        delta,
        await readIfPossible(this.#store, delta, this.#options, async ({ facts }) => facts.epoch),
      );
    }
    return this.#epochs.get(delta);
  }

  async #compareDeltas(earlier: DeltaEntry | undefined, delta: DeltaEntry): Promise<Verdict> {
    if (earlier === undefined || earlier.last < delta.first) return undefined;
    if (this.#verdicts.has(earlier.key + delta.key)) return this.#verdicts.get(earlier.key + delta.key);
    const span = { from: delta.first, to: Math.min(earlier.last, delta.last) };
    const [store, options] = [this.#store, this.#options];
    return await readIfPossible(store, earlier, options, (one) =>
      readIfPossible(
        store,
        delta,
        options,
        async (other) => (await firstDifference(one, other, span, options.signal)) ?? 'same',
      ),
    );
  }

  /** Compares a full snapshot with a history by the digest in its manifest. `suspect` means that only its rows can settle a doubt. */
  async #compareLastRevision(full: FullEntry, history: History): Promise<Verdict | 'suspect'> {
    const { revision, manifest } = full;
    const { delta, full: previous } = history;
    const recorded = manifest.lastRevisionDigest;
    if (delta !== undefined && delta.last >= revision) {
      const verdict = await readIfPossible(this.#store, delta, this.#options, async (reader) => {
        if (recorded !== null) {
          const digest = await digestOfRevisionIn(reader, revision, this.#options.signal);
          return digestFits(recorded, digest.hex()) ? 'same' : revision;
        }
        // A snapshot that is compacted at its last revision has no digest. It is suspect if it had that revision long before the watch.
        const seenMs = (await reader.times()).find((time) => time.revision >= revision)?.observedMs ?? 0;
        return seenMs > timeOf(full) + WATCH_LAG_MS ? 'suspect' : undefined;
      });
      if (verdict !== undefined) return verdict;
    }
    if (previous?.revision === revision) {
      const [one, other] = [plainDigest(recorded), plainDigest(previous.manifest.lastRevisionDigest)];
      if (one !== null && other !== null) return one === other ? 'same' : revision;
    }
    // Even a compacted snapshot has the last change of each key, which may contradict such a delta.
    if (delta !== undefined && isLowerButLater(delta, full)) return 'suspect';
    // Otherwise a snapshot shares no revision with a history that ends before its compact revision, as after a revision bump.
    if (history.lastRevision < Math.max(manifest.compactRevision, 1)) return undefined;
    const isSuspect =
      this.histories.length > 1 ||
      (previous !== undefined && (isRestoredBetween(previous, full) || isLowerButLater(previous, full)));
    return isSuspect ? 'suspect' : undefined;
  }

  async #compareRows(full: FullEntry): Promise<Verdict[] | undefined> {
    const { fullBytesMax, signal } = this.#options;
    if (full.manifest.plainBytes > (fullBytesMax ?? Infinity)) return undefined;
    // The module is loaded on demand, because most commands never need the code that unpacks a snapshot.
    const { compareFull } = await import('./compare-full.ts');
    const histories = this.histories.map(({ backups }) => backups);
    return await compareFull(this.#store, full, histories, this.#options).catch((error: unknown) => {
      if (fullBytesMax === undefined || signal?.aborted === true) throw error;
      return undefined;
    });
  }
}
