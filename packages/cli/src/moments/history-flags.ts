import { backupReadFlags } from '../options/backup-read-options.ts';
import type { OptionsOf } from '../options/define-command.ts';
import { boolean, count, time, revision } from '../options/flag.ts';
import { outputFlags, progressFlags } from '../options/general-flags.ts';
import { fileSourceFlags, keysFlags } from '../options/keys-options.ts';
import { encryptionAtRestFlags, kubernetesFlags } from '../options/kubernetes-options.ts';
import { liveFlag } from '../options/live-options.ts';
import { remoteReadFlags } from '../options/nats-options.ts';
import { upToPinFlags } from '../options/pin-options.ts';

export const historyFlags = {
  ...keysFlags,
  ...kubernetesFlags,
  ...encryptionAtRestFlags,
  diff: boolean({ en: 'show what changed in the value', zh: '显示 value 的变化' }),
  showAll: boolean({
    en: 'with --namespace, also list routine changes by controllers, and do not collapse similar changes',
    zh: '与 --namespace 同用时，同时列出控制器的例行变更，以及大量同类变更中的每一次',
  }),
  fields: boolean({
    default: true,
    en: 'for Kubernetes objects, show the changed fields and the program that changed them; --no-fields is quicker',
    zh: '对 Kubernetes 对象显示被修改的字段及修改它们的程序；--no-fields 更快',
  }),
  since: time({ section: 'point', en: 'changes after this time', zh: '只列出该时间之后的修改' }),
  time: time({ section: 'point', conflicts: ['revision'], en: 'changes up to this time', zh: '只列到该时间' }),
  snapshot: { ...upToPinFlags.snapshot, conflicts: ['revision', 'timeline', 'time', 'nats'] },
  revision: revision({
    section: 'point',
    behindAt: 'timeline',
    en: 'changes up to this revision',
    zh: '只列到该 revision',
  }),
  timeline: count({
    section: 'point',
    value: 'number',
    defaultText: { en: 'the newest', zh: '最新' },
    en: 'timeline to show',
    zh: '显示该时间线的历史',
  }),
  ...liveFlag({
    conflicts: ['time', 'revision', 'timeline', 'from-file', 'data-dir', 'nats'],
    en: 'also list changes in the running cluster at --endpoints that are not backed up yet',
    zh: '同时列出 --endpoints 指定的运行中集群里尚未备份的修改',
  }),
  ...fileSourceFlags,
  ...remoteReadFlags,
  ...backupReadFlags,
  ...outputFlags,
  ...progressFlags,
};

export type HistoryOptions = OptionsOf<typeof historyFlags>;
