import { alarmFlags } from '../options/alarm-options.ts';
import { defineCommand } from '../options/define-command.ts';
import { boolean, clusterName, count, directory, duration, file, text, texts } from '../options/flag.ts';
import { etcdFlags } from '../options/etcd-options.ts';
import { outputFlags, yesFlags } from '../options/general-flags.ts';
import { natsFlags } from '../options/nats-options.ts';
import { packingFlags } from '../options/packing-options.ts';
import { repositoryFlags, uploadFlags } from '../options/repository-options.ts';
import { lockFlags, retentionFlags } from '../options/retention-options.ts';
import { gcPeriodFlag, scheduleFlags } from '../options/schedule-options.ts';

// A password given here would have to be stored in NATS: specs name files, never secrets.
const { etcdPassword: _, ...reachFlags } = etcdFlags;

/**
 * Flags whose defaults for a fleet differ from those of `snapshot`. They equal the defaults of a clusters file, so that a cluster gets the
 * same settings either way.
 */
const fleetFlags = {
  etcdConnectionTimeout: duration({ ...etcdFlags.etcdConnectionTimeout, default: '10s' }),
  etcdSnapshotTimeout: duration({ ...etcdFlags.etcdSnapshotTimeout, default: '1h' }),
  schedule: text({
    ...scheduleFlags.schedule,
    default: '@daily',
    en: `${scheduleFlags.schedule.en}; long chains get a full earlier`,
    zh: `${scheduleFlags.schedule.zh}；备份链过长时会提前做全量备份`,
  }),
  defragSchedule: text({ ...scheduleFlags.defragSchedule, default: 'never' }),
  timezone: text({ ...scheduleFlags.timezone, default: 'UTC', defaultText: { en: 'UTC', zh: 'UTC' } }),
};

/** `etcd-ops cluster add|edit|remove|list|show`: manages the backed-up clusters while the services run. */
export const clusterCommand = defineCommand({
  name: 'cluster',
  task: 'fleet',
  summary: {
    en: 'add, edit, remove, list or show clusters while the services run',
    zh: '在服务运行时添加、编辑、移除、列出或查看集群',
  },
  description: {
    en: 'Manages the clusters of a fleet (--nats) or of the daemon of --state-dir; running services follow within seconds. add takes the flags of `snapshot`, or a file of one or many clusters. edit changes the fields of --set and --unset, unless the configuration changed meanwhile. remove stops backups and keeps existing ones. Clusters of a file follow that file at the next apply; those added here stay.',
    zh: '修改要备份的集群：位于 --nats 指定的 NATS，或 --state-dir 的守护进程的内置 NATS。运行中的服务数秒内生效，无需重启。add 使用与 `snapshot` 相同的参数，或包含一个或多个集群的文件。edit 修改 --set、--unset 所指的字段；若他人已先修改则不做任何改动。remove 停止备份，已有备份保留。此处添加的集群不受 `up`、`apply` 读取的文件影响；文件中的集群在下次应用该文件时以文件为准。',
  },
  argument: {
    name: 'action',
    required: true,
    choices: ['add', 'edit', 'remove', 'list', 'show'],
    en: 'what is done: add, edit, remove, list or show',
    zh: '操作：add、edit、remove、list 或 show',
  },
  flags: {
    file: file({
      short: 'f',
      en: 'add, edit: the cluster as YAML or JSON, in the format of `up`; - is standard input; add also accepts a file of many clusters',
      zh: 'add、edit：YAML 或 JSON 格式的集群配置，写法与 `up` 的文件相同；- 为标准输入；add 也接受整个集群文件',
      notInFile: true,
    }),
    set: texts({
      value: 'path=value',
      en: 'edit: new YAML value of a field, such as snapshots.schedule="0 * * * *"',
      zh: 'edit：字段的新值，如 snapshots.schedule="0 * * * *"；值为 YAML',
      notInFile: true,
    }),
    unset: texts({
      value: 'path',
      en: 'edit: reset a field to its default, or remove it',
      zh: 'edit：将字段恢复为新集群的默认值或删除',
      notInFile: true,
    }),
    revision: count({
      value: 'revision',
      en: 'edit, remove: only if the configuration still has this revision, as printed by show',
      zh: 'edit、remove：仅当集群配置仍为该版本（见 show）时执行',
      notInFile: true,
    }),
    label: texts({
      value: 'key=value',
      en: 'add: a label; list: only clusters with it',
      zh: 'add：标签；list：只列出带有该标签的集群',
    }),
    check: boolean({
      en: 'add, edit: fail if etcd cannot be reached; by default that is a warning',
      zh: 'add、edit：无法连接 etcd 时失败；否则仅警告',
      notInFile: true,
    }),
    dryRun: boolean({
      en: 'add, edit, remove: only show the change',
      zh: 'add、edit、remove：只显示将要做的事',
      notInFile: true,
    }),
    ...reachFlags,
    ...repositoryFlags,
    clusterName: clusterName({
      section: 'repository',
      value: 'name',
      en: 'name of the cluster and its repository',
      zh: '集群名称，也是其仓库名称',
    }),
    ...uploadFlags,
    ...scheduleFlags,
    ...alarmFlags,
    ...fleetFlags,
    ...retentionFlags,
    ...lockFlags,
    ...gcPeriodFlag,
    ...packingFlags,
    stateDir: directory({
      section: 'daemon',
      en: 'state directory of the daemon',
      zh: '守护进程的状态目录',
      defaultText: {
        en: '<bucket>/.etcd-ops/up, else that of `snapshot`',
        zh: '<bucket>/.etcd-ops/up，否则为 `snapshot` 的',
      },
    }),
    ...natsFlags,
    nats: {
      ...natsFlags.nats,
      defaultText: { en: 'the private server of --state-dir', zh: '--state-dir 的内置 NATS' },
    },
    ...yesFlags,
    ...outputFlags,
  },
  help: {
    about: {
      en: 'Manages which clusters a daemon or fleet backs up. Running services follow within seconds.',
      zh: '管理守护进程或多集群部署要备份哪些集群。运行中的服务数秒内生效。',
    },
    flags: ['clusterName', 'nats'],
    instead: [
      { command: 'apply', en: 'to keep the clusters in a file', zh: '要用文件管理集群' },
      { command: 'members', en: 'to change the members of an etcd', zh: '要更改 etcd 的成员' },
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
        summary: { en: 'change its settings', zh: '修改其设置' },
        about: {
          en: 'Changes the settings of a cluster. A cluster of a file follows that file again at the next apply.',
          zh: '修改集群的设置。来自文件的集群在下次应用该文件时仍以文件为准。',
        },
        flags: ['clusterName', 'set', 'unset', 'dryRun'],
      },
      remove: {
        summary: { en: 'stop backing it up', zh: '停止备份' },
        about: {
          en: 'Stops the backups of a cluster. The existing ones stay.',
          zh: '停止备份某个集群，已有备份保留。',
        },
        flags: ['clusterName', 'dryRun', 'yes'],
      },
      list: {
        summary: { en: 'list the clusters', zh: '列出集群' },
        about: { en: 'Lists the clusters that are backed up.', zh: '列出正在备份的集群。' },
        flags: ['label', 'output'],
      },
      show: {
        summary: { en: 'print the settings of one', zh: '输出某个集群的设置' },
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
      en: 'the clusters of one kind',
      zh: '列出某一类集群',
    },
    { command: 'etcd-ops cluster show --cluster-name prod', en: 'the settings of one cluster', zh: '某个集群的设置' },
    { command: 'etcd-ops cluster remove --cluster-name prod', en: 'stop its backups', zh: '停止其备份' },
  ],
  exitCodes: [8, 10],
  run: async (options, action) => {
    const { runCluster } = await import('../fleet/run-cluster.ts');
    await runCluster(options, action as 'add' | 'edit' | 'remove' | 'list' | 'show');
  },
});
