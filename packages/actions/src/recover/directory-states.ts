import { mkdir } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import {
  BoltFile,
  EtcdOpsError,
  fileOfFull,
  firstFailure,
  hashKV,
  isEtcdOpsError,
  makeScratch,
  readStoreInfo,
  salvageDataDir,
  type DataDirFacts,
  type Inventory,
  type Salvage,
  type StoreInfo,
} from '@etcd-ops/core';
import type { LocalizedText } from '@etcd-ops/texts';
import { adoptRepository } from '../restore/adopted-repository.ts';
import type { RestoreBackups } from '../restore/restore-request.ts';
import { compareWithBackups, type BackupsContext } from './compare-with-backups.ts';
import { DIRECTORY_TEXTS } from './directory-texts.ts';
import { isOfCluster, storedHistory } from './stored-history.ts';

export interface MemberPaths {
  dataDir: string;
  walDir?: string | undefined;
}

/** The newest state of a stopped member. */
export interface DirectoryState extends MemberPaths {
  /** The cluster id. Undefined if the WAL is lost, because only the WAL records the id. */
  clusterId: bigint | undefined;
  /**
   * The path of the database file. This is either the directory's own database, or a snapshot file that was rebuilt from a damaged
   * directory. In the first case, the WAL still has to be applied.
   */
  database: string;
  info: StoreInfo;
  revision: number;
  /** The last raft entry that the state includes. */
  end: { index: number; term: number | undefined };
  salvage?: Salvage;
}

/** The newest backed-up revision, and the auth state in the full snapshot before it. Earlier releases did not record the auth state. */
export interface BackupsEnd {
  revision: number;
  users: { authRevision?: number | undefined; authEnabled?: boolean | undefined };
}

type Comparison = Awaited<ReturnType<typeof compareWithBackups>>;

/**
 * How many full snapshots to try as the base for replaying a WAL, newest first. Replaying onto an older snapshot needs WAL entries from
 * further back. Trying an older snapshot therefore helps only if the newer snapshots are damaged or belong to a different raft log.
 */
const FULLS_MAX = 3;

/**
 * Reads the newest state from the data directories of stopped members, and checks it against the backups. A damaged directory is salvaged:
 * its raft log (WAL) is replayed onto what is left of its database, or onto a backup. Disposing of this object deletes the salvaged files.
 */
export class DirectoryStates implements AsyncDisposable {
  readonly #backups: RestoreBackups | undefined;
  readonly #context: Omit<BackupsContext, 'openBackups'>;
  readonly #scratch = new AsyncDisposableStack();
  readonly #comparisons = new Map<DirectoryState, Comparison>();

  /** @param timeline The timeline to which the data directories belong. Later timelines are ignored. */
  constructor(backups: RestoreBackups | undefined, context: Omit<BackupsContext, 'openBackups'>, timeline = Infinity) {
    this.#backups =
      backups?.kind === 'repository'
        ? { ...backups, inventory: withoutTimelinesAfter(timeline, backups.inventory) }
        : backups;
    this.#context = context;
  }

  /**
   * Returns the state of an intact data directory. The directory is normally used as it is, and the restore later applies its WAL. A
   * restore can apply only changes to keys and leases, however. If the WAL also contains changes to etcd users, the database is rebuilt
   * here instead.
   */
  async ofIntact(dataDir: string, facts: DataDirFacts): Promise<DirectoryState> {
    const salvaged = facts.authChangesAhead > 0 ? (await this.salvage({ dataDir })).state : undefined;
    if (salvaged !== undefined) return salvaged;
    const database = join(dataDir, 'member', 'snap', 'db');
    using file = BoltFile.open(database);
    const { clusterId, revision, startRevision = revision, consistentIndex, entriesAhead, lastTerm } = facts;
    const end = { index: Number(consistentIndex) + entriesAhead, term: lastTerm };
    return { dataDir, clusterId, database, info: readStoreInfo(file), revision: startRevision, end };
  }

  /** Rebuilds a directory's state in a temporary folder. With `isDatabaseDistrusted`, the directory's own database is not used. */
  async salvage(
    { dataDir, walDir }: MemberPaths,
    isDatabaseDistrusted = false,
  ): Promise<{ salvage: Salvage; state: DirectoryState | undefined }> {
    const { signal, tempDir } = this.#context;
    const { path: scratchDir } = this.#scratch.use(await makeScratch(tempDir));
    const fulls = (clusterId: bigint | undefined) => this.#fulls(clusterId, join(scratchDir, 'fulls'));
    const stored = (clusterId: bigint | undefined) => storedHistory(this.#backups, clusterId, signal);
    const salvage = await salvageDataDir({
      dataDir,
      walDir,
      scratchDir,
      fulls,
      stored,
      isDatabaseDistrusted,
      signal,
    }).catch((thrown: unknown) => {
      const cause = firstFailure(thrown);
      // A disk error is reported with advice about the temporary folder.
      if (!isEtcdOpsError(cause, 'DISK_FAILED') && !(cause instanceof Error && 'syscall' in cause)) throw cause;
      throw new EtcdOpsError('DISK_FAILED', { ...DIRECTORY_TEXTS.noScratch(dataDir, dirname(scratchDir)), cause });
    });
    if (salvage.state === undefined) return { salvage, state: undefined };
    const { path: database, info, end } = salvage.state;
    const state = { dataDir, walDir, clusterId: salvage.clusterId, database, info, revision: info.revision, end };
    return { salvage, state: { ...state, salvage } };
  }

  /**
   * Returns why the state of a data directory cannot be trusted, or undefined if it can. A state is not trusted if it differs from the
   * backups, or if it has a CORRUPT alarm and the backups cannot confirm its data.
   */
  async doubtAbout(state: DirectoryState): Promise<LocalizedText | undefined> {
    const { value, reason } = await this.#compare(state);
    const isAlarmed = usesOwnDatabase(state) && state.info.alarms.some(({ alarm }) => alarm === 'CORRUPT');
    // `value` says whether the state has the same data as the backups: yes, no or unknown.
    return value === 'no' ? reason : isAlarmed && value !== 'yes' ? DIRECTORY_TEXTS.corruptAlarm : undefined;
  }

  /** Returns whether a state was verified to have the same rows as the backups, up to the newest backed-up revision. */
  async isConfirmed(state: DirectoryState): Promise<boolean> {
    return (await this.#compare(state)).value === 'yes';
  }

  /** Tries to rebuild a state from the raft log and the backups if its database cannot be trusted. Otherwise returns it unchanged. */
  async withoutDoubtfulDatabase(state: DirectoryState): Promise<DirectoryState> {
    if (!usesOwnDatabase(state) || (await this.doubtAbout(state)) === undefined) return state;
    const isDatabaseDistrusted = true;
    const { state: rebuilt } = await this.salvage(state, isDatabaseDistrusted);
    return rebuilt !== undefined && (await this.doubtAbout(rebuilt)) === undefined ? rebuilt : state;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#scratch.disposeAsync();
  }

  async #compare(state: DirectoryState): Promise<Comparison> {
    const known = this.#comparisons.get(state);
    if (known !== undefined) return known;
    using file = BoltFile.open(state.database);
    const hashAt = (revision: number) => hashKV(file, { revision, signal: this.#context.signal });
    const comparison = await compareWithBackups(this.#backups, hashAt, this.#context);
    this.#comparisons.set(state, comparison);
    return comparison;
  }

  /** Yields the newest full snapshots that a WAL can be replayed onto. They need their original raft index, which `compact` loses. */
  async *#fulls(clusterId: bigint | undefined, scratchDir: string): AsyncGenerator<{ key: string; path: string }> {
    const backups = this.#backups;
    const { signal, tempDir } = this.#context;
    if (backups === undefined || backups.kind === 'file') return;
    // Another tool's backups are first converted to a temporary repository.
    await using adopted =
      backups.kind === 'foreign'
        ? await adoptRepository(backups.store, backups.repository, { scope: { kind: 'latest' }, tempDir, signal })
        : undefined;
    const { store, inventory, identities } =
      backups.kind === 'foreign' ? { ...adopted!, identities: undefined } : backups;
    const fulls = inventory.timelines
      .flatMap((timeline) => timeline.fulls)
      .filter((full) => full.manifest.cause !== 'compact' && isOfCluster(full, clusterId));
    await mkdir(scratchDir);
    for (const full of fulls.slice(-FULLS_MAX).toReversed()) {
      await using file = await fileOfFull(store, full, { scratchDir, identities, signal }).catch(unlessDamage);
      if (file !== undefined) yield { key: adopted?.foreignKeyOf(full.key) ?? full.key, path: file.path };
    }
  }
}

/** Returns whether a data directory is newer than the backups. It compares the revisions, and the auth state if the revisions are equal. */
export function isNewerThanBackups(state: DirectoryState, end: BackupsEnd | undefined): boolean {
  return (
    end === undefined || state.revision > end.revision || (state.revision === end.revision && hasNewerUsers(state, end))
  );
}

/**
 * Returns whether a data directory has newer users and roles than the backups. This compares etcd's auth revision, which starts at 1 and
 * increases with every auth change except `auth enable`.
 */
export function hasNewerUsers({ info }: Pick<DirectoryState, 'info'>, { users }: BackupsEnd): boolean {
  const authRevisionsAhead = Number(info.authRevision) - Math.max(users.authRevision ?? 1, 1);
  return authRevisionsAhead > 0 || (authRevisionsAhead === 0 && info.authEnabled && users.authEnabled !== true);
}

function withoutTimelinesAfter(last: number, inventory: Inventory): Inventory {
  return { ...inventory, timelines: inventory.timelines.filter(({ timeline }) => timeline <= last) };
}

/** Returns whether a state is built on the directory's own database. That is so for an intact directory, which has no `salvage`. */
function usesOwnDatabase({ salvage }: DirectoryState): boolean {
  const kind = salvage?.state?.source.kind;
  return kind !== 'log' && kind !== 'backup' && kind !== 'deltas';
}

/** Ignores an error about a damaged backup, which has exit code 4, and rethrows any other. */
function unlessDamage(error: unknown): undefined {
  if (!isEtcdOpsError(error) || error.exitCode !== 4) throw error;
  return undefined;
}
