import { backupReadFlags } from '../options/backup-read-options.ts';
import type { OptionsOf } from '../options/define-command.ts';
import { boolean, count } from '../options/flag.ts';
import { outputFlags, progressFlags } from '../options/general-flags.ts';
import { cacheFlags, fileSourceFlags, keysFlags } from '../options/keys-options.ts';
import { kubeconfigFlags } from '../options/kubeconfig-options.ts';
import { encryptionAtRestFlags, kubernetesFlags } from '../options/kubernetes-options.ts';
import { liveReadFlags } from '../options/live-options.ts';
import { remoteReadFlags } from '../options/nats-options.ts';

export const diffFlags = {
  ...keysFlags,
  ...kubernetesFlags,
  ...encryptionAtRestFlags,
  values: boolean({ en: 'show what changed in each value', zh: '显示每个 value 的变化' }),
  timeline: count({
    section: 'point',
    value: 'number',
    en: 'timeline (unbroken history of revisions) for each point in time that does not name one',
    zh: '两个时间点所属的时间线（时间点中已注明的除外）',
  }),
  allowOlder: boolean({
    section: 'point',
    en: 'if the newest state cannot be restored, let `latest` mean an earlier state',
    zh: '已备份到更晚但无法恢复时，latest 取仍可恢复的最新时间点',
  }),
  ...fileSourceFlags,
  ...remoteReadFlags,
  ...cacheFlags,
  ...kubeconfigFlags({
    en: 'read `live` through the API server of this kubeconfig instead of etcd',
    zh: '通过该 kubeconfig 的 API server 而非 etcd 读取 `live`',
  }),
  ...liveReadFlags,
  ...backupReadFlags,
  ...outputFlags,
  ...progressFlags,
};

export type DiffOptions = OptionsOf<typeof diffFlags>;
