/**
 * Recovers the newest state that can be reliably reconstructed from a damaged etcd data directory. `inspect-data-dir.ts` decides whether a
 * directory needs this.
 *
 * A state is built from a base, which is a database with a known position in the raft log, and the intact log entries that follow it
 * without a gap. These bases are tried in order, until a state reaches the end of the log:
 *
 * 1. Each database in the directory, or the same file before its last commit (`salvage-bases.ts`).
 * 2. An empty database, if the log begins at the creation of the cluster.
 * 3. A full snapshot whose last raft entry is in the log.
 * 4. The deltas, if their newest revisions are in the log (`continue-backups.ts`).
 *
 * Guarantees:
 * - The directory is only read, and no log entry after a gap is applied. `missing-writes.ts` lists the writes that were not applied.
 * - A database has no checksums, and a replay of the log may be wrong. So if bases 1 and 2 both give a state, the two states are compared
 *   (`compare-replay.ts`). The state from the log alone is preferred only if the database is certainly damaged. Every difference is
 *   reported.
 * - The caller compares the state with the backups before using it.
 */
import { statSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { describeError, isEtcdOpsError } from '../../base/errors.ts';
import { cloneOrCopy } from '../../file-io/clone-file.ts';
import { PhaseProgress } from '../../file-io/phase-progress.ts';
import { salvageWal, type SalvagedWal } from '../../formats/datadir/salvage-wal.ts';
import { findWalSegments } from '../../formats/datadir/wal-segments.ts';
import { readStoreInfoAt, type StoreInfo } from '../../formats/mvcc/store-info.ts';
import { appendSnapshotHash } from '../compact/snapshot-hash.ts';
import type { Revision } from '../../formats/rows/revision.ts';
import { countDoubts, type Doubts } from '../replay/doubts.ts';
import { createEmptyStore, replayInto } from '../replay/replay-into.ts';
import { findOtherDifference, findRowDifference } from './compare-replay.ts';
import { continueBackups, type StoredHistory } from './continue-backups.ts';
import { findMissingWrites, type MissingWrites } from './missing-writes.ts';
import { copyPreviousCommit, entriesFromStart, openBase, readSnapDir, type Base } from './salvage-bases.ts';

export interface SalvageOptions {
  dataDir: string;
  walDir?: string | undefined;
  /** An empty directory with enough disk space for two copies of the database. */
  scratchDir: string;
  /**
   * Yields the full snapshots on top of which the raft log might be replayed, newest first. It is called only if the databases in the data
   * directory do not lead to the end of the log.
   */
  fulls?: ((clusterId: bigint | undefined) => AsyncIterable<{ key: string; path: string }>) | undefined;
  /** Returns the backups including their deltas. They are used if the oldest entries of the log are newer than every full snapshot. */
  stored?: ((clusterId: bigint | undefined) => StoredHistory | undefined) | undefined;
  /** Skips the databases in the directory, because another check has shown that they are wrong. */
  isDatabaseDistrusted?: boolean | undefined;
  signal?: AbortSignal | undefined;
}

export interface SalvagedState {
  /** The path of a snapshot file in the temporary directory. */
  path: string;
  info: StoreInfo;
  /**
   * The database on top of which the raft log was replayed. It is one of these: a database in the data directory, that database as it was
   * before its last commit, an empty database, a full snapshot, or a database restored from the deltas.
   */
  source: { kind: 'database' | 'previous-commit' | 'log' | 'backup' | 'deltas'; name: string };
  appliedEntries: number;
  end: Base['end'];
  doubts: Doubts;
}

/** A difference between a database and the replay of the member's whole raft log. */
export interface Disagreement {
  about: 'keys' | 'leases' | 'users';
  /** If keys differ, this is the first revision at which they do. */
  revision?: Revision;
  trusted: 'database' | 'log';
}

export interface Salvage {
  /** The cluster ID, which only the log records. */
  clusterId: bigint | undefined;
  /** The recovered state, or undefined if no state could be reliably reconstructed. */
  state: SalvagedState | undefined;
  /** Why each database that was tried could not be used. */
  problems: string[];
  missing: MissingWrites;
  /**
   * True if the backups have later revisions than the recovered state, but could not be matched to a position in the raft log. The writes
   * that were not recovered may then be in the backups.
   */
  mayBeStored?: boolean;
  disagreement?: Disagreement | undefined;
}

type SourcedBase = Base & Pick<SalvagedState, 'source'>;

/**
 * Writes the newest state that can be recovered from a data directory as a snapshot file. Raft snapshots (`.snap`) contain no keys, so
 * damage to them does not matter.
 * @throws EtcdOpsError DISK_FAILED, CANCELLED; errors of the file system.
 */
export async function salvageDataDir(options: SalvageOptions): Promise<Salvage> {
  const { dataDir, walDir = join(dataDir, 'member', 'wal'), signal } = options;
  const segments = statSync(walDir, { throwIfNoEntry: false })?.isDirectory() === true ? findWalSegments(walDir) : [];
  const log = await salvageWal(segments, signal);
  const snap = readSnapDir(join(dataDir, 'member', 'snap'));
  const lastEntryIndex = log.runs.at(-1)?.at(-1)?.index ?? 0;
  const beforeLastSegment = (segments.at(-1)?.firstIndex ?? 0) - 1;
  // The highest raft index that is known to have existed, even if its entry is lost.
  const highestIndex = Math.max(lastEntryIndex, log.commit, beforeLastSegment, snap.lastIndex);
  const search = new BaseSearch(log, highestIndex, options);
  if (options.isDatabaseDistrusted !== true) await search.tryDatabases(snap.databases);
  const fromDataDir = await chooseDatabaseOrLog(search.best, log, options);
  let { state } = fromDataDir;
  state = (await search.tryFulls(state?.end.index ?? 0)) ?? state;
  const stored = options.stored?.(log.clusterId);
  const areBackupsAhead = (): boolean => (stored?.revision ?? 0) > (state?.info.revision ?? 0);
  if (stored !== undefined && areBackupsAhead()) {
    state = (await search.tryDeltas(stored, state?.end.index ?? 0)) ?? state;
  }
  if (state !== undefined) await appendSnapshotHash(state.path, new PhaseProgress({ signal }));
  return {
    clusterId: log.clusterId,
    state,
    problems: search.problems,
    missing: findMissingWrites(log, state?.end.index ?? 0, Math.max(highestIndex, search.claimedIndex)),
    mayBeStored: areBackupsAhead(),
    // The disagreement is irrelevant if a backup gave a better state.
    disagreement: state === fromDataDir.state ? fromDataDir.disagreement : undefined,
  };
}

/** Chooses between two states: the best database in the data directory, and the state rebuilt by replaying the whole raft log. */
async function chooseDatabaseOrLog(
  base: SourcedBase | undefined,
  log: SalvagedWal,
  options: SalvageOptions,
): Promise<Pick<Salvage, 'state' | 'disagreement'>> {
  const database = base && (await buildFromBase(base, 'database', options));
  const replay = await buildFromLog(log, database?.end.index ?? 0, options);
  if (base === undefined || database === undefined || replay === undefined) return { state: database ?? replay };
  const difference = await findRowDifference(
    { database: base.path, replay: replay.path },
    log.runs[0]!,
    options.signal,
  );
  // The state rebuilt from the raft log may replace the database only if the replay met no uncertainties, and produced at least as many
  // revisions. A database with more revisions than the whole log must have been copied into the directory by an operator.
  const mayReplace = countDoubts(replay.doubts) === 0 && replay.info.revision >= database.info.revision;
  // The databases agree, or the difference is certainly damage in the member's database.
  const isEqualOrDamaged = difference?.isDamage !== false;
  const trusted = mayReplace && isEqualOrDamaged ? 'log' : 'database';
  const state = trusted === 'log' ? replay : database;
  if (difference !== undefined) {
    return { state, disagreement: { about: 'keys', revision: difference.revision, trusted } };
  }
  // The remaining comparisons make sense only if both states end at the same raft entry.
  if (replay.end.index !== database.end.index) return { state };
  if (replay.info.revision !== database.info.revision) {
    // The base's own rows were equal, so the first revision after them is reported.
    return { state, disagreement: { about: 'keys', revision: readStoreInfoAt(base.path).revision + 1, trusted } };
  }
  const about = findOtherDifference({ database: database.path, replay: replay.path });
  return about === undefined ? { state } : { state: database, disagreement: { about, trusted: 'database' } };
}

/**
 * Searches for a database on top of which the raft log can be replayed, by trying one candidate after another. It stops when the recovered
 * state reaches the highest raft index that the data directory mentions.
 */
class BaseSearch {
  best: SourcedBase | undefined;
  readonly problems: string[] = [];
  /** The highest raft index that any database in the directory records as applied, including damaged databases. */
  claimedIndex = 0;
  /** The raft index of the newest readable full snapshot. `tryFulls` sets it for `tryDeltas`, and must therefore be called first. */
  #newestFullIndex: number | undefined;
  readonly #log: SalvagedWal;
  readonly #highestIndex: number;
  readonly #options: SalvageOptions;

  constructor(log: SalvagedWal, highestIndex: number, options: SalvageOptions) {
    this.#log = log;
    this.#highestIndex = highestIndex;
    this.#options = options;
  }

  /** Tries each database, and the previous commit of a damaged one. The one that gets furthest in the log becomes `best`. */
  async tryDatabases(paths: readonly string[]): Promise<void> {
    const { scratchDir, signal } = this.#options;
    for (const [position, path] of paths.entries()) {
      if ((this.best?.end.index ?? -1) >= this.#highestIndex) return;
      const isIntact = await this.#runCatchingDamage(async () => {
        this.claimedIndex = Math.max(this.claimedIndex, Number(readStoreInfoAt(path).consistentIndex));
        await this.#keepIfBest(path, { kind: 'database', name: path });
      }, this.problems);
      if (isIntact) continue;
      const previous = join(scratchDir, `previous-${position}`);
      // Damage in the previous commit is not reported, so its problems go to a throwaway list.
      await this.#runCatchingDamage(async () => {
        if (!(await copyPreviousCommit(path, previous, signal))) return;
        await this.#keepIfBest(previous, { kind: 'previous-commit', name: path });
      }, []);
      if (this.best?.path !== previous) await rm(previous, { force: true });
    }
  }

  /** Tries the full snapshots in turn, and returns the first state that gets further in the raft log than `reachedIndex`. */
  async tryFulls(reachedIndex: number): Promise<SalvagedState | undefined> {
    const { fulls, signal } = this.#options;
    // No backup can help once the last entry of the log is reached.
    if (fulls === undefined || reachedIndex >= (this.#log.runs.at(-1)?.at(-1)?.index ?? 0)) return undefined;
    for await (const { key, path } of fulls(this.#log.clusterId)) {
      let base: Base | undefined;
      await this.#runCatchingDamage(async () => {
        this.#newestFullIndex ??= Number(readStoreInfoAt(path).consistentIndex);
        base = await openBase(path, this.#log, { isBackup: true, signal });
      }, []);
      if (base === undefined || base.end.index <= reachedIndex) continue;
      return await buildFromBase({ ...base, source: { kind: 'backup', name: key } }, 'backup', this.#options);
    }
    return undefined;
  }

  /** Returns the state built from the deltas and the raft log, if that state gets further in the log than `reachedIndex`. */
  async tryDeltas(stored: StoredHistory, reachedIndex: number): Promise<SalvagedState | undefined> {
    const { scratchDir, signal } = this.#options;
    const runs = this.#log.runs.filter((run) => run.at(-1)!.index > reachedIndex);
    if (runs.length === 0) return undefined;
    const path = join(scratchDir, 'deltas');
    const continued = await continueBackups(runs, { stored, fullIndex: this.#newestFullIndex ?? 0, path, signal });
    if (continued === undefined) return undefined;
    const { entries, doubts } = continued;
    const { index, term } = entries.at(-1)!;
    const source = { kind: 'deltas', name: String(stored.revision) } as const;
    return { path, info: readStoreInfoAt(path), source, appliedEntries: entries.length, end: { index, term }, doubts };
  }

  async #keepIfBest(path: string, source: SalvagedState['source']): Promise<void> {
    const base = await openBase(path, this.#log, { isBackup: false, signal: this.#options.signal });
    if (base.end.index > (this.best?.end.index ?? 0)) this.best = { ...base, source };
  }

  /** Runs `work`. If it finds damage, this adds the damage to `problems` and returns false. */
  async #runCatchingDamage(work: () => Promise<void>, problems: string[]): Promise<boolean> {
    try {
      await work();
      return true;
    } catch (error) {
      // Exit code 4 means damaged data.
      if (!isEtcdOpsError(error) || error.exitCode !== 4) throw error;
      problems.push(describeError(error));
      return false;
    }
  }
}

async function buildFromBase(
  base: SourcedBase,
  name: string,
  { scratchDir, signal }: SalvageOptions,
): Promise<SalvagedState> {
  const path = join(scratchDir, name);
  await cloneOrCopy(base.path, path, signal);
  return await applyEntries({ ...base, path }, signal);
}

/**
 * Rebuilds the database from the raft log alone. Returns undefined unless the log begins at the creation of the cluster, reaches
 * `reachedIndex`, and includes the entry that sets the cluster version.
 */
async function buildFromLog(
  log: SalvagedWal,
  reachedIndex: number,
  { scratchDir, signal }: SalvageOptions,
): Promise<SalvagedState | undefined> {
  const entries = entriesFromStart(log);
  const end = entries?.at(-1);
  if (entries === undefined || end === undefined || end.index < reachedIndex) return undefined;
  const path = join(scratchDir, 'log');
  createEmptyStore(path);
  const state = await applyEntries({ path, entries, end, source: { kind: 'log', name: end.path } }, signal);
  return state.info.clusterVersion === undefined && state.info.revision === 1 ? undefined : state;
}

async function applyEntries(base: SourcedBase, signal: AbortSignal | undefined): Promise<SalvagedState> {
  const { path, entries, source, end } = base;
  const doubts = await replayInto(path, entries, { signal });
  const position = { index: end.index, term: end.term };
  return { path, info: readStoreInfoAt(path), source, appliedEntries: entries.length, end: position, doubts };
}
