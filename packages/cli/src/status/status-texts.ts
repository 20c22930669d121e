import type { MirrorReport } from '@etcd-ops/bus';
import {
  formatAgo,
  formatAhead,
  formatBytes,
  formatCount,
  formatDuration,
  formatLag,
  formatNumberOf,
  formatSpan,
  formatTime,
} from '@etcd-ops/texts';
import { TERMINAL } from '../output/reach-flags.ts';

function percent(bytes: number, quotaBytes: number): number {
  return Math.floor((bytes / quotaBytes) * 100);
}

/** The texts of `etcd-ops status`. Parameters such as `at`, `ago` and `by` are phrases that are already formatted. */
const EN = {
  allWell: (cluster: string) => `${cluster}: all is well`,
  backupsWell: (cluster: string) => `${cluster}: the backups are healthy, but the state of etcd is unknown`,
  quotaUnknown: (cluster: string) => `${cluster}: the backups are healthy, but etcd does not report its quota`,
  unchecked: (cluster: string, whether: string) => `${cluster}: no problem is known, but it is unknown ${whether}`,
  whether: (clauses: readonly string[]) => clauses.map((clause) => `whether ${clause}`).join(', and '),
  seeServices: (cluster: string) => `${cluster}: affected by the problem of the services`,
  writer: (host: string, at: string) => `on ${host}, last reported ${at}`,
  services: 'The services',
  fleetVerdict: (troubled: number, all: number) =>
    all === 0
      ? 'No cluster is backed up here.'
      : troubled === 0
        ? `None of the ${formatCount(all)} clusters has a known problem.`
        : `${formatCount(troubled)} of ${formatCount(all)} clusters ${troubled === 1 ? 'has' : 'have'} problems.`,
  oneLine: (verdict: string, restorable: string) => `${verdict}; restorable ${restorable}`,
  notShown: (troubled: number, others: number) =>
    `Not shown: ${formatNumberOf(others, 'other cluster')}, ${troubled === 0 ? 'none with known' : `${formatCount(troubled)} with`} problems.`,
  notAmong: (cluster: string) => `No cluster here is called ${cluster}, so all are shown.`,
  forExample: (clusters: string, example: string) => `${clusters}, for example ${example}:`,
  moreCauses: (count: number, critical: number) =>
    `Not shown: ${formatNumberOf(count, 'more problem')}, ${critical === 0 ? 'none' : formatCount(critical)} critical.`,
  unconfirmed: (count: number) =>
    `For ${formatNumberOf(count, 'cluster')} without known problems, the state of etcd or of the newest changes is unknown.`,
  moreOfFleet: 'Add --cluster-name NAME for one cluster, or --verbose for all.',
  moreWithVerbose: 'Add --verbose for details on the capture, the tasks and the store.',
  rows: {
    restorable: 'restorable',
    missing: 'not uploaded',
    maybeMissing: 'may be missing',
    writer: 'daemon',
    proven: 'test restore',
    recovery: 'recovery',
    database: 'database',
    retention: 'retention',
    capture: 'capture',
    captured: 'captured',
    durable: 'in the store',
    waiting: 'not yet uploaded',
    ttls: 'lease TTLs',
    error: 'ERROR',
    deleted: 'deleted',
    range: 'newest range',
    stored: 'stored',
  },
  kinds: {
    full: 'full snapshot',
    gc: 'garbage collection',
    witness: 'member hashes',
    verify: 'test restore',
  } as Record<string, string>,
  at: (time: string, nowMs: number) => `${formatTime(time)} (${formatAgo(time, nowMs, 'en')})`,
  ahead: (time: string, nowMs: number) => `${formatTime(time)} (${formatAhead(time, nowMs, 'en')})`,
  unknown: 'unknown',
  unknownTime: 'an unknown time',
  nothingRestorable: 'NOTHING',
  restorableUntil: (at: string, revision: number | undefined) =>
    `until ${at}${revision === undefined ? '' : `, revision ${formatCount(revision)}`}`,
  provenTo: (at: string, revision: number) => `passed ${at}, up to revision ${formatCount(revision)}`,
  notProvable:
    'not possible without a key: pass --identity-file to the daemon, or run `verify --prove --newest --record` on a machine that has the key',
  notProven: 'none has passed yet',
  recoveryTakes: (ms: number) => `takes ${formatDuration(ms)} from the start of a restore to the first write`,
  restoreTakes: (ms: number) => `a restore takes ${formatDuration(ms)}`,
  notMeasured: 'not measured yet',
  space: (bytes: number, quotaBytes: number | undefined) =>
    `${formatBytes(bytes)}${quotaBytes === undefined ? '' : ` of ${formatBytes(quotaBytes)} quota (${percent(bytes, quotaBytes)} %)`}`,
  last: (kind: string) => `last ${kind}`,
  next: (kind: string) => `next ${kind}`,
  notWatched: 'no watcher service is capturing the changes of this cluster',
  watchedBy: (watcher: string, since: string) => `since ${since}, by the watcher ${watcher}`,
  watching: (by: string) => `running ${by}`,
  waitsFor: (what: string, by: string) => `WAITING, ${what}; ${by}`,
  errorBelow: 'for the error below to be resolved',
  etcd: 'for etcd',
  upToDate: 'up to date with etcd',
  headUnknown: 'the current revision of etcd is unknown',
  behindEtcd: (revisions: number, seconds: number) => `${formatCount(revisions)} behind etcd, for ${seconds} s`,
  captured: (facts: { revision: number; timeline: number | undefined; behind: string; ago: string }) =>
    `revision ${formatCount(facts.revision)} of timeline ${facts.timeline}; ${facts.behind}, as of ${facts.ago}`,
  revisionOf: (revision: number, timeline: number, at: string) =>
    `revision ${formatCount(revision)} of timeline ${timeline}, ${at}`,
  noneYet: 'none yet',
  nothing: 'nothing',
  inStream: (messages: number, bytes: number | undefined) =>
    `${formatNumberOf(messages, 'message')} in NATS${bytes === undefined ? '' : `; the stream takes ${formatBytes(bytes)}`}`,
  ttls: (asked: number, waiting: number) => {
    const parts = [
      ...(asked === 0 ? [] : [`${formatCount(asked)} still to be read from etcd`]),
      ...(waiting === 0 ? [] : [`${formatCount(waiting)} waiting in NATS`]),
    ];
    return `${formatCount(asked + waiting)} not uploaded yet: ${parts.join(', ')}`;
  },
  seeList: 'see `etcd-ops list`',
  failedBefore: (at: string) => `FAILED ${at}; before that: `,
  full: (revision: number, bytes: number, at: string) =>
    `revision ${formatCount(revision)}, ${formatBytes(bytes)}, ${at}`,
  delta: (revision: number, bytes: number, at: string) =>
    `to revision ${formatCount(revision)}, ${formatBytes(bytes)}, ${at}`,
  outcome: (isOk: boolean, at: string) => `${isOk ? 'done' : 'FAILED'} ${at}`,
  destinationName: (name: string) => `copy to ${name}`,
  nothingCopied: 'no copy is recorded',
  copied: (outcome: string, behindMs: number) =>
    `${outcome}${behindMs === 0 ? '' : `; ${formatDuration(behindMs)} behind the primary store`}`,
  mirrorName: (name: string) => `mirror ${name}`,
  /** `silentMs` is the time since the mirror's last report. It is set only if the next report is overdue. */
  mirror: ({ state, target, behindRevisions, lagMs, delayMs = 0 }: MirrorReport, silentMs: number | undefined) => {
    const behind = [
      ...(behindRevisions === undefined ? [] : [formatNumberOf(behindRevisions, 'revision')]),
      ...(lagMs === undefined ? [] : [formatLag(lagMs, 'en')]),
    ];
    const delayNote = delayMs === 0 ? '' : ` (${formatSpan(delayMs, 'en')} on purpose)`;
    const overdueNote = silentMs === undefined ? '' : `NO REPORT for ${formatSpan(silentMs, 'en')}; before that: `;
    return `${overdueNote}${state}${behind.length === 0 ? '' : `, ${behind.join(', ')} behind${delayNote}`}; ${target}`;
  },
  failure: ({ kind, at, attempts, cause }: { kind: string; at: string; attempts: number; cause: string }) =>
    `${kind}, ${at}${attempts === 1 ? '' : `, ${attempts} attempts`}: ${cause}`,
  back: (what: string, at: string) =>
    `${what}, ${at}; the keys exist again, and ${TERMINAL.command('deleted')} shows whether they have their old values`,
  gone: (what: string, at: string, until: string | undefined) =>
    `${what}, ${at}; the state before the deletion is ${until === undefined ? 'NOT pinned' : `pinned until ${until}`}`,
  moreDeletions: (count: number) => `${count} more within a day: see ${TERMINAL.command('deleted')}`,
  range: ({ from, to, timeline }: { from: number; to: number; timeline: number }) =>
    `revisions ${formatCount(from)} to ${formatCount(to)} of timeline ${timeline}`,
  stored: ({ fulls, deltas, bytes, store }: { fulls: number; deltas: number; bytes: number; store: string }) =>
    `${formatNumberOf(fulls, 'full snapshot')}, ${formatNumberOf(deltas, 'delta')}, ${formatBytes(bytes)} in ${store}`,
  incompleteFulls: (count: number) => `; ${formatNumberOf(count, 'incomplete full snapshot')}`,
};

export type StatusTexts = typeof EN;

const MIRROR_STATES: Readonly<Record<string, string>> = { copying: '复制中', following: '跟随中', paused: '已暂停' };

const ZH: StatusTexts = {
  allWell: (cluster) => `${cluster}：一切正常`,
  backupsWell: (cluster) => `${cluster}：备份正常，etcd 的状态未知`,
  quotaUnknown: (cluster) => `${cluster}：备份正常，etcd 未报告其配额`,
  unchecked: (cluster, whether) => `${cluster}：未发现问题，但${whether}`,
  whether: (clauses) => `无法确认${clauses.map((clause) => `“${clause}”`).join('、')}`,
  seeServices: (cluster) => `${cluster}：受到服务问题的影响`,
  writer: (host, at) => `位于 ${host}，最近一次报告于 ${at}`,
  services: '服务',
  fleetVerdict: (troubled, all) =>
    all === 0
      ? '此处没有备份任何集群。'
      : troubled === 0
        ? `${formatCount(all)} 个集群均没有已知问题。`
        : `${formatCount(all)} 个集群中有 ${formatCount(troubled)} 个存在问题。`,
  oneLine: (verdict, restorable) => `${verdict}；可恢复：${restorable}`,
  notShown: (troubled, others) =>
    `未显示其他 ${formatCount(others)} 个集群，其中 ${formatCount(troubled)} 个有已知问题。`,
  notAmong: (cluster) => `此处没有名为 ${cluster} 的集群，因此显示全部集群。`,
  forExample: (clusters, example) => `${clusters}，以 ${example} 为例：`,
  moreCauses: (count, critical) => `另有 ${formatCount(count)} 个问题未显示，其中 ${formatCount(critical)} 个为严重。`,
  unconfirmed: (count) => `没有问题的集群中，有 ${formatCount(count)} 个的 etcd 或最新变更的状态未知。`,
  moreOfFleet: '加上 --cluster-name NAME 可查看单个集群，加上 --verbose 可查看全部。',
  moreWithVerbose: '加上 --verbose 可查看捕获、任务与存储的详情。',
  rows: {
    restorable: '可恢复',
    missing: '尚未上传',
    maybeMissing: '可能缺少',
    writer: '守护进程',
    proven: '恢复测试',
    recovery: '恢复耗时',
    database: '数据库',
    retention: '保留策略',
    capture: '捕获',
    captured: '已捕获',
    durable: '已写入存储',
    waiting: '待上传',
    ttls: '租约 TTL',
    error: '错误',
    deleted: '删除',
    range: '最新的范围',
    stored: '已保存',
  },
  kinds: {
    full: '全量备份',
    delta: '增量备份',
    gc: '垃圾回收',
    'host files': '主机文件',
    defrag: '碎片整理',
    verify: '恢复测试',
    merge: '合并',
    witness: '成员哈希',
    copy: '复制',
    restore: '恢复',
    capture: '捕获',
  },
  at: (time, nowMs) => `${formatTime(time)}（${formatAgo(time, nowMs, 'zh')}）`,
  ahead: (time, nowMs) => `${formatTime(time)}（${formatAhead(time, nowMs, 'zh')}）`,
  unknown: '未知',
  unknownTime: '未知的时间',
  nothingRestorable: '没有可恢复的内容',
  restorableUntil: (at, revision) => `至 ${at}${revision === undefined ? '' : `，revision ${formatCount(revision)}`}`,
  provenTo: (at, revision) => `通过于 ${at}，验证至 revision ${formatCount(revision)}`,
  notProvable:
    '没有私钥，无法进行：请为守护进程给出 --identity-file，或在持有私钥的主机上运行 `verify --prove --newest --record`',
  notProven: '尚未通过',
  recoveryTakes: (ms) => `从开始恢复到首次写入需要 ${formatDuration(ms)}`,
  restoreTakes: (ms) => `一次恢复需要 ${formatDuration(ms)}`,
  notMeasured: '尚未测量',
  space: (bytes, quotaBytes) =>
    `${formatBytes(bytes)}${quotaBytes === undefined ? '' : `，配额 ${formatBytes(quotaBytes)}（${percent(bytes, quotaBytes)} %）`}`,
  last: (kind) => `上次${kind}`,
  next: (kind) => `下次${kind}`,
  notWatched: '没有 watcher 捕获该集群',
  watchedBy: (watcher, since) => `始于 ${since}，由 watcher ${watcher} 执行`,
  watching: (by) => `进行中，${by}`,
  waitsFor: (what, by) => `等待中：${what}；${by}`,
  errorBelow: '待下方错误解决',
  etcd: 'etcd',
  upToDate: '与 etcd 同步',
  headUnknown: 'etcd 当前的 revision 未知',
  behindEtcd: (revisions, seconds) => `落后 etcd ${formatCount(revisions)} 个 revision，持续 ${seconds} 秒`,
  captured: ({ revision, timeline, behind, ago }) =>
    `时间线 ${timeline} 的 revision ${formatCount(revision)}；${behind}（${ago}）`,
  revisionOf: (revision, timeline, at) => `时间线 ${timeline} 的 revision ${formatCount(revision)}，${at}`,
  noneYet: '尚无',
  nothing: '无',
  inStream: (messages, bytes) =>
    `NATS 中的 ${formatCount(messages)} 条消息${bytes === undefined ? '' : `；流占用 ${formatBytes(bytes)}`}`,
  ttls: (asked, waiting) => {
    const parts = [
      ...(asked === 0 ? [] : [`${formatCount(asked)} 个待从 etcd 读取`]),
      ...(waiting === 0 ? [] : [`${formatCount(waiting)} 个在 NATS 中等待`]),
    ];
    return `${formatCount(asked + waiting)} 个尚未上传：${parts.join('，')}`;
  },
  seeList: '见 `etcd-ops list`',
  failedBefore: (at) => `失败于 ${at}；此前：`,
  full: (revision, bytes, at) => `revision ${formatCount(revision)}，${formatBytes(bytes)}，${at}`,
  delta: (revision, bytes, at) => `至 revision ${formatCount(revision)}，${formatBytes(bytes)}，${at}`,
  outcome: (isOk, at) => `${isOk ? '完成于' : '失败于'} ${at}`,
  destinationName: (name) => `复制目标 ${name}`,
  nothingCopied: '没有复制记录',
  copied: (outcome, behindMs) => `${outcome}${behindMs === 0 ? '' : `；落后主存储 ${formatDuration(behindMs)}`}`,
  mirrorName: (name) => `镜像 ${name}`,
  mirror: ({ state, target, behindRevisions, lagMs, delayMs = 0 }, silentMs) => {
    const behind = [
      ...(behindRevisions === undefined ? [] : [`${formatCount(behindRevisions)} 个 revision`]),
      ...(lagMs === undefined ? [] : [formatLag(lagMs, 'zh')]),
    ];
    const delayNote = delayMs === 0 ? '' : `（有意落后 ${formatSpan(delayMs, 'zh')}）`;
    const overdueNote = silentMs === undefined ? '' : `已有 ${formatSpan(silentMs, 'zh')}没有报告；此前：`;
    const shown = MIRROR_STATES[state] ?? state;
    return `${overdueNote}${shown}${behind.length === 0 ? '' : `，落后 ${behind.join('、')}${delayNote}`}；${target}`;
  },
  failure: ({ kind, at, attempts, cause }) =>
    `${kind}，${at}${attempts === 1 ? '' : `，已尝试 ${attempts} 次`}：${cause}`,
  back: (what, at) => `${what}，${at}；key 已重新存在，${TERMINAL.command('deleted')} 可显示它们是否为删除前的值`,
  gone: (what, at, until) => `${what}，${at}；删除前的状态${until === undefined ? '未被固定' : `已固定至 ${until}`}`,
  moreDeletions: (count) => `一天内另有 ${count} 次，见 ${TERMINAL.command('deleted')}`,
  range: ({ from, to, timeline }) => `时间线 ${timeline} 的 revision ${formatCount(from)} 至 ${formatCount(to)}`,
  stored: ({ fulls, deltas, bytes, store }) =>
    `${formatCount(fulls)} 个全量备份，${formatCount(deltas)} 个增量备份，共 ${formatBytes(bytes)}，位于 ${store}`,
  incompleteFulls: (count) => `；${formatCount(count)} 个不完整的全量备份`,
};

export const STATUS_TEXTS = { en: EN, zh: ZH };
