import { formatCount, formatNumberOf, type Language } from '@etcd-ops/messages';

const EN = {
  /** Names of rows, states, kinds of differences and headings. */
  word: (word: string): string => word,
  mirrored: (endpoints: string, hasChanged: boolean, cluster: string, revision: string): string =>
    `${endpoints} ${hasChanged ? 'now has' : 'already had'} ${cluster} as of revision ${revision}.`,
  source: (cluster: string, timeline: number): string => `${cluster}, timeline ${timeline}`,
  revisions: (count: number): string => formatNumberOf(count, 'revision'),
  deletionsBelow: (prefix: string): string => `deletions below ${prefix}`,
  outcome: (keys: number, differences: number): string =>
    `${formatNumberOf(keys, 'key')}, ${differences === 0 ? 'all equal' : `${formatCount(differences)} DIFFERED`}`,
  more: (count: number): string => `... and ${formatCount(count)} more`,
  compared: (keys: number, revision: number, differences: number): string =>
    `${formatNumberOf(keys, 'key')} compared at revision ${formatCount(revision)}: ${differences === 0 ? 'all equal' : `${formatCount(differences)} differ`}.`,
};

const WORDS_ZH: Readonly<Record<string, string>> = {
  mirror: '镜像',
  state: '状态',
  source: '源',
  keys: 'key',
  behind: '落后',
  leases: '租约',
  skips: '跳过',
  'ends at': '将结束于',
  'written by another client': '其他客户端写入',
  compared: '上次比较',
  do: '处理',
  new: '尚未开始',
  copying: '复制中',
  following: '跟随中',
  paused: '已暂停',
  stopped: '已停止',
  promoted: '已提升',
  missing: '缺少',
  extra: '多出',
  value: '值不同',
  lease: '租约不同',
  'at the target': '在目标中',
  all: '全部',
  'the newest revision': '最新的 revision',
  '-o json lists all': '-o json 列出全部',
};

const differing = (count: number): string => (count === 0 ? '全部一致' : `${formatCount(count)} 个不一致`);

const ZH: typeof EN = {
  word: (word) => WORDS_ZH[word] ?? word,
  mirrored: (endpoints, hasChanged, cluster, revision) =>
    `${endpoints} ${hasChanged ? '现已' : '此前已'}与 ${cluster} 一致，截至 revision ${revision}。`,
  source: (cluster, timeline) => `${cluster}，时间线 ${timeline}`,
  revisions: (count) => `${formatCount(count)} 个 revision`,
  deletionsBelow: (prefix) => `${prefix} 下的删除`,
  outcome: (keys, differences) => `${formatCount(keys)} 个 key，${differing(differences)}`,
  more: (count) => `……另有 ${formatCount(count)} 个`,
  compared: (keys, revision, differences) =>
    `已在 revision ${formatCount(revision)} 比较 ${formatCount(keys)} 个 key：${differing(differences)}。`,
};

/** What the actions of `etcd-ops mirror` print for people. */
export const MIRROR_TEXTS: Readonly<Record<Language, typeof EN>> = { en: EN, zh: ZH };
