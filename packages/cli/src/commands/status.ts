import { asOfFlags } from '../options/as-of-option.ts';
import { defineCommand } from '../options/define-command.ts';
import { directory } from '../options/flag.ts';
import { outputFlags } from '../options/general-flags.ts';
import { natsFlags, natsOpsFlags } from '../options/nats-options.ts';
import { repositoryFlags } from '../options/repository-options.ts';

/** `etcd-ops status`: shows the state of the running daemon. */
export const statusCommand = defineCommand({
  name: 'status',
  task: 'monitor',
  summary: { en: 'show whether all is well, and what to do if not', zh: '查看是否一切正常，以及该怎么办' },
  description: {
    en: 'Shows capture and its lag, last and next tasks, and failures of the running daemon, or with --nats of a fleet, and the state of the repository. Without a daemon it shows only the repository and returns exit code 10.',
    zh: '查询正在运行的守护进程（或用 --nats 查询整套服务）：已捕获到哪个 revision、落后多少、最近的任务、下次计划与错误；并读取仓库。没有守护进程时只显示仓库内容，退出码为 10。',
  },
  flags: {
    stateDir: directory({
      en: 'state directory of the daemon',
      zh: '守护进程的状态目录',
      defaultText: { en: '<bucket>/.etcd-ops/<cluster>', zh: '<bucket>/.etcd-ops/<cluster>' },
    }),
    ...repositoryFlags,
    ...asOfFlags,
    ...natsFlags,
    nats: {
      ...natsFlags.nats,
      defaultText: { en: 'the private server of --state-dir', zh: '--state-dir 的内置 NATS' },
    },
    ...natsOpsFlags,
    ...outputFlags,
  },
  help: {
    flags: ['clusterName', 'bucket', 'output'],
    instead: [
      {
        command: 'check',
        en: 'for monitoring: its exit code tells of each failure',
        zh: '用于监控：退出码反映每种故障',
      },
      { command: 'members', en: 'to see each member of the cluster', zh: '想查看集群的每个成员' },
      { command: 'list', en: 'to see each backup', zh: '想查看每个备份' },
    ],
  },
  examples: [
    { command: 'etcd-ops status', en: 'beside the daemon', zh: '在守护进程所在的主机上' },
    {
      command: 'etcd-ops status --bucket /var/backups/etcd --cluster-name prod',
      en: 'one cluster, by its backups',
      zh: '按备份位置指定集群',
    },
    {
      command: 'etcd-ops status --nats nats://10.0.0.5:4222 -o json',
      en: 'all clusters of a fleet, for programs',
      zh: '全部集群，JSON 输出',
    },
  ],
  exitCodes: [10],
  run: async (options) => {
    const { runStatus } = await import('../status/run-status.ts');
    await runStatus(options);
  },
});
