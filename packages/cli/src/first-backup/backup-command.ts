import { allowStaleFlag, backupSettingFlags } from '../daemon/snapshot-flags.ts';
import { when } from '../options/common-uses.ts';
import { defineCommand } from '../options/define-command.ts';
import { etcdFlags } from '../options/etcd-options.ts';
import { boolean } from '../options/flag.ts';
import { onceLogFlags, outputFlags, progressFlags } from '../options/general-flags.ts';
import { READ_BACKUPS } from '../options/inherited-flags.ts';
import { natsFlags, natsOpsFlags } from '../options/nats-options.ts';
import { needlessWord, valueFor, verbOfOtherTool } from '../options/near-misses.ts';
import { pinFlags } from '../options/pin-options.ts';

/** `etcd-ops backup`: finds the cluster in the same way as `status`, and runs `snapshot --once`. On request, it pins the new snapshot. */
export const backupCommand = defineCommand({
  name: 'backup',
  aliasOf: 'snapshot',
  task: 'backup',
  summary: { en: 'take one backup now, such as before an upgrade', zh: '立即备份一次，例如在升级之前' },
  description: {
    en: 'Takes one full snapshot with the same settings as the earlier backups, whether or not a daemon is running. With --name, the snapshot is pinned: it is kept until you run `unpin`, and `restore --snapshot NAME` restores it.',
    zh: '按已有备份的设置保存一个全量备份，守护进程运行与否均可。给出 --name 时将其固定：保留到执行 `unpin` 为止，可用 `restore --snapshot 名称` 回到该状态。',
  },
  flags: {
    name: pinFlags.name,
    reason: { ...pinFlags.reason, lineOnly: true },
    until: { ...pinFlags.until, lineOnly: true },
    standby: boolean({
      en: "take the backup with the settings that you give, as this host's daemon would, instead of the settings recorded in the store; `init` passes this flag",
      zh: '所给设置即本机守护进程的设置，取代已记录的设置；由 `init` 设定',
    }),
    ...allowStaleFlag,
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
      { command: 'pin', en: 'to name and keep an earlier point in time', zh: '要为更早的时间点命名' },
      {
        command: 'rollback',
        en: 'to roll keys of a running cluster back to a backup',
        zh: '要把运行中集群的 key 回滚到该备份',
      },
    ],
  },
  examples: [
    {
      command: 'etcd-ops backup',
      en: 'after `init`, or on the host where the daemon runs',
      zh: '在 `init` 之后，或在守护进程所在的主机上',
    },
    {
      command: 'etcd-ops backup --name before-upgrade',
      en: 'name the backup, and keep it until `unpin`',
      zh: '以该名称保留',
    },
    {
      command: 'etcd-ops backup --endpoints 10.0.0.1:2379 --bucket /var/backups/etcd --cluster-name prod',
      en: 'without any setup',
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
