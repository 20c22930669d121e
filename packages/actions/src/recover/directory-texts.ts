import { basename } from 'node:path';
import type { Doubts, MissingWrites, Salvage, SalvagedState } from '@etcd-ops/core';
import { formatNumberOf, shellLine, type LocalizedText } from '@etcd-ops/texts';

const KEYS_SHOWN = 5;
const KEY_CHARACTERS_SHOWN = 80;

const entriesText = (count: number): string => `${count} ${count === 1 ? 'entry' : 'entries'}`;

/** What a salvage produced. `name` identifies its starting point: a file, a backup, or the last revision of the deltas. */
interface Salvaged {
  dataDir: string;
  revision: number;
  name: string;
  entries: number;
}

const SOURCES: Readonly<Record<SalvagedState['source']['kind'], (salvaged: Salvaged) => LocalizedText>> = {
  database: ({ dataDir, revision, name, entries }) => ({
    en: `${dataDir} was salvaged up to revision ${revision}, from its database file ${basename(name)} and ${entriesText(entries)} of its write-ahead log (WAL)`,
    zh: `已用数据库文件 ${basename(name)} 和 WAL 中的 ${entries} 个条目，从 ${dataDir} 抢救出截至 revision ${revision} 的数据`,
  }),
  'previous-commit': ({ dataDir, revision, name, entries }) => ({
    en: `${dataDir} was salvaged up to revision ${revision}, from its database file ${basename(name)} and ${entriesText(entries)} of its write-ahead log (WAL). The last commit in the database file was not used`,
    zh: `已用数据库文件 ${basename(name)} 和 WAL 中的 ${entries} 个条目，从 ${dataDir} 抢救出截至 revision ${revision} 的数据。数据库文件的最后一次提交未被使用`,
  }),
  log: ({ dataDir, revision, entries }) => ({
    en: `${dataDir} was salvaged up to revision ${revision}, from the first ${entriesText(entries)} of its write-ahead log (WAL). That log goes back to the creation of the cluster`,
    zh: `已用 WAL 的前 ${entries} 个条目，从 ${dataDir} 抢救出截至 revision ${revision} 的数据。该 WAL 始于集群创建之时`,
  }),
  backup: ({ dataDir, revision, name, entries }) => ({
    en: `${dataDir} was salvaged up to revision ${revision}, from the backup ${name} and ${entriesText(entries)} of the directory's write-ahead log (WAL)`,
    zh: `已用备份 ${name} 和 WAL 中的 ${entries} 个条目，从 ${dataDir} 抢救出截至 revision ${revision} 的数据`,
  }),
  deltas: ({ dataDir, revision, name, entries }) => ({
    en: `${dataDir} was salvaged up to revision ${revision}, from the backups, which end at revision ${name}, and ${entriesText(entries)} of the directory's write-ahead log (WAL). That log overlaps the backups`,
    zh: `已用备份（止于 revision ${name}）和 WAL 中与之衔接的 ${entries} 个条目，从 ${dataDir} 抢救出截至 revision ${revision} 的数据`,
  }),
};

const DOUBTS: Readonly<Record<keyof Doubts, (count: number) => LocalizedText>> = {
  patchRelease: (count) => ({
    en: `the WAL has ${formatNumberOf(count, 'transaction')} that only earlier patch releases of this etcd version accept. These writes may have been acknowledged to clients, so they were applied`,
    zh: `有 ${count} 个事务只被该 etcd 较早的补丁版本接受；它们可能已被确认，因此已应用`,
  }),
  failedRead: (count) => ({
    en: `the WAL does not show whether etcd applied ${formatNumberOf(count, 'transaction')} with a failing read. Before etcd 3.7, a failing read causes a rejection only on the member that serves the client. This recovery did not apply the writes, so check the newest keys`,
    zh: `无法从 WAL 得知 etcd 如何处理了 ${count} 个读取失败的事务：3.7 之前，只有客户端所连接的成员会拒绝它们。这些事务未被应用，请检查最新的 key`,
  }),
  duringAlarm: (count) => ({
    en: `the WAL does not show whether etcd applied ${formatNumberOf(count, 'request')} during an alarm. Before etcd 3.6, the outcome depends on the patch release and on whether etcd was restarted. Check the newest keys`,
    zh: `无法从 WAL 得知 etcd 如何处理了告警期间的 ${count} 个请求：3.6 之前，这取决于它是否重启过及其补丁版本。请检查最新的 key`,
  }),
  reversedRange: (count) => ({
    en: `the WAL does not show whether etcd permitted ${formatNumberOf(count, 'transaction')} with a range whose end key sorts before its start key. The writes were applied, so check the newest keys`,
    zh: `无法从 WAL 得知 etcd 是否允许了 ${count} 个范围终点在起点之前的事务。相应写入已应用，请检查最新的 key`,
  }),
  repeatedGrant: (count) => ({
    en: `the WAL has ${formatNumberOf(count, 'grant')} to a role with several permissions on one key, and does not show whether etcd replaced a permission or added another. Check the roles and the newest keys`,
    zh: `有 ${count} 次授权的角色在同一个 key 上有多条权限，无法从 WAL 得知 etcd 是替换了其中一条还是新增了一条。请检查角色和最新的 key`,
  }),
  unknownLease: (count) => ({
    en: `the WAL uses ${formatNumberOf(count, 'lease')} whose grant is not recorded. The writes were applied, with a TTL of 60 seconds`,
    zh: `WAL 用到了 ${count} 个没有授予记录的 lease。相应写入已应用，TTL 为 60 秒`,
  }),
  unknownUsers: (count) => ({
    en: `users or roles changed in a lost part of the WAL, so the permissions from before that change were used to check ${formatNumberOf(count, 'request')}. Check the users and the newest keys`,
    zh: `用户或角色在 WAL 已丢失的部分中有过更改，因此 ${count} 个请求按较旧的权限判定。请检查用户和最新的 key`,
  }),
};

const MAY_BE_STORED = {
  en: 'the backups may already contain some of the WAL entries that were not applied, because it is unknown which WAL entry is the last one in the backups',
  zh: '无法确定备份止于 WAL 中的哪个位置，因此其中一些条目可能已在备份中',
};

/** The messages of `recover quorum` and `ensure` about the data directories of stopped members. */
export const DIRECTORY_TEXTS = {
  corruptAlarm: { en: "the member's database has a CORRUPT alarm", zh: '该成员的数据库存在 CORRUPT 告警' },
  running: { en: 'a running etcd is using the directory', zh: '有 etcd 正在使用该目录' },
  empty: { en: 'the directory contains no etcd data', zh: '该目录中没有 etcd 的数据' },
  outvoted: {
    en: "the directory's data differs from that of the other data directories",
    zh: '该目录的数据与其他数据目录不同',
  },
  nothingProved: {
    en: 'no consistent state can be recovered from the directory',
    zh: '无法从该目录恢复出任何一致的状态',
  },
  unknownCluster: {
    en: "the directory's WAL is lost, so it is unknown which cluster the data belongs to. If the data belongs to this cluster, specify the directory with --from-data-dir",
    zh: '其 WAL 已丢失，无法得知它属于哪个集群；若它属于本集群，请用 --from-data-dir 指定',
  },
  noSource: {
    en: 'instead of the backups, you can use the data directory of a stopped member, even if it is damaged: --from-data-dir <a copy on this host>',
    zh: '已停止成员的数据目录（即使已损坏）可以代替备份：--from-data-dir <本机上的副本>',
  },
  unreadable: (why: string) => ({ en: `the directory cannot be read (${why})`, zh: `无法读取该目录（${why}）` }),
  damaged: (dataDir: string, reason: string) => ({
    en: `${dataDir} is damaged: ${reason}`,
    zh: `${dataDir} 已损坏（${reason}）`,
  }),
  tornLog: (dataDir: string, revision: number) => ({
    en: `the WAL of ${dataDir} ends with a partly written record. If the disk lost more than that record, writes after revision ${revision} are missing`,
    zh: `${dataDir} 的 WAL 以一条未写完的记录结尾。若其磁盘丢失的不止这条记录，revision ${revision} 之后的写入即已缺失`,
  }),
  notUsed: (dataDir: string, why: LocalizedText) => ({
    en: `${dataDir} is not used: ${why.en}`,
    zh: `未使用 ${dataDir}：${why.zh}`,
  }),
  onlyThere: (dataDir: string, used: number, revision: number) => {
    const command = `\`${shellLine(['etcd-ops', 'get', '--prefix', '', '--data-dir', dataDir])}\``;
    return {
      en: `the revisions ${used + 1} to ${revision} exist only in ${dataDir}, and will not be in the new cluster; ${command} reads the keys in that directory`,
      zh: `revision ${used + 1} 至 ${revision} 只存在于 ${dataDir}，新集群中不会有它们；可用 ${command} 读取其中的 key`,
    };
  },
  withoutBackups: (dataDir: string, revision: number) => ({
    en: `the data directory ${dataDir} is used: it has revision ${revision}, and there is no backup`,
    zh: `将使用数据目录 ${dataDir}：其 revision 为 ${revision}，且没有备份`,
  }),
  newerKeys: (dataDir: string, revision: number, ofBackups: number) => ({
    en: `the data directory ${dataDir} is used: it has revision ${revision}, and the backups end at ${ofBackups}`,
    zh: `将使用数据目录 ${dataDir}：其 revision 为 ${revision}，而备份止于 ${ofBackups}`,
  }),
  newerUsers: (dataDir: string, revision: number) => ({
    en: `the data directory ${dataDir} is used: it has the same revision as the backups, ${revision}, and the newest users and roles`,
    zh: `将使用数据目录 ${dataDir}：其 revision 与备份同为 ${revision}，且用户和角色是最新的`,
  }),
  backupsAreNewest: (dataDir: string, revision: number, ofBackups: number) => ({
    en: `the backups are used: they end at revision ${ofBackups}, and ${dataDir} has revision ${revision}`,
    zh: `将使用备份：备份止于 revision ${ofBackups}，而 ${dataDir} 的 revision 为 ${revision}`,
  }),
  usersLeftBehind: (dataDir: string) => ({
    en: `${dataDir} has newer users and roles than the backups, but those are not restored. Check the users, the roles, and whether authentication is enabled`,
    zh: `${dataDir} 中的用户和角色比备份新，但不会被恢复：请检查它们，以及认证是否已启用`,
  }),
  noDirectory: (revision: number) => ({
    en: `the backups end at revision ${revision}. The data directory of a stopped member may contain later writes, even if it is damaged. Those writes are lost unless you specify the directory: --from-data-dir <a copy on this host>`,
    zh: `备份止于 revision ${revision}。已停止成员的数据目录（即使已损坏）中可能有更新的写入；若不指定，这些写入将丢失：--from-data-dir <本机上的副本>`,
  }),
  noScratch: (dataDir: string, tempDir: string) => ({
    message: {
      en: `The state of ${dataDir} could not be rebuilt in ${tempDir}`,
      zh: `无法在 ${tempDir} 中重建 ${dataDir} 的状态`,
    },
    remedy: {
      en: 'Nothing was changed. The rebuild needs disk space for two copies of the database. Choose another directory with --temp-dir.',
      zh: '未改动任何内容。重建需要能容纳两份数据库的磁盘空间。请用 --temp-dir 指定其他目录。',
    },
  }),
} satisfies Record<string, LocalizedText | ((...facts: never[]) => LocalizedText | Record<string, LocalizedText>)>;

/** Describes the state that was salvaged from a damaged directory: its revision, the sources it was built from, and what is missing. */
export function describeSalvage(
  dataDir: string,
  { state, missing, mayBeStored, disagreement }: Salvage,
): LocalizedText[] {
  // The WAL entries after `appliedIndex` exist, but could not be applied.
  const gap = missing.lastIndex > missing.appliedIndex ? [describeGap(missing)] : [];
  if (gap.length > 0 && mayBeStored === true) gap.push(MAY_BE_STORED);
  if (state === undefined) return gap;
  const { info, source, appliedEntries, doubts } = state;
  const sourceNote = SOURCES[source.kind]({
    dataDir,
    revision: info.revision,
    name: source.name,
    entries: appliedEntries,
  });
  const endReached = {
    en: `the WAL was applied up to its last entry, ${missing.lastIndex}, and no file indicates a later entry`,
    zh: `WAL 已应用到最后一个条目 ${missing.lastIndex}，没有文件显示还有更晚的条目`,
  };
  const endUnknown = {
    en: `the end of the WAL is damaged or lost, so writes after revision ${info.revision} may be missing`,
    zh: `WAL 的末尾已损坏或丢失，revision ${info.revision} 之后的写入可能缺失`,
  };
  const doubtNotes = (Object.entries(doubts) as [keyof Doubts, number][]).map(([reason, count]) =>
    DOUBTS[reason](count),
  );
  // A known end needs no note if `gap` already says which entries are missing.
  const end = missing.isEndKnown ? (gap.length === 0 ? [endReached] : []) : [endUnknown];
  return [
    sourceNote,
    ...gap,
    ...end,
    ...(disagreement ? [describeDisagreement(dataDir, disagreement)] : []),
    ...doubtNotes,
  ];
}

function describeDisagreement(
  dataDir: string,
  { about, revision, trusted }: NonNullable<Salvage['disagreement']>,
): LocalizedText {
  const finding = {
    keys: {
      en: `the database and the WAL of ${dataDir} disagree about the keys from revision ${revision} on`,
      zh: `${dataDir} 的数据库与 WAL 中的 key 自 revision ${revision} 起不一致`,
    },
    leases: {
      en: `the database and the WAL of ${dataDir} disagree about the leases`,
      zh: `${dataDir} 的数据库与 WAL 中的 lease 不一致`,
    },
    users: {
      en: `the database and the WAL of ${dataDir} disagree about the users and roles`,
      zh: `${dataDir} 的数据库与 WAL 中的用户和角色不一致`,
    },
  }[about];
  const choice = {
    database: { en: 'The database is used, because etcd itself wrote it', zh: '数据库由 etcd 自己写入，因此以它为准' },
    log: {
      en: 'The WAL is used, because the database is damaged or incomplete where the two disagree',
      zh: '数据库在该处已损坏或不完整，因此以 WAL 为准',
    },
  }[trusted];
  return {
    en: `${finding.en}. ${choice.en}`,
    zh: `${finding.zh}。${choice.zh}`,
  };
}

function describeGap({
  appliedIndex,
  lastIndex,
  unreadableEntries,
  unappliedWrites,
  keys,
}: MissingWrites): LocalizedText {
  const shown = keys.slice(0, KEYS_SHOWN).map((key) => JSON.stringify(key.slice(0, KEY_CHARACTERS_SHOWN)));
  const named = keys.length === 0 ? '' : ` (${[...shown, ...(keys.length > KEYS_SHOWN ? ['...'] : [])].join(', ')})`;
  return {
    en: `the WAL entries ${appliedIndex + 1} to ${lastIndex} were not applied: ${unreadableEntries} cannot be read, and the readable entries after them contain ${formatNumberOf(unappliedWrites, 'write')}${named}`,
    zh: `WAL 的第 ${appliedIndex + 1} 至 ${lastIndex} 个条目未被应用：${unreadableEntries} 个无法读取，其后可读的条目含 ${unappliedWrites} 次写入${named}`,
  };
}
