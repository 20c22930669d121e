import { backupSettingFlags } from '../daemon/snapshot-flags.ts';
import { when } from '../options/common-uses.ts';
import { defineCommand } from '../options/define-command.ts';
import { etcdFlags } from '../options/etcd-options.ts';
import { boolean } from '../options/flag.ts';
import { onceLogFlags, outputFlags, progressFlags } from '../options/general-flags.ts';
import { READ_BACKUPS } from '../options/inherited-flags.ts';
import { natsFlags, natsOpsFlags } from '../options/nats-options.ts';
import { needlessWord, valueFor, verbOfOtherTool } from '../options/near-misses.ts';
import { pinFlags } from '../options/pin-options.ts';

/** `etcd-ops backup`: `snapshot --once` for a cluster that is found as by `status`, followed by `pin`. */
export const backupCommand = defineCommand({
  name: 'backup',
  aliasOf: 'snapshot',
  task: 'backup',
  summary: { en: 'take one backup now, such as before an upgrade', zh: '立即备份一次，例如在升级之前' },
  description: {
    en: 'Stores one full snapshot like the earlier ones, with or without a running daemon. With --name it is pinned: it stays until `unpin`, and `restore --snapshot NAME` goes back to it.',
    zh: '按已有备份的设置保存一个全量备份，守护进程运行与否均可。给出 --name 时将其固定：保留到执行 `unpin` 为止，可用 `restore --snapshot 名称` 回到该状态。',
  },
  flags: {
    name: pinFlags.name,
    reason: { ...pinFlags.reason, lineOnly: true },
    until: { ...pinFlags.until, lineOnly: true },
    standby: boolean({
      en: "the given settings are those of this host's daemon, and replace the recorded ones; `init` sets it",
      zh: '所给设置即本机守护进程的设置，取代已记录的设置；由 `init` 设定',
    }),
    ...backupSettingFlags,
    ...natsFlags,
    ...natsOpsFlags,
    ...onceLogFlags,
    ...outputFlags,
    ...progressFlags,
  },
  help: {
    flags: ['name', 'until', 'endpoints', 'bucket', 'clusterName'],
    instead: [
      { command: 'init', en: 'to back up continuously', zh: '要持续备份' },
      { command: 'pin', en: 'to name an earlier moment', zh: '要为更早的时刻命名' },
      {
        command: 'rollback',
        en: 'to take keys of a running cluster back to it',
        zh: '要把运行中集群的 key 回滚到该备份',
      },
    ],
  },
  examples: [
    {
      command: 'etcd-ops backup',
      en: 'after `init`, or beside a daemon',
      zh: '在 `init` 之后，或在守护进程所在的主机上',
    },
    { command: 'etcd-ops backup --name before-upgrade', en: 'keep it under a name', zh: '以该名称保留' },
    {
      command: 'etcd-ops backup --endpoints 10.0.0.1:2379 --bucket /var/backups/etcd --cluster-name prod',
      en: 'without any set-up',
      zh: '无需任何配置',
    },
  ],
  uses: () => ({
    repository: 'finds',
    etcd: 'of-backups',
    fleet: 'one-cluster',
    writes: 'repository',
    copiesOffsite: 'backup',
  }),
  inherits: () => ({ ...READ_BACKUPS, ...etcdFlags }),
  strayWords: [
    needlessWord,
    verbOfOtherTool,
    valueFor('address', '--endpoints'),
    valueFor('snapshotFile', 'restore --to-file'),
    valueFor('path', '--bucket'),
    valueFor('name', '--name'),
  ],
  flagHint: (spelling) =>
    when(/^--(?:tag|label)$/.test(spelling), { en: 'Did you mean --name? ', zh: '是否想写 --name？' }),
  exitCodes: [8, 9, 10, 12],
  run: async (options) => await (await import('./run-extra-full.ts')).runExtraFull(options),
});
