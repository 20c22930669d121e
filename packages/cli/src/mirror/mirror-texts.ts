import type { MirrorStatus } from '@etcd-ops/actions/mirror';
import { formatCount, formatNumberOf, type Language } from '@etcd-ops/texts';

const EN = {
  labels: {
    mirror: 'mirror',
    state: 'state',
    why: '  why',
    do: '  do',
    source: 'source',
    keys: 'keys',
    revision: 'revision',
    behind: 'behind',
    endsAt: 'ends at',
    leases: 'leases',
    skips: 'skips',
    foreign: 'written by another client',
    compared: 'compared',
    atTarget: 'at the target',
  },
  states: {
    new: 'new',
    copying: 'copying',
    following: 'following',
    stalled: 'stalled',
    paused: 'paused',
    stopped: 'stopped',
    promoted: 'promoted',
  } satisfies Record<MirrorStatus['state'], string>,
  /** The explanation and the remedy for each reason why a mirror is not making progress. */
  reasons: {
    'foreign-write': [
      'another client wrote to the mirrored key range in the target',
      'start the mirror with --replace, which restores the values from the source',
    ],
    'not-running': [
      'the mirror process is not running',
      'start `etcd-ops mirror`; if it exited unexpectedly, see its log for the reason',
    ],
    'target-full': [
      'the mirror process is not running, and the target refuses writes (NOSPACE alarm)',
      'run `etcd-ops recover space` with the endpoints of the target, then start the mirror again',
    ],
    'no-progress': [
      'the mirror process is running, but receives no changes or cannot write them',
      "check the source cluster, the daemon that backs it up, and the mirror's log",
    ],
  } satisfies Record<NonNullable<MirrorStatus['reason']>, string[]>,
  differences: { missing: 'missing', extra: 'extra', value: 'value', lease: 'lease' },
  all: 'all',
  newest: 'the newest revision',
  jsonListsAll: '-o json lists all',
  mirrored: (endpoints: string, hasChanged: boolean, cluster: string, revision: string): string =>
    `${endpoints} ${hasChanged ? 'now matches' : 'already matched'} ${cluster} as of revision ${revision}.`,
  onTimeline: (what: string, timeline: number): string => `${what}, timeline ${timeline}`,
  forked: (timeline: number): string => `the source has started timeline ${timeline}`,
  revisions: (count: number): string => formatNumberOf(count, 'revision'),
  deletionsBelow: (prefix: string): string => `deletions under ${prefix}`,
  outcome: (keys: number, differences: number): string =>
    `${formatNumberOf(keys, 'key')}, ${differences === 0 ? 'all equal' : `${formatCount(differences)} DIFFERED`}`,
  more: (count: number): string => `... and ${formatCount(count)} more`,
  compared: (keys: number, revision: number, differences: number): string =>
    `${formatNumberOf(keys, 'key')} compared at revision ${formatCount(revision)}: ${differences === 0 ? 'all equal' : `${formatCount(differences)} differ`}.`,
};

export type MirrorTexts = typeof EN;

const differing = (count: number): string => (count === 0 ? '全部一致' : `${formatCount(count)} 个不一致`);

const ZH: MirrorTexts = {
  labels: {
    mirror: '镜像',
    state: '状态',
    why: '  原因',
    do: '  处理',
    source: '源',
    keys: 'key',
    revision: 'revision',
    behind: '落后',
    endsAt: '将结束于',
    leases: '租约',
    skips: '跳过',
    foreign: '其他客户端写入',
    compared: '上次比较',
    atTarget: '在目标中',
  },
  states: {
    new: '尚未开始',
    copying: '复制中',
    following: '跟随中',
    stalled: '停滞',
    paused: '已暂停',
    stopped: '已停止',
    promoted: '已提升',
  },
  reasons: {
    'foreign-write': ['其他客户端写入了镜像范围', '加上 --replace 启动镜像，以恢复为源的值'],
    'not-running': ['该镜像没有进程在运行', '启动 `etcd-ops mirror`；若它是自行退出的，原因见其日志'],
    'target-full': [
      '该镜像没有进程在运行，且目标不接受写入（告警 NOSPACE）',
      '对目标的 endpoints 运行 `etcd-ops recover space`，然后重新启动镜像',
    ],
    'no-progress': ['镜像在运行，但收不到变更或无法写入', '检查源、备份它的守护进程，以及镜像的日志'],
  },
  differences: { missing: '缺少', extra: '多出', value: '值不同', lease: '租约不同' },
  all: '全部',
  newest: '最新的 revision',
  jsonListsAll: '-o json 列出全部',
  mirrored: (endpoints, hasChanged, cluster, revision) =>
    `${endpoints} ${hasChanged ? '现已' : '此前已'}与 ${cluster} 一致，截至 revision ${revision}。`,
  onTimeline: (what, timeline) => `${what}，时间线 ${timeline}`,
  forked: (timeline) => `源已开始时间线 ${timeline}`,
  revisions: (count) => `${formatCount(count)} 个 revision`,
  deletionsBelow: (prefix) => `${prefix} 下的删除`,
  outcome: (keys, differences) => `${formatCount(keys)} 个 key，${differing(differences)}`,
  more: (count) => `……另有 ${formatCount(count)} 个`,
  compared: (keys, revision, differences) =>
    `已在 revision ${formatCount(revision)} 比较 ${formatCount(keys)} 个 key：${differing(differences)}。`,
};

/** The texts that the actions of `etcd-ops mirror` print. */
export const MIRROR_TEXTS: Readonly<Record<Language, MirrorTexts>> = { en: EN, zh: ZH };
