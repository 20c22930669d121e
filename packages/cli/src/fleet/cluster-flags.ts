import { alarmFlags } from '../options/alarm-options.ts';
import type { OptionsOf } from '../options/define-command.ts';
import { boolean, clusterName, count, directory, duration, file, text, texts } from '../options/flag.ts';
import { etcdFlags } from '../options/etcd-options.ts';
import { outputFlags, yesFlags } from '../options/general-flags.ts';
import { runningNatsFlags } from '../options/nats-options.ts';
import { encryptionChoiceFlags, packingFlags } from '../options/packing-options.ts';
import { repositoryFlags, uploadFlags } from '../options/repository-options.ts';
import { lockFlags, retentionFlags } from '../options/retention-options.ts';
import { gcPeriodFlag, scheduleFlags } from '../options/schedule-options.ts';
import { fieldWithDefault } from '../options/spec-fields.ts';

// There is no password flag, because the password would have to be stored in NATS. Cluster specs contain file paths, never secrets.
const { etcdPassword: _, ...reachFlags } = etcdFlags;

/**
 * Flags that have different defaults for a fleet than for `snapshot`. The fleet's defaults match those of a clusters file, so a cluster
 * gets the same settings whether it is added with flags or from a file.
 */
const fleetFlags = {
  etcdConnectionTimeout: duration({ ...etcdFlags.etcdConnectionTimeout, ...fieldWithDefault('timeouts.connectMs') }),
  etcdSnapshotTimeout: duration({ ...etcdFlags.etcdSnapshotTimeout, ...fieldWithDefault('timeouts.snapshotMs') }),
  schedule: text({
    ...scheduleFlags.schedule,
    default: '@daily',
    en: `${scheduleFlags.schedule.en}; a full snapshot is taken earlier if many deltas have accumulated since the previous one`,
    zh: `${scheduleFlags.schedule.zh}；备份链过长时会提前做全量备份`,
  }),
  defragSchedule: text({ ...scheduleFlags.defragSchedule, default: 'never' }),
  timezone: text({ ...scheduleFlags.timezone, default: 'UTC', defaultText: { en: 'UTC', zh: 'UTC' } }),
};

export const clusterFlags = {
  file: file({
    short: 'f',
    en: "only for `cluster add` and `cluster edit`: YAML or JSON file with the cluster's settings, in the format that `up` uses, or - for standard input. For `cluster add`, the file may list several clusters",
    zh: '仅用于 `cluster add` 和 `cluster edit`：YAML 或 JSON 格式的集群配置，写法与 `up` 的文件相同；- 为标准输入；用于 `cluster add` 时，文件中可以有多个集群',
    notInFile: true,
  }),
  set: texts({
    value: 'path=value',
    en: 'only for `cluster edit`: set a field to a YAML value, such as snapshots.schedule="0 * * * *"',
    zh: '仅用于 `cluster edit`：字段的新值，如 snapshots.schedule="0 * * * *"；值为 YAML',
    notInFile: true,
  }),
  unset: texts({
    value: 'path',
    en: 'only for `cluster edit`: reset a field to its default, or remove it',
    zh: '仅用于 `cluster edit`：将字段恢复为新集群的默认值或删除',
    notInFile: true,
  }),
  revision: count({
    value: 'revision',
    en: 'only for `cluster edit` and `cluster remove`: proceed only if the configuration still has this revision, which `cluster show` prints',
    zh: '仅用于 `cluster edit` 和 `cluster remove`：仅当集群配置仍为该版本（见 show）时执行',
    notInFile: true,
  }),
  label: texts({
    value: 'key=value',
    en: 'only for `cluster add` and `cluster list`: the label to give the new cluster, or to filter the list by',
    zh: '仅用于 `cluster add` 和 `cluster list`：为新集群设置的标签，或用于筛选列表的标签',
  }),
  check: boolean({
    en: 'only for `cluster add` and `cluster edit`: fail if etcd is unreachable, instead of printing a warning',
    zh: '仅用于 `cluster add` 和 `cluster edit`：无法连接 etcd 时失败；否则仅警告',
    notInFile: true,
  }),
  dryRun: boolean({
    en: 'only for `cluster add`, `cluster edit` and `cluster remove`: show the change without applying it',
    zh: '仅用于 `cluster add`、`cluster edit` 和 `cluster remove`：只显示将要做的事',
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
  ...encryptionChoiceFlags,
  stateDir: directory({
    section: 'daemon',
    en: 'state directory of the daemon',
    zh: '守护进程的状态目录',
    defaultText: {
      en: '~/.local/state/etcd-ops/<store>/up, or else the state directory of `snapshot`',
      zh: '~/.local/state/etcd-ops/<store>/up，否则为 `snapshot` 的状态目录',
    },
  }),
  ...runningNatsFlags,
  ...yesFlags,
  ...outputFlags,
};

export type ClusterCommandOptions = OptionsOf<typeof clusterFlags>;
