import { defineCommand } from '../options/define-command.ts';
import { boolean, count, duration, file } from '../options/flag.ts';
import { outputFlags } from '../options/general-flags.ts';
import { natsFlags, natsOpsFlags } from '../options/nats-options.ts';
import { presetFlags } from '../options/preset-option.ts';

/** `etcd-ops apply`: sets the clusters of a file, for services that run as separate processes. */
export const applyCommand = defineCommand({
  name: 'apply',
  task: 'fleet',
  summary: { en: 'register the clusters of a file with a fleet', zh: '向各服务下发要备份的集群' },
  description: {
    en: 'Compares a YAML file, in the format of `up`, with the fleet on NATS. It prints each change with its consequence, checks that all fit, and then makes them. Running services follow at once. Clusters missing from the file stay unless --prune is given.',
    zh: '比较 YAML 文件（与 `up` 相同）与 NATS 上的现状，显示每项更改及其后果，确认全部可行后再执行。运行中的服务立即生效。不加 --prune 时，文件中没有的集群保持不变。',
  },
  flags: {
    config: file({
      default: 'etcd-ops.yaml',
      en: 'file of clusters; see docs/operations/fleet.md',
      zh: '集群配置文件；完整示例见 docs/zh/operations/fleet.md',
      notInFile: true,
    }),
    replicas: count({
      defaultText: { en: 'as the fleet has; 1 in a new one', zh: '保持现有数量；新建时为 1' },
      en: 'copies of each stream: 3 with three NATS nodes',
      zh: '每个流的副本数：三节点 NATS 用 3',
    }),
    prune: boolean({
      en: 'stop managing clusters missing from the file; their backups stay',
      zh: '不再备份文件中没有的集群；已有备份保留',
    }),
    console: boolean({
      en: 'also create what the console needs (`service gateway`): users, ended sessions and the audit',
      zh: '同时创建控制台（`service gateway`）所需的用户、已结束会话与审计存储',
    }),
    plan: boolean({
      en: 'only print what would change in the running fleet, and what follows',
      zh: '只显示运行中的服务将发生的更改及其后果',
      notInFile: true,
    }),
    check: boolean({
      aliases: ['dry-run'],
      en: 'only check the file and the files it names on this host',
      zh: '只读取并检查配置文件，以及其中引用的本机文件',
    }),
    wait: duration({
      default: '0s',
      en: 'while NATS does not answer, try again for this long',
      zh: 'NATS 无响应时持续重试的时长',
    }),
    ...presetFlags,
    ...natsFlags,
    ...natsOpsFlags,
    ...outputFlags,
  },
  help: {
    flags: ['config', 'plan', 'check', 'prune', 'replicas'],
    instead: [
      { command: 'up', en: 'to run the services, too', zh: '还要同时运行各服务' },
      { command: 'cluster', en: 'to change one cluster without a file', zh: '要不用文件而修改单个集群' },
    ],
  },
  examples: [
    {
      command: 'etcd-ops apply --config clusters.yaml --nats nats://10.0.0.5:4222',
      en: 'register the clusters of the file',
      zh: '登记文件中的集群',
    },
    {
      command: 'etcd-ops apply --config clusters.yaml --nats nats://10.0.0.5:4222 --plan',
      en: 'only show what would change',
      zh: '只显示将发生的更改',
    },
    {
      command: 'etcd-ops apply --config clusters.yaml --nats nats://10.0.0.5:4222 --prune',
      en: 'also stop backing up clusters that the file no longer has',
      zh: '同时停止备份文件中已没有的集群',
    },
  ],
  exitCodes: [10],
  run: async (options) => {
    const { runApply } = await import('../fleet/run-apply.ts');
    await runApply(options);
  },
});
