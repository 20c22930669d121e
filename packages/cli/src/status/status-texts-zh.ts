import { formatBytes, formatCount, formatDuration, formatLag, formatSpan } from '@etcd-ops/texts';
import { describeLossZh, remedyOfLossZh } from '@etcd-ops/actions/check';
import type { StatusTexts } from './status-texts.ts';

/** Consequences of a missing service. */
const WORK_OF: Readonly<Record<string, string>> = {
  scheduler: '不执行任何计划',
  watcher: '不捕获任何变更',
  uploader: '不保存全量备份与增量备份',
  'garbage-collector': '旧备份不会清理，也不会复制到其他存储',
  restorer: '不执行恢复、验证与合并',
  maintainer: '不做碎片整理，也不向成员请求见证',
};

const MIRROR_STATES: Readonly<Record<string, string>> = { copying: '复制中', following: '跟随中', paused: '已暂停' };

export const STATUS_TEXTS_ZH: StatusTexts = {
  rows: {
    capture: '捕获',
    captured: '已捕获',
    durable: '已写入仓库',
    'waiting in NATS': 'NATS 中待写入',
    'lease TTLs': '租约 TTL',
    last: '上次',
    next: '下次',
    destination: '复制目标 ',
    mirror: '镜像 ',
    'last error': '最近错误',
    ERROR: '错误',
    do: '  处理',
    details: '  详情',
    repository: '仓库',
    restorable: '可恢复',
    proven: '已验证',
    recovery: '恢复时间',
    stored: '已保存',
    'PROOF FAILED': '验证失败',
    BEWARE: '注意',
    ALARM: '告警',
    members: '成员',
    'etcd database': 'etcd 数据库',
  },
  kinds: {
    full: '全量备份',
    delta: '增量备份',
    gc: '备份清理',
    'host files': '主机文件',
    defrag: '碎片整理',
    verify: '验证',
    merge: '合并',
    witness: '见证',
    copy: '复制',
    restore: '恢复',
    capture: '捕获',
  },
  comma: '，',
  colon: '：',
  dated: (time, distance) => `${time}（${distance}）`,
  daemonSilent: '守护进程没有响应：以下仅为仓库中的内容。',
  serviceMissing: (service) =>
    `没有运行中的 ${service}：${WORK_OF[service] ?? '其工作无人执行'}。启动：etcd-ops service ${service}`,
  servicesUnknown: (services) => `无法确定以下服务是否在运行：${services.join('、')}。`,
  notWatched: '没有 watcher 捕获该集群',
  watchedBy: (watcher, since) => `由 ${watcher} 执行，始于 ${since}`,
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
  nothingYet: '尚无',
  noneYet: '尚无',
  nothing: '无',
  inStream: (messages, bytes) =>
    `${formatCount(messages)} 条消息尚未写入增量备份${bytes === undefined ? '' : `；流占用 ${formatBytes(bytes)}`}`,
  ttls: (asked, waiting) => {
    const parts = [
      ...(asked === 0 ? [] : [`${formatCount(asked)} 个待从 etcd 读取`]),
      ...(waiting === 0 ? [] : [`${formatCount(waiting)} 个在 NATS 中等待`]),
    ];
    return `${formatCount(asked + waiting)} 个尚未写入仓库：${parts.join('，')}`;
  },
  seeList: '见 `etcd-ops list`',
  failedBefore: (at) => `失败于 ${at}；此前：`,
  full: (revision, bytes, at) => `revision ${formatCount(revision)}，${formatBytes(bytes)}，${at}`,
  delta: (revision, bytes, at) => `至 revision ${formatCount(revision)}，${formatBytes(bytes)}，${at}`,
  outcome: (isOk, at) => `${isOk ? '完成于' : '失败于'} ${at}`,
  nothingCopied: '尚未复制',
  copied: (outcome, behindMs) => `${outcome}${behindMs === 0 ? '' : `；落后主存储 ${formatDuration(behindMs)}`}`,
  mirror: ({ state, target, behindRevisions, lagMs, delayMs = 0, compared }, silentMs) => {
    const behind = [
      ...(behindRevisions === undefined ? [] : [`${formatCount(behindRevisions)} 个 revision`]),
      ...(lagMs === undefined ? [] : [formatLag(lagMs, 'zh')]),
    ];
    const wanted = delayMs === 0 ? '' : `（有意落后 ${formatSpan(delayMs, 'zh')}）`;
    const count = compared?.differences ?? 0;
    const differ = count === 0 ? '' : `；${formatCount(count)} 个 key 不一致，见 \`etcd-ops mirror status\``;
    const silent = silentMs === undefined ? '' : `已有 ${formatSpan(silentMs, 'zh')} 没有报告；此前：`;
    const shown = MIRROR_STATES[state] ?? state;
    return `${silent}${shown}${behind.length === 0 ? '' : `，落后 ${behind.join('、')}${wanted}`}；${target}${differ}`;
  },
  noError: '目前没有',
  attempts: (count) => `，已尝试 ${count} 次`,
  unreadable: (message) => `无法读取：${message}`,
  nothingRestorable: '没有可恢复的内容',
  range: ({ from, to, timeline }) => `时间线 ${timeline} 的 revision ${formatCount(from)} 至 ${formatCount(to)}`,
  recoveryTakes: (ms) => `从开始试恢复到首次写入用时 ${formatDuration(ms)}`,
  restoreTakes: (ms) => `；恢复耗时 ${formatDuration(ms)}`,
  stored: ({ fulls, deltas, bytes, store }) =>
    `${formatCount(fulls)} 个全量备份，${formatCount(deltas)} 个增量备份，共 ${formatBytes(bytes)}，位于 ${store}`,
  troubles: ({ gaps, damaged, incomplete }) => {
    const parts = [
      ...(gaps === 0 ? [] : [`${gaps} 个缺口`]),
      ...(damaged === 0 ? [] : [`${damaged} 个损坏的对象`]),
      ...(incomplete === 0 ? [] : [`${incomplete} 个不完整的全量备份`]),
    ];
    return parts.length === 0 ? '' : `${parts.join('，')}；\`etcd-ops list\` 会逐一列出`;
  },
  lost: (lost) => ({ what: describeLossZh(lost), remedy: remedyOfLossZh(lost) }),
  unknownTime: '时间未知',
  alarm: (kind, member) => {
    const remedies: Readonly<Record<string, string>> = {
      NOSPACE: '：etcd 拒绝写入。用 `etcd-ops recover space` 释放空间',
      CORRUPT: '：用 `etcd-ops members --hash` 找出损坏的成员，再用 `etcd-ops recover member` 更换',
    };
    return `${member} 的 ${kind}${remedies[kind] ?? ''}`;
  },
  space: ({ bytes, quotaBytes, percent, isHigh }) => {
    const quota = quotaBytes === undefined ? '' : `，配额 ${formatBytes(quotaBytes)}（${percent} %）`;
    const high = isHigh ? '；达到 100 % 时 etcd 拒绝写入：请压缩并整理碎片，或调高 --quota-backend-bytes' : '';
    return `${formatBytes(bytes)}${quota}${high}`;
  },
};
