import { isOn, when } from '../options/common-uses.ts';
import { defineCommand } from '../options/define-command.ts';
import { applyFlags } from './apply-flags.ts';

/** `etcd-ops apply`: sets the clusters of a file, for services that run as separate processes. */
export const applyCommand = defineCommand({
  name: 'apply',
  task: 'fleet',
  summary: { en: 'register the clusters of a file with a fleet', zh: '向各服务下发要备份的集群' },
  description: {
    en: 'Compares a YAML file, in the format of `up`, with the fleet on NATS. It prints each change with its consequence, checks that all fit, and then makes them. Running services follow at once. Clusters missing from the file stay unless --prune is given.',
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
  uses: ({ options }) => ({ writes: when(!isOn(options, 'check', 'plan'), 'fleet') }),
  exitCodes: [10],
  run: async (options) => {
    const { runApply } = await import('./run-apply.ts');
    await runApply(options);
  },
});
