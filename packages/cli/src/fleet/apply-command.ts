import { isOn, when } from '../options/common-uses.ts';
import { defineCommand } from '../options/define-command.ts';
import { applyFlags } from './apply-flags.ts';

/** `etcd-ops apply`: registers the clusters in a configuration file with a fleet, whose services run as separate processes. */
export const applyCommand = defineCommand({
  name: 'apply',
  task: 'fleet',
  summary: { en: 'register the clusters in a file with a fleet', zh: '把文件中的集群登记到多集群部署' },
  description: {
    en: 'Compares a YAML file (in the format that `up` uses) with the configuration of the fleet in NATS. It prints each change with its effect, checks that all changes can be made, and then applies them. Running services pick up the changes immediately. Clusters that are not in the file are kept unless you pass --prune.',
    zh: '比较 YAML 文件（与 `up` 相同）与 NATS 上的现状，显示每项更改及其后果，确认全部可行后再执行。运行中的服务立即生效。不加 --prune 时，文件中没有的集群保持不变。',
  },
  flags: applyFlags,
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
      en: 'register the clusters in the file',
      zh: '登记文件中的集群',
    },
    {
      command: 'etcd-ops apply --config clusters.yaml --nats nats://10.0.0.5:4222 --plan',
      en: 'only show what would change',
      zh: '只显示将发生的更改',
    },
    {
      command: 'etcd-ops apply --config clusters.yaml --nats nats://10.0.0.5:4222 --prune',
      en: 'also stop backing up clusters that were removed from the file',
      zh: '同时停止备份文件中已没有的集群',
    },
  ],
  uses: ({ options }) => ({ writes: when(!isOn(options, 'check', 'plan'), 'fleet') }),
  exitCodes: [10],
  run: async (options) => {
    const { runApply } = await import('./run-apply.ts');
    await runApply(options);
  },
});
