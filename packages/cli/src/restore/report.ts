import {
  type AppliedRestore,
  type BackupOrigin,
  describeOrigin,
  describeRestore,
  describeRestorePlan,
  FILE_CLUSTER,
  type ForecastRestore,
  type MemberPlan,
  type PlannedRestore,
} from '@etcd-ops/actions/restore';
import type { StartFiles } from '@etcd-ops/actions/start-files';
import type { BackupFreshness } from '@etcd-ops/bus';
import {
  type DatabaseOutcome,
  type RestoreAroundReport,
  type RestoredUsers,
  type SafeBump,
  usersOf,
  writtenLeases,
  type WrittenSnapshot,
} from '@etcd-ops/core';
import type { BeforeDelete } from '@etcd-ops/undo/deletions';
import {
  describeFreshness,
  formatBytes,
  formatCount,
  formatDuration,
  formatNumberOf,
  formatReached,
  formatTime,
  type LocalizedText,
  ownText,
  revisionOfTimeline,
  terminalLanguage,
} from '@etcd-ops/texts';
import { emitFacts, emitJson, emitText, type FactRow } from '../output/emit.ts';
import { noteRows } from '../output/own-warnings.ts';
import { describeBeforeDelete } from './before-delete.ts';

type Output = 'table' | 'json';

/** The commands that restore the remaining members on their hosts. */
interface OtherMembers {
  otherMembers?: readonly { name: string; command: string }[] | undefined;
}

const otherMembersField = ({ otherMembers = [] }: OtherMembers) => otherMembers.length > 0 && { otherMembers };

/** Prints the commands below the table, so that they are not wrapped. */
function emitOtherMembers({ otherMembers = [] }: OtherMembers): void {
  if (otherMembers.length === 0) return;
  const heading = {
    en: "Restore each of the other members on its own host, with that member's command:",
    zh: '请在其他各成员的主机上，用对应的命令恢复该成员：',
  };
  emitText(['', ownText(heading), ...otherMembers.map(({ command }) => `  ${command}`)].join('\n'));
}

const DATABASE = { en: 'database', zh: '数据库' };
const REVISION = 'revision';
const FOR_ETCD = { en: 'for etcd', zh: '适用 etcd' };

export function emitPlan(
  planned: ForecastRestore & OtherMembers,
  { members }: MemberPlan,
  { output, verbose }: { output: Output; verbose?: boolean | undefined },
): void {
  if (output === 'json') return emitJson({ ...describeRestorePlan(planned, members), ...otherMembersField(planned) });
  const { plan } = planned;
  const cutNote = plan.cutFull
    ? ownText({ en: ' (without its changes after the restored revision)', zh: '（不含该 revision 之后的变更）' })
    : '';
  const size = formatBytes(plan.expectedDbBytes);
  emitFacts({ en: 'plan', zh: '计划' }, [
    ...stateRows(plan),
    ...freshnessRows(planned),
    ...originRows(planned.origin),
    ...changeRows(planned, { verbose }),
    [{ en: 'full snapshot', zh: '全量备份' }, `${plan.full.key}${cutNote}`],
    [{ en: 'deltas', zh: '增量备份' }, formatCount(plan.deltas.length)],
    [{ en: 'to download', zh: '需读取' }, formatBytes(plan.bytesToFetch)],
    [DATABASE, { en: `about ${size}`, zh: `约 ${size}` }],
    ...quotaAndHistoryRows(planned),
    usersRow(usersOf(plan.full.manifest)),
    ...unpackedRows(planned.database?.unpackedBytes),
    ...members.map(({ member, dataDir }) => dataDirectoryRow(member, dataDir)),
    ...noteRows(plan.warnings),
  ]);
  emitOtherMembers(planned);
}

export function emitReport(
  report: AppliedRestore,
  planned: PlannedRestore & OtherMembers,
  {
    startFiles,
    movedTo,
    output,
    verbose = false,
  }: { startFiles: readonly StartFiles[]; movedTo?: readonly string[]; output: Output; verbose?: boolean | undefined },
): void {
  if (output === 'json') {
    return emitJson({
      ...describeRestore(report, planned),
      ...otherMembersField(planned),
      movedTo,
      ...(startFiles.length === 0 ? {} : { startFiles }),
    });
  }
  const tookMs = Object.values(report.phaseMs).reduce((sum, ms) => sum + ms, 0);
  const { kept, fromDeltas, unknown, dropped } = writtenLeases(report.leases, planned.changes.leases);
  // `dropped` is set only if the restore was told to drop all leases.
  const leases =
    dropped === undefined
      ? {
          en: `${kept} kept, ${fromDeltas} from deltas, ${unknown.length} of unknown TTL`,
          zh: `保留 ${kept} 个，来自增量备份 ${fromDeltas} 个，TTL 未知 ${unknown.length} 个`,
        }
      : { en: `${dropped} dropped`, zh: `已丢弃 ${dropped} 个` };
  const details: FactRow[] = [
    [{ en: 'from', zh: '来源' }, sourceOf(report)],
    [{ en: 'changes', zh: '变更数' }, formatCount(report.rowsAppended)],
    [{ en: 'leases', zh: '租约' }, leases],
    [{ en: 'cluster id', zh: '集群 ID' }, report.clusterId.toString(16)],
    [{ en: 'took', zh: '用时' }, formatDuration(tookMs)],
  ];
  emitFacts({ en: 'restored', zh: '恢复结果' }, [
    ...stateRows(report),
    ...freshnessRows(planned),
    ...originRows(planned.origin),
    ...changeRows({ ...report, beforeDelete: planned.beforeDelete }, { verbose }),
    usersRow(report.users),
    [DATABASE, formatBytes(report.databaseBytes)],
    ...quotaAndHistoryRows(report),
    [FOR_ETCD, report.target],
    ...(verbose ? details : []),
    ...memberRows(report.members, startFiles),
    ...(movedTo ?? []).map((path) => [{ en: 'old data', zh: '旧数据' }, path]),
    ...noteRows(report.warnings),
  ]);
  emitOtherMembers(planned);
}

/** Reports `restore --to-file`. */
export function emitFile(
  { file, report }: { file: WrittenSnapshot; report: AppliedRestore },
  planned: PlannedRestore,
  output: Output,
): void {
  if (output === 'json') {
    // The members and the cluster id are left out, because they are only assigned when the snapshot file is restored.
    const { members: _, clusterId: __, ...rest } = describeRestore(report, planned);
    return emitJson({ ...rest, file });
  }
  emitFacts({ en: 'written', zh: '写入结果' }, [
    ...stateRows(report),
    ...freshnessRows(planned),
    ...changeRows({ ...report, beforeDelete: planned.beforeDelete }),
    [{ en: 'file', zh: '文件' }, file.path],
    [{ en: 'size', zh: '大小' }, formatBytes(file.bytes)],
    ...quotaAndHistoryRows(report),
    usersRow(report.users),
    ['sha-256', file.sha256],
    [FOR_ETCD, report.target],
    ...noteRows(report.warnings),
  ]);
}

/** Reports a restore that an earlier run completed just before it was interrupted. `finished` is the JSON result that it saved. */
export function emitFinished(
  finished: Readonly<Record<string, unknown>>,
  startFiles: readonly StartFiles[],
  output: Output,
): void {
  if (output === 'json') return emitJson({ ...finished, ...(startFiles.length === 0 ? {} : { startFiles }) });
  const { revision, members } = finished as Pick<RestoreAroundReport, 'revision' | 'members'>;
  emitFacts({ en: 'restored before', zh: '此前已恢复' }, [
    [REVISION, formatCount(revision)],
    ...freshnessRows(finished),
    ...memberRows(members, startFiles),
  ]);
}

function stateRows({
  revision,
  timeline,
  latestObservedMs,
}: {
  revision: number;
  timeline: number;
  latestObservedMs?: number;
}): FactRow[] {
  return [
    [REVISION, revisionOfTimeline(revision, timeline)],
    [{ en: 'as of', zh: '对应时间' }, describeObserved(latestObservedMs)],
  ];
}

function usersRow({ asOf, authEnabled }: RestoredUsers): FactRow {
  const time =
    asOf === undefined
      ? { en: 'as in the snapshot', zh: '与快照中的相同' }
      : { en: `as of ${formatTime(asOf)}`, zh: `截至 ${formatTime(asOf)}` };
  const authState = authEnabled
    ? {
        en: '; authentication is on (if a password has changed since, see --keep-password)',
        zh: '；已启用认证（可用 --keep-password 设置较新的密码）',
      }
    : { en: '; authentication is off', zh: '；未启用认证' };
  return [
    { en: 'users', zh: '用户' },
    // If the backup does not say whether authentication is on, only the time is shown.
    authEnabled === undefined ? time : { en: time.en + authState.en, zh: time.zh + authState.zh },
  ];
}

const QUOTA_SOURCES: Record<DatabaseOutcome['quotaSource'], LocalizedText> = {
  given: { en: 'as specified', zh: '由参数指定' },
  recorded: { en: 'as in the original cluster', zh: '与原集群相同' },
  default: { en: "etcd's default; no quota is recorded in the backups", zh: 'etcd 的默认值；备份中没有记录' },
};

/** Texts that explain what determined the amount of revision history in the restored database. */
const KEPT_BY: Record<DatabaseOutcome['keptBy'], LocalizedText> = {
  all: { en: 'all history in the chosen full snapshot and its deltas', zh: '所选全量备份及其增量中的全部历史' },
  cluster: { en: 'as in the original cluster', zh: '与集群当时一致' },
  size: { en: 'limited to the size of the original database', zh: '以集群数据库文件的大小为限' },
  quota: { en: 'limited by the quota', zh: '以配额为限' },
  request: { en: 'as requested', zh: '按要求保留' },
};

function quotaAndHistoryRows({
  database,
  bumped,
}: Pick<ForecastRestore, 'database' | 'bumped'> | AppliedRestore): string[][] {
  if (database === undefined) return [];
  const { quotaBytes, quotaSource, compactRevision, keptBy } = database;
  // A database that was never compacted has its history from revision 1.
  const [source, kept, from] = [QUOTA_SOURCES[quotaSource], KEPT_BY[keptBy], formatCount(Math.max(compactRevision, 1))];
  const size = quotaBytes === undefined ? { en: 'none', zh: '无' } : formatBytes(quotaBytes);
  const rows: FactRow[] = [
    [
      { en: 'quota', zh: '配额' },
      { en: `${ownText(size)} (${source.en})`, zh: `${ownText(size)}（${source.zh}）` },
    ],
    [
      { en: 'history', zh: '历史' },
      { en: `from revision ${from} (${kept.en})`, zh: `自 revision ${from} 起（${kept.zh}）` },
    ],
  ];
  // After a bump, etcd compacts all history when it starts.
  return rows.slice(0, bumped === undefined ? 2 : 1).map((row) => row.map(ownText));
}

function unpackedRows(bytes: number | undefined): FactRow[] {
  if (bytes === undefined) return [];
  const size = formatBytes(bytes);
  return [
    [
      { en: 'disk space', zh: '磁盘空间' },
      {
        en: `an extra ${size} is needed during the restore, to unpack the whole full snapshot`,
        zh: `恢复期间另需 ${size}，用于解包整个全量备份`,
      },
    ],
  ];
}

function memberRows(
  members: readonly { name: string; dataDir: string }[],
  startFiles: readonly StartFiles[],
): FactRow[] {
  return [
    ...members.map(({ name, dataDir }) => dataDirectoryRow(name, dataDir)),
    ...startFiles.map(({ name, directory }) => [{ en: 'start files', zh: '启动文件' }, withMember(directory, name)]),
  ];
}

export function dataDirectoryRow(member: string, dataDir: string): FactRow {
  return [{ en: 'data directory', zh: '数据目录' }, withMember(dataDir, member)];
}

/** Adds the name of the member to a path, unless it is `default`, which etcd uses for an unnamed member. */
function withMember(path: string, member: string): LocalizedText | string {
  return member === 'default' ? path : { en: `${path} (member ${member})`, zh: `${path} （成员 ${member}）` };
}

/** Describes the source of the restored data. A snapshot file has no deltas, so any additional changes come from the WAL next to it. */
function sourceOf({ cluster, full: { key }, deltas }: RestoreAroundReport): LocalizedText | string {
  if (cluster !== FILE_CLUSTER) {
    return { en: `${key} and ${formatNumberOf(deltas, 'delta')}`, zh: `${key} 及 ${formatCount(deltas)} 个增量备份` };
  }
  return deltas === 0 ? key : { en: `${key} and its write-ahead log`, zh: `${key} 及其 WAL` };
}

export function freshnessRows({ freshness }: { freshness?: BackupFreshness | undefined }): FactRow[] {
  return freshness === undefined ? [] : [[{ en: 'freshness', zh: '时效' }, describeFreshness(freshness, Date.now())]];
}

/** Returns the rows that describe the origin of the restored data. `freshnessRows` reports when etcd was last seen. */
export function originRows(origin: BackupOrigin | undefined): string[][] {
  if (origin === undefined) return [];
  const { lastSeen: _, ...shown } = origin;
  return [[ownText({ en: 'origin', zh: '数据来自' }), describeOrigin(shown, terminalLanguage())]];
}

/** Returns the rows that describe changes made during the restore. With `verbose`, they also explain how a revision bump was computed. */
export function changeRows(
  changes: {
    beforeDelete?: BeforeDelete | undefined;
    bumped?: RestoreAroundReport['bumped'];
    safeBump?: SafeBump | undefined;
  },
  { verbose = false } = {},
): string[][] {
  const { beforeDelete, bumped, safeBump } = changes;
  const rows: FactRow[] = [];
  if (beforeDelete !== undefined) {
    rows.push([{ en: 'before delete', zh: '删除之前' }, describeBeforeDelete(beforeDelete)]);
  }
  if (bumped !== undefined) {
    const [by, to] = [formatCount(bumped.by), formatCount(bumped.revision)];
    rows.push([
      { en: 'new revision', zh: '新 revision' },
      { en: `${to} (bumped by ${by} and marked compacted)`, zh: `${to}（提升了 ${by}，并标记为已压缩）` },
    ]);
  }
  if (verbose && safeBump !== undefined) rows.push([{ en: 'reason', zh: '提升的依据' }, explainBump(safeBump)]);
  return rows.map((row) => row.map(ownText));
}

function explainBump({ explanation, highestCaptured, ratePerSecond, lagMs, revision }: SafeBump): LocalizedText {
  const sinceBackup =
    lagMs === 0
      ? ''
      : `旧集群此后可能又运行了 ${Math.ceil(lagMs / 1000)} 秒，因此再按每秒 ${ratePerSecond} 个 revision 累加。`;
  return {
    en: explanation,
    zh: `已知的最高 revision 是 ${highestCaptured}，先取比它至少大 10⁹ 的下一个 10¹⁰ 的倍数。${sinceBackup}revision 提升到 ${revision}。`,
  };
}

/** Formats the time by which etcd is known to have reached the revision. */
export function describeObserved(timeMs: number | undefined): string {
  return timeMs === undefined ? ownText({ en: 'at an unknown time', zh: '时间未知' }) : formatReached(timeMs);
}
