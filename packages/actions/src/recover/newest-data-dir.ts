import { resolve } from 'node:path';
import {
  BoltFile,
  describeError,
  EtcdOpsError,
  firstFailure,
  hashKV,
  inspectDataDir,
  isEtcdOpsError,
  type DataDirState,
} from '@etcd-ops/core';
import type { LocalizedText } from '@etcd-ops/texts';
import { AdvisedError, manual } from '@etcd-ops/health/members';
import { isNewerThanBackups, type BackupsEnd, type DirectoryState, type DirectoryStates } from './directory-states.ts';
import { describeSalvage, DIRECTORY_TEXTS as TEXTS } from './directory-texts.ts';
import { describeChoice } from './restore-directory.ts';

export interface DataDirSearch {
  /** The directories that the user has specified. At least one of them must be usable. */
  named: readonly string[];
  /** The members' usual data directories. Each is used if it exists on this host. */
  usual: readonly string[];
  states: DirectoryStates;
  /** The newest backed-up state. Undefined if there are no backups. */
  newest: (BackupsEnd & { clusterId: bigint | undefined }) | undefined;
}

export interface DataDirChoice {
  /** The state that is newer than the backups; undefined when there is none. */
  found?: DirectoryState;
  notes: LocalizedText[];
}

/**
 * Chooses the stopped member's data directory from which to rebuild a cluster. Directories are ranked as raft ranks candidates for leader:
 * by the term and then the index of the last log entry. The top-ranked directory therefore has every acknowledged write that any of the
 * directories has. A damaged directory is ranked by the state that can be salvaged from it. A directory is skipped if the backups or most
 * other directories contradict it. Nothing is written to the directories.
 * @throws EtcdOpsError DATA_DIR_BROKEN if directories were specified and none is usable; PROOF_FAILED if they differ and it cannot be
 * determined which is correct; DATA_DIR_IN_USE, DATA_DIR_FOREIGN, DISK_FAILED.
 */
export async function newestDataDir(search: DataDirSearch, signal: AbortSignal): Promise<DataDirChoice> {
  const { states, newest } = search;
  const notes: LocalizedText[] = [];
  // The user may also name the `member` folder or the database file.
  const named = new Set(search.named.map((path) => resolve(path).replace(/\/member(?:\/snap\/db)?$/, '')));
  const candidates = (await readCandidates(search, named, notes, signal)).sort(newestFirst);
  // The best directory that was rejected as untrustworthy. The user is told about the revisions that only this directory has.
  let bestRejected: DirectoryState | undefined;
  const notesOfLoss = (used = Infinity): LocalizedText[] =>
    bestRejected !== undefined && bestRejected.revision > used
      ? [TEXTS.onlyThere(bestRejected.dataDir, used, bestRejected.revision)]
      : [];
  // Try the candidates in order. `tried` counts the rejected ones. The entries from that index on may be reordered.
  for (let candidate = candidates[0], tried = 0; candidate !== undefined; candidate = candidates[tried]) {
    // The best candidate is not ahead of the backups, so the backups are used, unless its rank is misleading.
    if (!isNewerThanBackups(candidate, newest)) {
      if (await hasRestartedEmpty(candidate, candidates.slice(tried + 1), search)) {
        // Move it to the end of the list.
        candidates.push(...candidates.splice(tried, 1));
        continue;
      }
      return { notes: [...notes, ...notesOfLoss(newest?.revision), ...describeChoice(candidate, newest)] };
    }
    const rebuilt = await states.withoutDoubtfulDatabase(candidate);
    const doubt = await states.doubtAbout(candidate);
    if (rebuilt !== candidate) {
      notes.push(TEXTS.notUsed(candidate.database, doubt!), ...describeSalvage(rebuilt.dataDir, rebuilt.salvage!));
      // Replace the candidate by its rebuilt state, which may rank lower.
      candidates.push(...[rebuilt, ...candidates.splice(tried).slice(1)].sort(newestFirst));
      continue;
    }
    if (doubt !== undefined) bestRejected ??= candidate;
    else if (await isBackedByMost(candidate, candidates, { states, newest, named, signal })) {
      return {
        found: candidate,
        notes: [...notes, ...notesOfLoss(candidate.revision), ...describeChoice(candidate, newest)],
      };
    }
    notes.push(TEXTS.notUsed(candidate.dataDir, doubt ?? TEXTS.outvoted));
    tried++;
  }
  if (named.size > 0) throw noneUsable(notes, newest);
  return { notes: [...notes, ...notesOfLoss(newest!.revision), TEXTS.noDirectory(newest!.revision)] };
}

/**
 * Orders data directories by raft term, index and revision. A database without a WAL may have no term. Comparing its index is then enough,
 * because all entries in a database are committed.
 */
function newestFirst(left: DirectoryState, right: DirectoryState): number {
  const terms = left.end.term === undefined || right.end.term === undefined ? 0 : right.end.term - left.end.term;
  return terms || right.end.index - left.end.index || right.revision - left.revision;
}

/**
 * Detects whether the data directory that looks newest comes from an etcd that restarted on an empty disk. Such an etcd can have the old
 * cluster id and any raft term. It is detected because its raft log lacks entries that another directory has committed. An entry is known
 * to be committed if it is in the backups or in an intact database.
 */
async function hasRestartedEmpty(
  first: DirectoryState,
  others: readonly DirectoryState[],
  { states, newest }: DataDirSearch,
): Promise<boolean> {
  for (const other of others.filter((one) => isNewerThanBackups(one, newest))) {
    // An intact database has more revisions.
    if (other.salvage === undefined && other.info.revision > first.revision) return true;
    // The first directory lacks backed-up revisions, which the other one has.
    if (first.revision < newest!.revision && (await states.isConfirmed(other))) return true;
  }
  return false;
}

async function readCandidates(
  { usual, states, newest }: DataDirSearch,
  named: ReadonlySet<string>,
  notes: LocalizedText[],
  signal: AbortSignal,
): Promise<DirectoryState[]> {
  // Without a backup, there is no cluster id to check a directory against, so only the directories that the user specified are used.
  const unnamed = newest?.clusterId === undefined ? [] : usual.map((path) => resolve(path));
  const candidates: DirectoryState[] = [];
  let expectedClusterId = newest?.clusterId;
  for (const dataDir of new Set([...named, ...unnamed])) {
    const isNamed = named.has(dataDir);
    const found = await inspectCandidate(dataDir, isNamed, signal);
    if (found === undefined) continue;
    // A text is the reason why the directory cannot be used.
    if ('en' in found) {
      notes.push(TEXTS.notUsed(dataDir, found));
      continue;
    }
    const { salvage, state } =
      found.kind === 'healthy'
        ? { salvage: undefined, state: await states.ofIntact(dataDir, found.facts) }
        : await states.salvage({ dataDir });
    const clusterId = state?.clusterId ?? salvage?.clusterId;
    expectedClusterId ??= clusterId;
    if (clusterId !== undefined && clusterId !== expectedClusterId) {
      if (isNamed) throw foreign(dataDir, clusterId, expectedClusterId!);
      continue;
    }
    if (found.kind === 'broken') {
      notes.push(TEXTS.damaged(dataDir, found.reason), ...describeSalvage(dataDir, salvage!));
    } else if (found.warnings.some(({ id }) => id === 'logEndTorn')) {
      notes.push(TEXTS.tornLog(dataDir, state!.revision));
    }
    // A directory without a cluster id is used only if the user has named it.
    if (state !== undefined && (isNamed || clusterId !== undefined)) candidates.push(state);
    else notes.push(TEXTS.notUsed(dataDir, state === undefined ? TEXTS.nothingProved : TEXTS.unknownCluster));
  }
  return candidates;
}

/** Returns the state of a data directory, or why it cannot be used. Undefined for an empty directory that the user did not specify. */
async function inspectCandidate(
  dataDir: string,
  isNamed: boolean,
  signal: AbortSignal,
): Promise<Extract<DataDirState, { kind: 'healthy' | 'broken' }> | LocalizedText | undefined> {
  let state: DataDirState;
  try {
    state = await inspectDataDir({ dataDir, signal });
  } catch (thrown) {
    const error = firstFailure(thrown);
    if (isEtcdOpsError(error, 'CANCELLED')) throw error;
    // This is usually a permission error, because the directory belongs to the user that runs etcd.
    return TEXTS.unreadable(describeError(error));
  }
  if (state.kind === 'healthy' || state.kind === 'broken') return state;
  if (state.kind !== 'running') return isNamed ? TEXTS.empty : undefined;
  if (!isNamed) return TEXTS.running;
  throw new EtcdOpsError('DATA_DIR_IN_USE', {
    message: `A running etcd is using ${dataDir}`,
    facts: { path: dataDir },
  });
}

/**
 * Returns whether more of the data directories match the candidate directory than differ from it. If there is no majority, the user must
 * decide, by specifying only the directories that are correct.
 * @throws EtcdOpsError PROOF_FAILED if neither a majority nor the backups show which directory is correct.
 */
async function isBackedByMost(
  candidate: DirectoryState,
  all: readonly DirectoryState[],
  {
    states,
    newest,
    named,
    signal,
  }: Pick<DataDirSearch, 'states' | 'newest'> & { named: ReadonlySet<string>; signal: AbortSignal },
): Promise<boolean> {
  const [agreeing, differing]: [DirectoryState[], DirectoryState[]] = [[candidate], []];
  // A database that is older than the backups cannot be compared with the backups directly. But if it differs from a candidate that matches
  // the backups, then the candidate is the correct one.
  const confirmedTo = newest !== undefined && (await states.isConfirmed(candidate)) ? newest.revision : 0;
  for (const other of all.filter((one) => one !== candidate)) {
    const isEqual = await areEqual(candidate, other, signal);
    if (isEqual === true) agreeing.push(other);
    if (isEqual !== false || other.info.revision <= confirmedTo) continue;
    if ((await states.doubtAbout(other)) === undefined) differing.push(other);
  }
  // In a tie, the side with a directory that the user has named wins.
  const isNamed = (side: readonly DirectoryState[]): number => Number(side.some((one) => named.has(one.dataDir)));
  const votesAhead = agreeing.length - differing.length || isNamed(agreeing) - isNamed(differing);
  if (votesAhead === 0) throw undecided(candidate, differing);
  return votesAhead > 0;
}

/** Compares two databases up to the highest revision that both have reached. Undefined if one of them is compacted beyond that. */
async function areEqual(one: DirectoryState, other: DirectoryState, signal: AbortSignal): Promise<boolean | undefined> {
  const revision = Math.min(one.info.revision, other.info.revision);
  const compactRevision = Math.max(one.info.compactRevision, other.info.compactRevision);
  if (revision < compactRevision) return undefined;
  using left = BoltFile.open(one.database);
  using right = BoltFile.open(other.database);
  const range = { revision, compactRevision, signal };
  return (await hashKV(left, range)).hash === (await hashKV(right, range)).hash;
}

function noneUsable(notes: readonly LocalizedText[], newest: BackupsEnd | undefined): EtcdOpsError {
  const next =
    newest === undefined
      ? manual('choose-data', {
          en: 'There is also no backup to restore from. Specify the data directory of another member, or check --bucket and --cluster-name.',
          zh: '也没有备份：请给出其他成员的目录，或检查 --bucket 与 --cluster-name。',
        })
      : manual('choose-data', {
          en: `Specify the data directory of another member, or omit --from-data-dir to use only the backups, which end at revision ${newest.revision}.`,
          zh: `请给出其他成员的目录，或去掉 --from-data-dir 只使用备份（止于 revision ${newest.revision}）。`,
        });
  const message = { en: notes.map(({ en }) => en).join('; '), zh: notes.map(({ zh }) => zh).join('；') };
  return new AdvisedError('DATA_DIR_BROKEN', { message, wayOut: { manual: next } });
}

function undecided({ dataDir }: DirectoryState, differing: readonly DirectoryState[]): EtcdOpsError {
  const others = differing.map((one) => one.dataDir).join(', ');
  const choose = manual('choose-data', {
    en: 'Compare the directories with `etcd-ops get --data-dir`, and pass only the intact one to --from-data-dir.',
    zh: '请用 `etcd-ops get --data-dir` 比较它们，并用 --from-data-dir 只指定完好的那一个。',
  });
  const message = {
    en: `The data in ${dataDir} differs from ${others}, and neither a majority of the directories nor the backups show which directory is damaged`,
    zh: `${dataDir} 与 ${others} 的数据不同，且多数和备份都无法表明哪一个已损坏`,
  };
  return new AdvisedError('PROOF_FAILED', { message, wayOut: { manual: choose } });
}

function foreign(dataDir: string, clusterId: bigint, expected: bigint): EtcdOpsError {
  return new EtcdOpsError('DATA_DIR_FOREIGN', {
    message: {
      en: `${dataDir} belongs to the cluster ${clusterId.toString(16)}, not ${expected.toString(16)}`,
      zh: `${dataDir} 是集群 ${clusterId.toString(16)} 的数据，而不是 ${expected.toString(16)} 的`,
    },
    remedy: {
      en: 'Nothing was changed. Check --from-data-dir, --bucket and --cluster-name.',
      zh: '未改动任何内容。请检查 --from-data-dir、--bucket 与 --cluster-name。',
    },
    facts: { path: dataDir },
  });
}
