import { join, resolve } from 'node:path';
import {
  BoltFile,
  describeError,
  EtcdOpsError,
  hashKV,
  inspectDataDir,
  isEtcdOpsError,
  listWalSegments,
  readStoreInfo,
  scanWal,
} from '@etcd-ops/core';
import { shellLine, type LocalizedText } from '@etcd-ops/texts';
import { manual } from '../health/advice.ts';
import { Refusal } from '../health/way-out.ts';
import type { RestoreBackups } from '../restore/restore-request.ts';
import { compareWithBackups, type BackupsContext } from './compare-with-backups.ts';

export interface DataDirSearch {
  /** Directories that the operator has named: one of them must be usable. */
  named: readonly string[];
  /** Where the members keep their data; used if it is there on this host. */
  usual: readonly string[];
  backups: RestoreBackups;
  /** The end of the backups; undefined without any. */
  newest: { revision: number; clusterId: bigint | undefined } | undefined;
}

export interface DataDirChoice {
  /** The directory that holds more than the backups; undefined when none does. */
  found?: { dataDir: string; database: string; revision: number };
  /** At least one directory was compared with the backups. */
  isCompared: boolean;
  notes: LocalizedText[];
}

interface Candidate {
  dataDir: string;
  clusterId: bigint;
  revision: number;
  lastTerm: number;
  lastIndex: number;
}

/**
 * Chooses among the data directories of stopped members as raft chooses a leader: the last log entry with the highest term, then index, wins.
 * That log has every acknowledged write that any of them has; a longer one of an older term has not. Only reads.
 * @throws EtcdOpsError DATA_DIR_BROKEN when directories were named and none is usable; PROOF_FAILED when they differ and nothing decides;
 * DATA_DIR_IN_USE, DATA_DIR_FOREIGN.
 */
export async function newestDataDir(
  { named, usual, backups, newest }: DataDirSearch,
  context: Omit<BackupsContext, 'openBackups'>,
): Promise<DataDirChoice> {
  const notes: LocalizedText[] = [];
  const skip = (dataDir: string, { en, zh }: LocalizedText): void =>
    void notes.push({ en: `${dataDir} is not used: ${en}`, zh: `未使用 ${dataDir}：${zh}` });
  const wanted = new Set(named.map((path) => resolve(path).replace(/\/member(?:\/snap\/db)?$/, '')));
  // Without a backup, nothing tells whose data an unnamed directory holds.
  const unnamed = newest?.clusterId === undefined ? [] : usual.map((path) => resolve(path));
  const candidates: Candidate[] = [];
  for (const dataDir of new Set([...wanted, ...unnamed])) {
    const found = await readCandidate(dataDir, wanted.has(dataDir), context.signal);
    if (found === undefined) continue;
    if ('en' in found) skip(dataDir, found);
    else if (found.clusterId === (newest?.clusterId ?? candidates[0]?.clusterId ?? found.clusterId)) {
      candidates.push(found);
    } else if (wanted.has(dataDir)) throw foreign(found, newest?.clusterId ?? candidates[0]!.clusterId);
  }
  candidates.sort(
    (left, right) =>
      right.lastTerm - left.lastTerm || right.lastIndex - left.lastIndex || right.revision - left.revision,
  );
  const doubts = new Map<Candidate, LocalizedText | undefined>();
  const doubtAbout = async (one: Candidate): Promise<LocalizedText | undefined> => {
    if (!doubts.has(one)) doubts.set(one, await doubtOf(one, backups, context));
    return doubts.get(one);
  };
  let doubted: Candidate | undefined;
  const notesWith = (used = Infinity): LocalizedText[] =>
    doubted !== undefined && doubted.revision > used ? [...notes, onlyThere(doubted, used)] : notes;
  for (const candidate of candidates) {
    const { dataDir, revision } = candidate;
    if (newest !== undefined && revision <= newest.revision) {
      return { isCompared: true, notes: notesWith(newest.revision) };
    }
    const doubt = await doubtAbout(candidate);
    if (doubt !== undefined) {
      skip(dataDir, doubt);
      doubted ??= candidate;
      continue;
    }
    const [agreeing, differing]: [Candidate[], Candidate[]] = [[candidate], []];
    for (const other of candidates.filter((one) => one !== candidate)) {
      const isEqual = await areEqual(candidate, other, context.signal);
      if (isEqual === true) agreeing.push(other);
      else if (isEqual === false && (await doubtAbout(other)) === undefined) differing.push(other);
    }
    // Where no majority decides, the operator does, by naming only one side.
    const isNamed = (side: readonly Candidate[]): number => Number(side.some((one) => wanted.has(one.dataDir)));
    const lead = agreeing.length - differing.length || isNamed(agreeing) - isNamed(differing);
    const found = { dataDir, database: databaseOf(candidate), revision };
    if (lead > 0) return { found, isCompared: true, notes: notesWith(revision) };
    if (lead === 0) throw undecided(candidate, differing);
    skip(dataDir, { en: 'it holds other data than the other directories', zh: '其数据与其他目录不同' });
  }
  if (wanted.size === 0) return { isCompared: false, notes: notesWith(newest?.revision) };
  const omit = manual(
    'choose-data',
    'Name the directory that holds `member`, or omit --from-data-dir to use the backups alone.',
    '请给出包含 `member` 的目录，或去掉 --from-data-dir 只使用备份。',
  );
  const message = { en: notes.map(({ en }) => en).join('; '), zh: notes.map(({ zh }) => zh).join('；') };
  throw new Refusal('DATA_DIR_BROKEN', { message, wayOut: { manual: omit } });
}

function onlyThere({ dataDir, revision }: Candidate, used: number): LocalizedText {
  const command = `\`${shellLine(['etcd-ops', 'get', '--prefix', '', '--data-dir', dataDir])}\``;
  return {
    en: `${dataDir} has the revisions ${used + 1} to ${revision}, which are only there and will not be in the new cluster; ${command} reads its keys`,
    zh: `revision ${used + 1} 至 ${revision} 只存在于 ${dataDir}，新集群中不会有它们；可用 ${command} 读取其中的 key`,
  };
}

function databaseOf({ dataDir }: Candidate): string {
  return join(dataDir, 'member', 'snap', 'db');
}

/** Returns why the backups speak against a directory, or fail to clear one with the alarm CORRUPT. */
async function doubtOf(
  candidate: Candidate,
  backups: RestoreBackups,
  context: Omit<BackupsContext, 'openBackups'>,
): Promise<LocalizedText | undefined> {
  using file = BoltFile.open(databaseOf(candidate));
  const hashAt = (revision: number) => hashKV(file, { revision, signal: context.signal });
  const { value, reason } = await compareWithBackups(backups, hashAt, context);
  if (value === 'no') return reason;
  const isAlarmed = readStoreInfo(file).alarms.some(({ alarm }) => alarm === 'CORRUPT');
  return isAlarmed && value !== 'yes' ? { en: 'it has the alarm CORRUPT', zh: '它存在 CORRUPT 告警' } : undefined;
}

/** Compares two databases up to the end of the older one; undefined when the other has compacted beyond it. */
async function areEqual(one: Candidate, other: Candidate, signal: AbortSignal): Promise<boolean | undefined> {
  using left = BoltFile.open(databaseOf(one));
  using right = BoltFile.open(databaseOf(other));
  const infos = [readStoreInfo(left), readStoreInfo(right)];
  const revision = Math.min(...infos.map((info) => info.revision));
  const compactRevision = Math.max(...infos.map((info) => info.compactRevision));
  if (revision < compactRevision) return undefined;
  const range = { revision, compactRevision, signal };
  return (await hashKV(left, range)).hash === (await hashKV(right, range)).hash;
}

function undecided({ dataDir }: Candidate, differing: readonly Candidate[]): EtcdOpsError {
  const others = differing.map((one) => one.dataDir).join(', ');
  const choose = manual(
    'choose-data',
    'Compare them with `etcd-ops get --data-dir`, and name only the sound one with --from-data-dir.',
    '请用 `etcd-ops get --data-dir` 比较它们，并用 --from-data-dir 只指定完好的那一个。',
  );
  const message = {
    en: `${dataDir} holds other data than ${others}, and neither a majority nor the backups show which is damaged`,
    zh: `${dataDir} 与 ${others} 的数据不同，且多数和备份都无法表明哪一个已损坏`,
  };
  return new Refusal('PROOF_FAILED', { message, wayOut: { manual: choose } });
}

/** Returns why it cannot be used; undefined for an unnamed directory without data. */
async function readCandidate(
  dataDir: string,
  isNamed: boolean,
  signal: AbortSignal,
): Promise<Candidate | LocalizedText | undefined> {
  try {
    const state = await inspectDataDir({ dataDir, signal });
    if (state.kind === 'healthy') {
      const { clusterId, revision, startRevision = revision } = state.facts;
      const wal = await scanWal(listWalSegments(join(dataDir, 'member', 'wal')), signal);
      // A snapshot from the leader may be the end of the log.
      const lastTerm = Math.max(wal.lastTerm, ...wal.snapshots.map(({ term }) => term));
      const lastIndex = Math.max(wal.lastIndex ?? 0, ...wal.snapshots.map(({ index }) => index));
      return { dataDir, clusterId, revision: startRevision, lastTerm, lastIndex };
    }
    if (state.kind === 'running') {
      if (isNamed) {
        throw new EtcdOpsError('DATA_DIR_IN_USE', { message: `An etcd runs on ${dataDir}`, facts: { path: dataDir } });
      }
      return { en: 'an etcd runs on it', zh: '有 etcd 正在使用它' };
    }
    if (state.kind === 'broken') return { en: state.reason, zh: `它已损坏（${state.reason}）` };
    return isNamed ? { en: 'it holds no data of etcd', zh: '其中没有 etcd 的数据' } : undefined;
  } catch (error) {
    if (isEtcdOpsError(error, 'CANCELLED') || isEtcdOpsError(error, 'DATA_DIR_IN_USE')) throw error;
    // It usually belongs to the user of etcd.
    const why = describeError(error);
    return { en: `it cannot be read (${why})`, zh: `无法读取（${why}）` };
  }
}

function foreign({ dataDir, clusterId }: Candidate, expected: bigint): EtcdOpsError {
  return new EtcdOpsError('DATA_DIR_FOREIGN', {
    message: {
      en: `${dataDir} is the data of cluster ${clusterId.toString(16)}, not of ${expected.toString(16)}`,
      zh: `${dataDir} 是集群 ${clusterId.toString(16)} 的数据，而不是 ${expected.toString(16)} 的`,
    },
    remedy: {
      en: 'Check --from-data-dir, --bucket and --cluster-name; nothing was touched.',
      zh: '请检查 --from-data-dir、--bucket 与 --cluster-name；未改动任何内容。',
    },
    facts: { path: dataDir },
  });
}
