import { idleHistoryFlags, when } from '../options/common-uses.ts';
import { defineCommand } from '../options/define-command.ts';
import { ensureFlags } from './ensure-flags.ts';

/** `etcd-ops ensure`: checks the data directory before etcd starts, and restores it if necessary. */
export const ensureCommand = defineCommand({
  name: 'ensure',
  task: 'recover',
  summary: {
    en: 'check a data directory before etcd starts; restore it if broken',
    zh: 'etcd 启动前检查数据目录，缺失或损坏时恢复',
  },
  description: {
    en: 'Checks the files that etcd reads at startup: the write-ahead log, the raft snapshot and the database pages. It also compares the revision of the database with that of the newest backup. A missing, empty or broken data directory is restored; a broken one is first moved to `<data-dir>.broken-<time>`. The command refuses a directory that belongs to another cluster or is in use by a running etcd. Use it in ExecStartPre, in an init container, or by hand.',
    zh: '按 etcd 的读取方式检查数据目录：WAL、raft 快照、数据库页、与最新备份的 revision。健康则保持不变；缺失或为空则恢复；损坏则移到 <data-dir>.broken-<时间> 后恢复；属于其他集群或正在运行的 etcd 则拒绝。适用于 ExecStartPre、init 容器和手动执行。',
  },
  flags: ensureFlags,
  help: {
    about: {
      en: 'Checks a data directory before etcd starts, and restores it if it is missing, empty or broken. A broken directory is moved aside first. Use it in ExecStartPre or an init container.',
      zh: '在 etcd 启动前检查数据目录：缺失或为空则恢复，损坏则先移到一旁再恢复。适用于 ExecStartPre 和 init 容器。',
    },
    flags: ['dataDir', 'check', 'allowNew', 'quick', 'yes'],
    instead: [
      { command: 'recover member', en: 'when the other members are still running', zh: '其他成员仍在运行时' },
      { command: 'restore', en: 'to restore an earlier point in time by hand', zh: '要手动恢复到较早的时间点' },
    ],
  },
  examples: [
    {
      command: 'etcd-ops ensure --data-dir /var/lib/etcd --bucket /var/backups/etcd --cluster-name prod --yes',
      en: 'in ExecStartPre of etcd.service, or in an init container',
      zh: '用作 etcd.service 的 ExecStartPre 或 init 容器',
    },
    {
      command: 'etcd-ops ensure --data-dir /var/lib/etcd --bucket /var/backups/etcd --cluster-name prod --check',
      en: 'only check, without restoring',
      zh: '只检查',
    },
    {
      command: 'etcd-ops ensure --data-dir /var/lib/etcd --cluster-name prod --allow-new --yes',
      en: 'also allow the first start, when there is no backup yet',
      zh: '首次启动、尚无备份时也适用',
    },
  ],
  uses: ({ options }) => ({
    // This command runs unattended before etcd starts, so the repository must be specified explicitly instead of being discovered.
    repository: 'named',
    flushes: true,
    writes: when(!options.check, { options: ['dataDir'] }),
    idle: idleHistoryFlags(options),
  }),
  purpose: () => 'restore',
  exitCodes: [4, 5, 6, 7, 9, 12, 13],
  run: async (options) => {
    const { runEnsure } = await import('./run-ensure.ts');
    await runEnsure(options);
  },
});
