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
    en: 'Checks what etcd will read: log, raft snapshot, database pages, and the revision against the newest backup. Restores a missing, empty or broken directory, after moving a broken one to `<data-dir>.broken-<time>`. Refuses that of another cluster or of a running etcd. For ExecStartPre, init containers and manual use.',
    zh: '按 etcd 的读取方式检查数据目录：WAL、raft 快照、数据库页、与最新备份的 revision。健康则保持不变；缺失或为空则恢复；损坏则移到 <data-dir>.broken-<时间> 后恢复；属于其他集群或正在运行的 etcd 则拒绝。适用于 ExecStartPre、init 容器和手动执行。',
  },
  flags: ensureFlags,
  help: {
    about: {
      en: 'Checks a data directory before etcd starts. It restores one that is missing or empty, and one that is broken after moving it aside. It is meant for ExecStartPre and init containers.',
      zh: '在 etcd 启动前检查数据目录：缺失或为空则恢复，损坏则先移到一旁再恢复。适用于 ExecStartPre 和 init 容器。',
    },
    flags: ['dataDir', 'check', 'allowNew', 'quick', 'yes'],
    instead: [
      { command: 'recover member', en: 'when the other members still run', zh: '其他成员仍在运行时' },
      { command: 'restore', en: 'to restore an earlier moment by hand', zh: '要手动恢复到较早的时刻' },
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
      en: 'only look',
      zh: '只检查',
    },
    {
      command: 'etcd-ops ensure --data-dir /var/lib/etcd --cluster-name prod --allow-new --yes',
      en: 'also on the first start, when there is no backup yet',
      zh: '首次启动、尚无备份时也适用',
    },
  ],
  uses: ({ options }) => ({
    // It runs unattended before etcd starts, so it must not take the backups of whichever cluster is known.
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
