import { alarmFlags, notifyFlags } from '../options/alarm-options.ts';
import { consoleFlags } from '../options/console-options.ts';
import type { Flags, OptionsOf } from '../options/define-command.ts';
import { boolean, directory, text } from '../options/flag.ts';
import { etcdFlags } from '../options/etcd-options.ts';
import { onceLogFlags, outputFlags, progressFlags } from '../options/general-flags.ts';
import { withFilesFlags } from '../options/host-files-options.ts';
import { encryptionChoiceFlags, identityFlags, packingFlags } from '../options/packing-options.ts';
import { rehearsalFlags } from '../options/rehearsal-options.ts';
import { restoreRootFlags } from '../options/restore-root-options.ts';
import { httpFlags, metricsFlags } from '../options/metrics-options.ts';
import { natsFlags } from '../options/nats-options.ts';
import { repositoryFlags, uploadFlags } from '../options/repository-options.ts';
import { lockFlags, retentionFlags } from '../options/retention-options.ts';
import { gcPeriodFlag, scheduleFlags } from '../options/schedule-options.ts';
import { serviceEndpointFlags } from '../options/unneeded-flags.ts';
import { offsiteFlags } from '../options/offsite-options.ts';
import type { SavedOptions } from '../options/saved-options.ts';

/** The settings that a daemon and a single backup share. */
export const backupSettingFlags = {
  ...etcdFlags,
  ...repositoryFlags,
  ...uploadFlags,
  ...offsiteFlags,
  ...scheduleFlags,
  ...retentionFlags,
  ...lockFlags,
  ...gcPeriodFlag,
  ...packingFlags,
  ...encryptionChoiceFlags,
  ...identityFlags,
  ...withFilesFlags,
  ...alarmFlags,
  stateDir: directory({
    section: 'daemon',
    defaultText: {
      en: 'etcd-ops/<store>/<cluster> in XDG_STATE_HOME or ~/.local/state',
      zh: 'XDG_STATE_HOME 或 ~/.local/state 下的 etcd-ops/<store>/<cluster>',
    },
    en: 'data directory of the built-in NATS server',
    zh: '内置 NATS 的数据目录',
  }),
};

export const allowStaleFlag = {
  allowStale: boolean({
    en: 'allow a full snapshot from a member without a quorum, as the last backup of a failing cluster',
    zh: '集群失去法定人数时也从存活成员备份：濒临失效的集群的最后一次备份',
    warning: {
      en: 'a full snapshot from a member without a quorum may be missing writes that the cluster acknowledged',
      zh: '无法定人数的成员的备份可能缺少集群已确认的写入',
    },
  }),
};

export const snapshotFlags = {
  once: boolean({
    en: 'back up the changes since the last backup, take one full snapshot, and exit',
    zh: '只做一次全量备份（并补齐上次备份以来的增量）后退出；无需守护进程',
  }),
  likeDaemon: boolean({
    en: 'add one full snapshot to existing backups, which are found as `status` finds them. The snapshot uses the same compression. It is encrypted to the same public keys, except keys that this machine cannot confirm as yours',
    zh: '按已记录的压缩设置与已确认的接收者，为现有备份追加一个全量备份；查找方式与 status 相同',
    notInFile: true,
  }),
  ...allowStaleFlag,
  standby: boolean({
    en: 'wait while another daemon backs up this cluster to the same store, and become active if it stops (failover)',
    zh: '已有守护进程在备份该集群到同一存储时作为备用，待其停止后接管（故障转移）',
  }),
  retireStandby: text({
    value: 'host',
    en: 'stop reporting the standby daemon on the given host as missing, and exit',
    zh: '不再报告该主机的备用守护进程未运行，然后退出',
    notInFile: true,
  }),
  ...backupSettingFlags,
  ...notifyFlags,
  ...httpFlags,
  ...consoleFlags,
  ui: { ...consoleFlags.ui, conflicts: ['once'] },
  ...metricsFlags,
  ...restoreRootFlags,
  ...rehearsalFlags,
  ...natsFlags,
  ...onceLogFlags,
  ...outputFlags,
  progress: {
    ...progressFlags.progress,
    en: `with --once: ${progressFlags.progress.en}`,
    zh: `与 --once 同用：${progressFlags.progress.zh}`,
  },
  ...serviceEndpointFlags,
};

/** The command whose section of a configuration file holds the settings of the daemon. */
export const DAEMON_COMMAND: { name: string; flags: Flags } = { name: 'snapshot', flags: snapshotFlags };

export type SnapshotOptions = OptionsOf<typeof snapshotFlags> &
  Pick<SavedOptions, 'configPath'> & { verbose?: boolean };
