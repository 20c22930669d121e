import { backupReadFlags } from '../options/backup-read-options.ts';
import type { OptionsOf } from '../options/define-command.ts';
import { boolean, count, time } from '../options/flag.ts';
import { outputFlags, progressFlags } from '../options/general-flags.ts';
import { cacheFlags, keysFlags } from '../options/keys-options.ts';
import { encryptionAtRestFlags, kubernetesFlags } from '../options/kubernetes-options.ts';
import { remoteReadFlags } from '../options/nats-options.ts';

export const deletedFlags = {
  showAll: boolean({ en: 'list every deletion in a group of related deletions', zh: '列出一组相关删除中的每一次删除' }),
  routine: boolean({
    aliases: ['all'],
    en: 'also list routine deletions: expired leases, Kubernetes events, and pods that controllers replace; this reads every incremental backup in the time range',
    zh: '同时列出租约过期、事件以及由控制器替换的 Pod；需要读取该时段的全部增量备份',
  }),
  limit: count({
    default: 50,
    en: 'maximum number of deletions to list; 0 lists all',
    zh: '最多列出的条数；0 表示全部',
  }),
  compare: count({
    defaultText: { en: '10', zh: '10' },
    en: 'maximum number of deletions whose recreated keys are compared with their old values; this reads a full snapshot, unless it is 0',
    zh: '最多为多少次删除比较重新出现的 key 与其旧值；比较需要读取全量备份，0 表示不比较',
  }),
  ...keysFlags,
  ...kubernetesFlags,
  ...encryptionAtRestFlags,
  since: time({
    section: 'point',
    defaultText: { en: 'a day before the newest backup', zh: '最新备份之前一天' },
    en: 'list deletions after this time',
    zh: '只列出该时间之后的删除',
  }),
  timeline: count({
    section: 'point',
    value: 'number',
    defaultText: { en: 'the newest', zh: '最新' },
    en: 'timeline to show',
    zh: '显示该时间线的历史',
  }),
  ...remoteReadFlags,
  ...backupReadFlags,
  ...cacheFlags,
  ...outputFlags,
  ...progressFlags,
};

export type DeletedOptions = OptionsOf<typeof deletedFlags>;
