import { asOfFlags } from '../options/as-of-option.ts';
import { defineCommand } from '../options/define-command.ts';
import { directory } from '../options/flag.ts';
import { outputFlags } from '../options/general-flags.ts';
import { natsFlags, natsOpsFlags } from '../options/nats-options.ts';
import { repositoryFlags } from '../options/repository-options.ts';

/** `etcd-ops status`: shows the state of the running daemon. */
export const statusCommand = defineCommand({
  name: 'status',
  task: 'look',
  summary: {
    en: 'show the state of backups: captured, stored, failed, due next',
    zh: '查看备份状态：捕获进度、已保存的备份、错误与下次计划',
  },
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
  examples: [
    {
      command: 'etcd-ops status --bucket /var/backups/etcd --cluster-name prod',
      en: 'the daemon that backs up prod',
      zh: '备份 prod 的守护进程',
    },
    {
      command: 'etcd-ops status --nats nats://10.0.0.5:4222 -o json',
      en: 'all clusters of a fleet, for programs',
      zh: '整个集群的状态，JSON 输出',
    },
  ],
  exitCodes: [10],
  run: async (options) => {
    const { runStatus } = await import('../status/run-status.ts');
    await runStatus(options);
  },
});
