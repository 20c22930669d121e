import type { ClusterState } from '@etcd-ops/http-api';
import { grouped } from '../base/grouped.ts';

const countOf = (value: number, one: string, others = `${one}s`): string =>
  `${grouped(value)} ${value === 1 ? one : others}`;

/** The texts of the fleet page. */
const EN = {
  clusters: 'Clusters',
  needYou: (bad: number, total: number) =>
    total === 1
      ? 'Your cluster needs attention'
      : `${bad} of ${countOf(total, 'cluster')} ${bad === 1 ? 'needs' : 'need'} attention`,
  worthALook: (warned: number, total: number) =>
    total === 1
      ? 'Your cluster has a warning'
      : `${warned} of ${countOf(total, 'cluster')} ${warned === 1 ? 'has a warning' : 'have warnings'}`,
  notKnownOf: (unknown: number, total: number) =>
    `The state of ${total === 1 ? 'your cluster' : `${grouped(unknown)} of ${countOf(total, 'cluster')}`} is not known`,
  allFine: (total: number) => (total === 1 ? 'Your cluster is healthy' : `All ${grouped(total)} clusters are healthy`),
  restorable: (fresh: number, total: number) =>
    total === 1
      ? `Its backups are ${fresh === 1 ? '' : 'not known to be '}current.`
      : `The backups of ${fresh === total ? 'all' : `${grouped(fresh)} of ${grouped(total)}`} clusters are known to be current.`,
  asOf: (time: string) => `As of ${time}`,
  noAnswerSince: (time: string) => `No response since ${time}.`,
  shownOfThen: 'The page shows the last data that it received.',
  tryNow: 'Try now',
  filterState: 'State',
  filterText: 'Name, label or state',
  unconfirmed: 'Not checked',
  groups: { all: 'All', bad: 'Critical', look: 'Warning', unknown: 'Unknown', fine: 'No problems' },
  columns: {
    state: 'State',
    name: 'Cluster',
    restorable: 'Restorable to',
    proof: 'Last tested',
    behind: 'Revisions behind',
    size: 'Size and quota',
    written: 'Writes, 24 h',
    full: 'Next snapshot',
    labels: 'Labels',
    step: 'Next step',
  },
  lastFull: (time: string) => `last ${time}`,
  failedFull: (time: string) => `failed ${time}`,
  nothing: 'Nothing yet',
  never: 'Not yet',
  proofFailed: 'Failed',
  proofOpen: 'Inconclusive',
  notKnown: 'Unknown',
  ofQuota: (quota: string) => `of ${quota}`,
  noMatch: (text: string) => `No cluster matches “${text}”`,
  noneHere: 'No cluster is in this state',
  clear: 'Show all',
  noCluster: 'Add an etcd cluster to back up',
  noClusterWhy: 'Specify the address of one etcd member. The first full snapshot is uploaded within a minute.',
  states: {
    'no-quorum': 'No quorum',
    corrupt: 'Data differs',
    'refuses-writes': 'Refuses writes',
    'keys-lost': 'Most keys gone',
    'not-captured': 'Not captured',
    'not-stored': 'Backups late',
    'backup-fails': 'Backup failing',
    'quorum-unknown': 'Quorum unknown',
    'no-answer': 'No response',
    'proof-failed': 'Verification failed',
    'member-down': 'Member down',
    'almost-full': 'Almost full',
    'task-fails': 'Task failing',
    'not-proven': 'Not tested',
    'first-backup': 'First backup',
    fine: 'Healthy',
  } satisfies Record<ClusterState, string>,
  shownOf: (time: string) => `The page shows the state at ${time}.`,
  moreProblems: (count: number) => `and ${countOf(count, 'more problem')}`,
  seeAbove: (store: string | undefined) => (store === undefined ? 'See above' : `See above: ${store}`),
  restore: 'Restore…',
  deleted: 'Keys deleted',
  backupProblem: 'Check backups',
  undelete: 'Undelete…',
  seeThen: 'See what was there',
  seeRepair: 'What to do',
};

export type FleetTexts = typeof EN;

const ZH: FleetTexts = {
  clusters: '集群',
  needYou: (bad, total) => (total === 1 ? '集群需要处理' : `${total} 个集群中有 ${bad} 个需要处理`),
  worthALook: (warned, total) => (total === 1 ? '集群有警告' : `${total} 个集群中有 ${warned} 个有警告`),
  notKnownOf: (unknown, total) => (total === 1 ? '集群状态未知' : `${total} 个集群中有 ${unknown} 个状态未知`),
  allFine: (total) => (total === 1 ? '集群一切正常' : `${total} 个集群全部正常`),
  restorable: (fresh, total) =>
    total === 1
      ? `${fresh === 1 ? '' : '无法确认'}备份是最新的。`
      : `${fresh === total ? '各' : `其中 ${fresh} 个`}集群的备份已确认是最新的。`,
  asOf: (time) => `截至 ${time}`,
  noAnswerSince: (time) => `自 ${time} 起无响应。`,
  shownOfThen: '页面显示的是最后收到的数据。',
  tryNow: '立即重试',
  filterState: '状态',
  filterText: '名称、标签或状态',
  unconfirmed: '未检查',
  groups: { all: '全部', bad: '严重', look: '警告', unknown: '未知', fine: '无问题' },
  columns: {
    state: '状态',
    name: '集群',
    restorable: '可恢复至',
    proof: '上次测试',
    behind: '落后的 revision',
    size: '大小与配额',
    written: '24 小时写入',
    full: '下次全量',
    labels: '标签',
    step: '下一步',
  },
  lastFull: (time) => `上次 ${time}`,
  failedFull: (time) => `失败于 ${time}`,
  nothing: '尚无',
  never: '尚未测试',
  proofFailed: '失败',
  proofOpen: '尚无结论',
  notKnown: '未知',
  ofQuota: (quota) => `/ ${quota}`,
  noMatch: (text) => `没有与“${text}”匹配的集群`,
  noneHere: '没有集群处于该状态',
  clear: '显示全部',
  noCluster: '添加要备份的 etcd 集群',
  noClusterWhy: '给出其中一个成员的地址即可，首次全量备份会在一分钟内上传。',
  states: {
    'no-quorum': '不足法定人数',
    corrupt: '数据不一致',
    'refuses-writes': '拒绝写入',
    'keys-lost': '大部分 key 消失',
    'not-captured': '未在捕获',
    'not-stored': '备份滞后',
    'backup-fails': '备份失败',
    'quorum-unknown': '法定人数未知',
    'no-answer': '无响应',
    'proof-failed': '验证失败',
    'member-down': '成员无响应',
    'almost-full': '空间将满',
    'task-fails': '任务失败',
    'not-proven': '未测试',
    'first-backup': '首次备份',
    fine: '正常',
  },
  shownOf: (time) => `页面显示的是 ${time} 的状态。`,
  moreProblems: (count) => `另有 ${count} 个问题`,
  seeAbove: (store) => (store === undefined ? '见上方' : `见上方：${store}`),
  restore: '恢复…',
  deleted: 'key 被删除',
  backupProblem: '备份有问题',
  undelete: '找回…',
  seeThen: '查看当时的内容',
  seeRepair: '如何处理',
};

export const FLEET_TEXTS = { en: EN, zh: ZH };
