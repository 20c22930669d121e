import { textsHook } from '../base/preferences.ts';
import { count } from '../base/texts-en.ts';

const EN = {
  title: (bytes: string, keys: number) => `${bytes} in ${count(keys, 'key')}`,
  grew: (bytes: string, moment: string) => `${bytes} more than at ${moment}`,
  shrank: (bytes: string, moment: string) => `${bytes} less than at ${moment}`,
  same: (moment: string) => `Same size as at ${moment}`,
  sizes: (shown: string, other: string) => `${shown}, compared with ${other}.`,
  why: 'These sizes include only the keys and their current values. The database file is larger, because it also contains older versions and free space.',
  measuredAt: (time: string, revision: number) =>
    `As of ${time}, revision ${revision.toLocaleString('en')}. Every key was measured.`,
  measuredSince: (time: string) =>
    `Measured from ${time} on. etcd compacted its history meanwhile, so some keys were measured at a later revision.`,
  measureAgain: 'Measure again',
  progress: (bytes: string, keys: number) =>
    `Measuring: ${bytes} in ${count(keys, 'key')} so far. All values are read, with pauses that limit the load on etcd. The usage of a backup causes no load.`,
  measuring: 'Measuring',
  by: 'Group by',
  ways: { kind: 'Kind', namespace: 'Namespace', key: 'Raw key' },
  since: 'Compare with',
  spans: { none: 'Nothing', hour: '1 h before', day: '24 h before', week: '7 d before' },
  all: 'All',
  path: 'Current path',
  others: 'Other keys',
  clusterWide: 'Cluster-scoped',
  name: 'Name',
  size: 'Size',
  share: 'Share',
  keys: 'Keys',
  change: 'Change',
  before: 'Before',
  more: (value: number) =>
    value === 1 ? '1 smaller item is not shown.' : `${value.toLocaleString('en')} smaller items are not shown.`,
  nothing: 'There are no keys under this prefix.',
  nothingChanged: 'No key under this prefix has changed in size.',
  changeMap: 'Each area shows a change in size. Hatched parts became smaller.',
};
export type UsageTexts = typeof EN;

const number = (value: number): string => value.toLocaleString('zh-CN');

const ZH: UsageTexts = {
  title: (bytes, keys) => `${number(keys)} 个 key，共 ${bytes}`,
  grew: (bytes, moment) => `比 ${moment} 增加 ${bytes}`,
  shrank: (bytes, moment) => `比 ${moment} 减少 ${bytes}`,
  same: (moment) => `与 ${moment} 大小相同`,
  sizes: (shown, other) => `${shown}，对比时间点为 ${other}。`,
  why: '仅计 key 及其当前 value。数据库文件更大，因为还包含旧版本和空闲空间。',
  measuredAt: (time, revision) => `截至 ${time}，revision ${number(revision)}。已统计每一个 key。`,
  measuredSince: (time) => `自 ${time} 起统计。期间 etcd 压缩了历史，因此部分 key 按更新的 revision 统计。`,
  measureAgain: '重新统计',
  progress: (bytes, keys) =>
    `正在统计：已读取 ${number(keys)} 个 key，共 ${bytes}。统计需要读取全部 value，并会间歇暂停以限制 etcd 的负载。查看备份的用量不会产生负载。`,
  measuring: '正在统计',
  by: '分组方式',
  ways: { kind: '类型', namespace: '命名空间', key: '原始 key' },
  since: '比较对象',
  spans: { none: '无', hour: '1 小时前', day: '24 小时前', week: '7 天前' },
  all: '全部',
  path: '当前位置',
  others: '其他 key',
  clusterWide: '集群级对象',
  name: '名称',
  size: '大小',
  share: '占比',
  keys: 'Key 数',
  change: '变化',
  before: '之前',
  more: (value) => `另有 ${number(value)} 个较小的项目未显示。`,
  nothing: '这里没有 key。',
  nothingChanged: '这里的大小没有变化。',
  changeMap: '面积表示变化量，斜线部分表示变小。',
};

export const useUsageTexts = textsHook({ en: EN, zh: ZH });
