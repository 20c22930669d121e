/*
 * A salvage works out the newest state that a damaged data directory proves. `inspect-data-dir.ts` decides whether one is needed.
 *
 * A base is a database with a known place in the raft log. A run is a sequence of entries whose checksums are right. A state is a base with
 * the run that continues it. These bases are tried in order, until a state reaches the end of the log:
 *
 * 1. each database of the directory, or that file before its last commit (`salvage-bases.ts`);
 * 2. an empty database, if the log begins with the cluster;
 * 3. a full whose last entry is in the log;
 * 4. the deltas, if their newest revisions are in the log (`continue-backups.ts`).
 *
 * These rules hold:
 * - The directory is only read, and no entry behind a gap is applied. `missing-writes.ts` names what is left over.
 * - A database has no checksums, and a replay may be wrong, so 1 and 2 are compared where both exist (`compare-replay.ts`). A replay
 *   replaces a row of a database only if that is provably damaged, and every disagreement is reported.
 * - The caller compares the state with the backups before it uses it.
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
  /** An empty directory with room for two copies of the database. */
  scratchDir: string;
  /** Yields the fulls that may continue with the log, newest first. It is called only if the directory's own databases do not suffice. */
  fulls?: ((clusterId: bigint | undefined) => AsyncIterable<{ key: string; path: string }>) | undefined;
  /** Returns the backups with their deltas, for a log that reaches no full. */
  stored?: ((clusterId: bigint | undefined) => StoredHistory | undefined) | undefined;
  /** Leaves out the databases of the directory, after they have proved wrong in another way. */
  isDatabaseDistrusted?: boolean | undefined;
  signal?: AbortSignal | undefined;
}

export interface SalvagedState {
  /** A snapshot file in the scratch directory. */
  path: string;
  info: StoreInfo;
  /** What the entries were applied to: a file of the directory, that file before its last commit, nothing, a full, or the deltas. */
  source: { kind: 'database' | 'previous-commit' | 'log' | 'backup' | 'deltas'; name: string };
  appliedEntries: number;
  end: Base['end'];
  doubts: Doubts;
}

/** A database and the replay of its whole log differ. */
export interface Disagreement {
  about: 'keys' | 'leases' | 'users';
  /** For keys, the first revision that differs. */
  revision?: Revision;
  trusted: 'database' | 'log';
}

export interface Salvage {
  /** Only the log names the cluster. */
  clusterId: bigint | undefined;
  /** Undefined if nothing can be proved. */
  state: SalvagedState | undefined;
  /** Why each database that was tried could not be used. */
  problems: string[];
  missing: MissingWrites;
  /** The backups go on beyond the state, and their place in the log is unknown, so they may hold the missing writes. */
  mayBeStored?: boolean;
  disagreement?: Disagreement | undefined;
}

type SourcedBase = Base & Pick<SalvagedState, 'source'>;

/**
 * Writes the newest state that a directory proves as a snapshot file. Raft snapshots hold no keys, so their damage does not matter.
 * @throws EtcdOpsError DISK_FAILED, CANCELLED; errors of the file system.
 */
export async function salvageDataDir(options: SalvageOptions): Promise<Salvage> {
  const { dataDir, walDir = join(dataDir, 'member', 'wal'), signal } = options;
  const segments = statSync(walDir, { throwIfNoEntry: false })?.isDirectory() === true ? findWalSegments(walDir) : [];
  const log = await salvageWal(segments, signal);
  const snap = readSnapDir(join(dataDir, 'member', 'snap'));
  const knownIndex = Math.max(
    log.runs.at(-1)?.at(-1)?.index ?? 0,
    log.commit,
    (segments.at(-1)?.firstIndex ?? 0) - 1,
    snap.lastIndex,
  );
  const search = new BaseSearch(log, knownIndex, options);
  if (options.isDatabaseDistrusted !== true) await search.tryDatabases(snap.databases);
  const own = await chooseOwnState(search.best, log, options);
  let { state } = own;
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
    missing: findMissingWrites(log, state?.end.index ?? 0, Math.max(knownIndex, search.claimedIndex)),
    mayBeStored: areBackupsAhead(),
    disagreement: state === own.state ? own.disagreement : undefined,
  };
}

/** Chooses between the best database of the directory and the replay of its whole log. */
async function chooseOwnState(
  base: SourcedBase | undefined,
  log: SalvagedWal,
  options: SalvageOptions,
): Promise<Pick<Salvage, 'state' | 'disagreement'>> {
  const database = base && (await build(base, 'database', options));
  const replay = await buildFromLog(log, database?.end.index ?? 0, options);
  if (base === undefined || database === undefined || replay === undefined) return { state: database ?? replay };
  const difference = await findRowDifference(
    { database: base.path, replay: replay.path },
    log.runs[0]!,
    options.signal,
  );
  // A database with more revisions was put into place by hand.
  const mayReplace = countDoubts(replay.doubts) === 0 && replay.info.revision >= database.info.revision;
  const trusted = mayReplace && difference?.isDamage !== false ? 'log' : 'database';
  const state = trusted === 'log' ? replay : database;
  if (difference !== undefined) {
    return { state, disagreement: { about: 'keys', revision: difference.revision, trusted } };
  }
  if (replay.end.index !== database.end.index) return { state };
  if (replay.info.revision !== database.info.revision) {
    return { state, disagreement: { about: 'keys', revision: readStoreInfoAt(base.path).revision + 1, trusted } };
  }
  const about = findOtherDifference({ database: database.path, replay: replay.path });
  return about === undefined ? { state } : { state: database, disagreement: { about, trusted: 'database' } };
}

/** Tries databases until one reaches the end of what the directory knows. */
class BaseSearch {
  best: SourcedBase | undefined;
  readonly problems: string[] = [];
  /** The highest entry that a database of the directory claims to have applied, also a damaged one. */
  claimedIndex = 0;
  #fullIndex: number | undefined;
  readonly #log: SalvagedWal;
  readonly #knownIndex: number;
  readonly #options: SalvageOptions;

  constructor(log: SalvagedWal, knownIndex: number, options: SalvageOptions) {
    this.#log = log;
    this.#knownIndex = knownIndex;
    this.#options = options;
  }

  async tryDatabases(paths: readonly string[]): Promise<void> {
    const { scratchDir, signal } = this.#options;
    for (const [position, path] of paths.entries()) {
      if ((this.best?.end.index ?? -1) >= this.#knownIndex) return;
      const isIntact = await this.#passes(async () => {
        this.claimedIndex = Math.max(this.claimedIndex, Number(readStoreInfoAt(path).consistentIndex));
        await this.#offer(path, { kind: 'database', name: path });
      }, this.problems);
      if (isIntact) continue;
      const previous = join(scratchDir, `previous-${position}`);
      await this.#passes(async () => {
        if (!(await copyPreviousCommit(path, previous, signal))) return;
        await this.#offer(previous, { kind: 'previous-commit', name: path });
      }, []);
      if (this.best?.path !== previous) await rm(previous, { force: true });
    }
  }

  /** Returns the state from the first full that the log continues beyond `reachedIndex`. */
  async tryFulls(reachedIndex: number): Promise<SalvagedState | undefined> {
    const { fulls, signal } = this.#options;
    if (fulls === undefined || reachedIndex >= (this.#log.runs.at(-1)?.at(-1)?.index ?? 0)) return undefined;
    for await (const { key, path } of fulls(this.#log.clusterId)) {
      let base: Base | undefined;
      await this.#passes(async () => {
        this.#fullIndex ??= Number(readStoreInfoAt(path).consistentIndex);
        base = await openBase(path, this.#log, { isBackup: true, signal });
      }, []);
      if (base === undefined || base.end.index <= reachedIndex) continue;
      return await build({ ...base, source: { kind: 'backup', name: key } }, 'backup', this.#options);
    }
    return undefined;
  }

  /** Returns the state from the deltas, if the log continues them beyond `reachedIndex`. */
  async tryDeltas(stored: StoredHistory, reachedIndex: number): Promise<SalvagedState | undefined> {
    const { scratchDir, signal } = this.#options;
    const runs = this.#log.runs.filter((run) => run.at(-1)!.index > reachedIndex);
    if (runs.length === 0) return undefined;
    const path = join(scratchDir, 'deltas');
    const continued = await continueBackups(runs, { stored, fullIndex: this.#fullIndex ?? 0, path, signal });
    if (continued === undefined) return undefined;
    const { entries, doubts } = continued;
    const { index, term } = entries.at(-1)!;
    const source = { kind: 'deltas', name: String(stored.revision) } as const;
    return { path, info: readStoreInfoAt(path), source, appliedEntries: entries.length, end: { index, term }, doubts };
  }

  async #offer(path: string, source: SalvagedState['source']): Promise<void> {
    const base = await openBase(path, this.#log, { isBackup: false, signal: this.#options.signal });
    if (base.end.index > (this.best?.end.index ?? 0)) this.best = { ...base, source };
  }

  /** Returns false if the work meets damage, which it adds to `problems`. */
  async #passes(work: () => Promise<void>, problems: string[]): Promise<boolean> {
    try {
      await work();
      return true;
    } catch (error) {
      if (!isEtcdOpsError(error) || error.exitCode !== 4) throw error;
      problems.push(describeError(error));
      return false;
    }
  }
}

async function build(base: SourcedBase, name: string, { scratchDir, signal }: SalvageOptions): Promise<SalvagedState> {
  const path = join(scratchDir, name);
  await cloneOrCopy(base.path, path, signal);
  return await applyEntries({ ...base, path }, signal);
}

/** Returns undefined unless the log begins with the cluster, reaches `reachedIndex`, and has at least the version of the cluster. */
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
