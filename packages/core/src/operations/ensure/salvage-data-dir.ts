import { statSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { describeError, isEtcdOpsError } from '../../base/errors.ts';
import { cloneOrCopy } from '../../base/file-copy/clone-file.ts';
import { PhaseProgress } from '../../base/phase-progress.ts';
import { BoltFile } from '../../formats/bolt/bolt-file.ts';
import { salvageWal, type SalvagedWal } from '../../formats/datadir/salvage-wal.ts';
import { findWalSegments } from '../../formats/datadir/wal-segments.ts';
import { readStoreInfo, type StoreInfo } from '../../formats/mvcc/store-info.ts';
import { appendSnapshotHash } from '../compact/snapshot-hash.ts';
import { createEmptyStore, replayInto } from '../replay/replay-into.ts';
import { findMissingWrites, type MissingWrites } from './missing-writes.ts';
import { copyPreviousCommit, entriesFromStart, openBase, readSnapDir, type Base } from './salvage-bases.ts';

export interface SalvageOptions {
  dataDir: string;
  walDir?: string | undefined;
  /** An empty directory with room for two copies of the database. */
  scratchDir: string;
  /** Yields the fulls that may continue with the log, newest first. It is called only if the directory's own databases do not suffice. */
  fulls?: ((clusterId: bigint | undefined) => AsyncIterable<{ key: string; path: string }>) | undefined;
  /** Leaves out the databases of the directory, after they have proved wrong in another way. */
  isDatabaseDistrusted?: boolean | undefined;
  signal?: AbortSignal | undefined;
}

export interface SalvagedState {
  /** A snapshot file in the scratch directory. */
  path: string;
  info: StoreInfo;
  /** What the entries were applied to: a file of the directory, that file before its last commit, nothing, or a full. */
  source: { kind: 'database' | 'previous-commit' | 'log' | 'backup'; name: string };
  appliedEntries: number;
  end: Base['end'];
  /** Transactions that were applied although only some patch releases of etcd accept them. */
  doubtfulTxns: number;
}

export interface Salvage {
  /** Only the log names the cluster. */
  clusterId: bigint | undefined;
  /** Undefined if nothing can be proved. */
  state: SalvagedState | undefined;
  /** Why each database that was tried could not be used. */
  problems: string[];
  missing: MissingWrites;
}

type SourcedBase = Base & Pick<SalvagedState, 'source'>;

/**
 * Works out the newest state that the files of a data directory prove, whatever is damaged, and writes it as a snapshot file. A state is a
 * sound database with the entries of the log that continue it without a gap. Raft snapshots hold no keys, so their damage does not matter.
 * The directory is only read.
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
  let state = search.best && (await build(search.best, 'database', options));
  // The log has checksums and a database has none. A database with more revisions was put into place by hand.
  const fromLog = await buildFromLog(log, state?.end.index ?? 0, options);
  if (state === undefined || (fromLog?.doubtfulTxns === 0 && fromLog.info.revision >= state.info.revision)) {
    state = fromLog;
  }
  state = (await search.tryFulls(state?.end.index ?? 0)) ?? state;
  if (state !== undefined) await appendSnapshotHash(state.path, new PhaseProgress({ signal }));
  const missing = findMissingWrites(log, state?.end.index ?? 0, Math.max(knownIndex, search.claimedIndex));
  return { clusterId: log.clusterId, state, problems: search.problems, missing };
}

/** Tries databases until one reaches the end of what the directory knows. */
class BaseSearch {
  best: SourcedBase | undefined;
  readonly problems: string[] = [];
  /** The highest entry that a database of the directory claims to have applied, also a damaged one. */
  claimedIndex = 0;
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
      const isSound = await this.#passes(async () => {
        this.claimedIndex = Math.max(this.claimedIndex, Number(readInfo(path).consistentIndex));
        await this.#offer(path, { kind: 'database', name: path });
      }, this.problems);
      if (isSound) continue;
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
      await this.#passes(async () => void (base = await openBase(path, this.#log, { isBackup: true, signal })), []);
      if (base === undefined || base.end.index <= reachedIndex) continue;
      return await build({ ...base, source: { kind: 'backup', name: key } }, 'backup', this.#options);
    }
    return undefined;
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
  const doubtfulTxns = await replayInto(path, entries, signal);
  const position = { index: end.index, term: end.term };
  return { path, info: readInfo(path), source, appliedEntries: entries.length, end: position, doubtfulTxns };
}

function readInfo(path: string): StoreInfo {
  using file = BoltFile.open(path);
  return readStoreInfo(file);
}
