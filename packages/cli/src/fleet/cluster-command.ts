import { isOn, when } from '../options/common-uses.ts';
import { defineCommand } from '../options/define-command.ts';
import { ANY_VALUE } from '../options/flag-words.ts';
import { natsFlags } from '../options/nats-options.ts';
import { clusterFlags } from './cluster-flags.ts';

/** `etcd-ops cluster add|edit|remove|list|show`: manages the backed-up clusters while the services run. */
export const clusterCommand = defineCommand({
  name: 'cluster',
  task: 'fleet',
  summary: {
    en: 'add, edit, remove, list or show clusters while the services run',
    zh: '在服务运行时添加、编辑、移除、列出或查看集群',
  },
  description: {
    en: 'Manages the clusters that a fleet (--nats) or a daemon (--state-dir) backs up. Running services pick up changes within seconds. `add` takes the flags of `snapshot`, or a file with one or more clusters. `edit` changes the fields given with --set and --unset, and fails if the configuration was changed concurrently. `remove` stops the backups of a cluster, and keeps its existing backups. If a cluster was defined in a file for `apply`, the next `apply` resets the cluster to the settings in that file. A cluster that was added with this command stays, unless `apply` runs with --prune and its file omits the cluster.',
    zh: '修改要备份的集群：位于 --nats 指定的 NATS，或 --state-dir 的守护进程的内置 NATS。运行中的服务数秒内生效，无需重启。add 使用与 `snapshot` 相同的参数，或包含一个或多个集群的文件。edit 修改 --set、--unset 所指的字段；若他人已先修改则不做任何改动。remove 停止备份，已有备份保留。此处添加的集群会保留，除非 `apply` 加了 --prune 且文件中没有该集群；文件中的集群在下次应用该文件时以文件为准。',
  },
  argument: {
    name: 'action',
    required: true,
    choices: ['add', 'edit', 'remove', 'list', 'show'],
    en: 'the action: add, edit, remove, list or show',
    zh: '操作：add、edit、remove、list 或 show',
  },
  flags: clusterFlags,
  help: {
    about: {
      en: 'Manages which clusters a daemon or fleet backs up. Running services pick up changes within seconds.',
      zh: '管理守护进程或多集群部署要备份哪些集群。运行中的服务数秒内生效。',
    },
    flags: ['clusterName', 'nats'],
    instead: [
      { command: 'apply', en: 'to manage the clusters in a file', zh: '要用文件管理集群' },
      { command: 'members', en: 'to change the members of an etcd cluster', zh: '要更改 etcd 的成员' },
    ],
    actions: {
      add: {
        summary: { en: 'start backing up a cluster', zh: '开始备份一个集群' },
        about: {
          en: 'Adds a cluster, from the flags of `snapshot` or from a file.',
          zh: '按 `snapshot` 的参数或文件添加集群。',
        },
        flags: ['clusterName', 'endpoints', 'bucket', 'preset', 'file', 'check', 'dryRun'],
      },
      edit: {
        summary: { en: 'change the settings of a cluster', zh: '修改集群的设置' },
        about: {
          en: 'Changes the settings of a cluster. If the cluster comes from a file, the next apply resets it to the settings in that file.',
          zh: '修改集群的设置。来自文件的集群在下次应用该文件时仍以文件为准。',
        },
        flags: ['clusterName', 'set', 'unset', 'dryRun'],
      },
      remove: {
        summary: { en: 'stop backing up a cluster', zh: '停止备份一个集群' },
        about: {
          en: 'Stops backing up a cluster. Its existing backups are kept. To pause backups instead, see `etcd-ops help changes`.',
          zh: '停止备份某个集群，已有备份保留。如需暂停，见 `etcd-ops help changes`。',
        },
        flags: ['clusterName', 'dryRun', 'yes'],
      },
      list: {
        summary: { en: 'list the clusters', zh: '列出集群' },
        about: { en: 'Lists the clusters that are backed up.', zh: '列出正在备份的集群。' },
        flags: ['label', 'output'],
      },
      show: {
        summary: { en: 'print the settings of a cluster', zh: '输出某个集群的设置' },
        about: { en: 'Prints the settings of a cluster.', zh: '输出某个集群的设置。' },
        flags: ['clusterName', 'output'],
      },
    },
  },
  examples: [
    { command: 'etcd-ops cluster list', en: 'all clusters of the daemon', zh: '守护进程的全部集群' },
    {
      command: 'etcd-ops cluster add --file prod.yaml --nats nats://nats:4222',
      en: 'add a cluster to a fleet',
      zh: '向多集群部署添加一个集群',
    },
    {
      command: 'etcd-ops cluster edit --cluster-name prod --set snapshots.schedule="0 * * * *"',
      en: 'change a schedule without a restart',
      zh: '修改计划，无需重启',
    },
    {
      command:
        'etcd-ops cluster add --nats nats://nats:4222 --cluster-name prod --endpoints https://10.0.0.1:2379 --cacert /etc/pki/ca.crt --bucket /var/backups/etcd',
      en: 'add a cluster',
      zh: '从现在起备份一个新集群',
    },
    {
      command: 'etcd-ops cluster list --nats nats://nats:4222 --label env=production',
      en: 'list the clusters that have a label',
      zh: '列出带有某个标签的集群',
    },
    { command: 'etcd-ops cluster show --cluster-name prod', en: 'the settings of one cluster', zh: '某个集群的设置' },
    { command: 'etcd-ops cluster remove --cluster-name prod', en: 'stop backing up a cluster', zh: '停止备份一个集群' },
  ],
  uses: ({ options, words: [action] }) => ({
    fleet: 'all-clusters',
    writes: when(action !== 'list' && action !== 'show' && !isOn(options, 'check', 'dryRun'), 'fleet'),
  }),
  flagScopes: [
    { sections: ['etcd', 'upload', 'schedule', 'retention', 'alarm', 'compression', 'encryption'], actions: ['add'] },
    { options: ['file', 'check'], actions: ['add', 'edit'] },
    { options: ['set', 'unset'], actions: ['edit'] },
    { options: ['revision'], actions: ['edit', 'remove'] },
    { options: ['label'], actions: ['add', 'list'] },
    { options: ['dryRun'], actions: ['add', 'edit', 'remove'] },
  ],
  inherits: () => ({ stateDir: ANY_VALUE, ...natsFlags }),
  exitCodes: [8, 10],
  run: async (options, action) => {
    const { runCluster } = await import('./run-cluster.ts');
    await runCluster(options, action as 'add' | 'edit' | 'remove' | 'list' | 'show');
  },
});
