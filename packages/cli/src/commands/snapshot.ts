import { alarmFlags, notifyFlags } from '../options/alarm-options.ts';
import { consoleFlags } from '../options/console-options.ts';
import { defineCommand } from '../options/define-command.ts';
import { boolean, directory, text } from '../options/flag.ts';
import { etcdFlags } from '../options/etcd-options.ts';
import { onceLogFlags, outputFlags, progressFlags } from '../options/general-flags.ts';
import { withFilesFlags } from '../options/host-files-options.ts';
import { identityFlags, packingFlags } from '../options/packing-options.ts';
import { rehearsalFlags } from '../options/rehearsal-options.ts';
import { restoreRootFlags } from '../options/restore-root-options.ts';
import { metricsFlags } from '../options/metrics-options.ts';
import { natsFlags } from '../options/nats-options.ts';
import { repositoryFlags, uploadFlags } from '../options/repository-options.ts';
import { lockFlags, retentionFlags } from '../options/retention-options.ts';
import { gcPeriodFlag, scheduleFlags } from '../options/schedule-options.ts';
import { serviceEndpointFlags } from '../options/unneeded-flags.ts';
import { offsiteFlags } from '../options/offsite-options.ts';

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
  ...identityFlags,
  ...withFilesFlags,
  ...alarmFlags,
  stateDir: directory({
    section: 'daemon',
    defaultText: {
      en: '<bucket>/.etcd-ops/<cluster>; .etcd-ops/<bucket>/<cluster> for object storage',
      zh: '<bucket>/.etcd-ops/<cluster>；对象存储为 .etcd-ops/<bucket>/<cluster>',
    },
    en: 'data directory of the private NATS server',
    zh: '内置 NATS 的数据目录',
  }),
};

/** `etcd-ops snapshot`: backs up one cluster until it is stopped. Flags and defaults are those of the README of the Go etcd-ops. */
export const snapshotCommand = defineCommand({
  name: 'snapshot',
  task: 'backup',
  summary: { en: 'back up a cluster continuously, or once', zh: '持续备份一个集群，或只备份一次' },
  description: {
    en: 'Backs up one etcd cluster until stopped: full snapshots on schedule, and every change between them. SIGTERM stores the last delta first.',
    zh: '持续备份一个 etcd 集群：定期全量备份，并记录其间的每一次变更。收到 SIGTERM 时写完最后一个增量备份再退出。',
  },
  flags: {
    once: boolean({
      en: 'store one full and the changes since the last backup, then exit; needs no daemon',
      zh: '只做一次全量备份（并补齐上次备份以来的增量）后退出；无需守护进程',
    }),
    likeDaemon: boolean({
      en: 'add one full to existing backups, with their recorded compression and confirmed recipients; finds them as status does',
      zh: '按已记录的压缩设置与已确认的接收者，为现有备份追加一个全量备份；查找方式与 status 相同',
      notInFile: true,
    }),
    allowStale: boolean({
      en: 'also take a full from a member without quorum: the last backup of a failing cluster',
      zh: '集群失去法定人数时也从存活成员备份：濒临失效的集群的最后一次备份',
      warning: {
        en: 'a full of a member without a quorum may lack what the cluster acknowledged',
        zh: '无法定人数的成员的备份可能缺少集群已确认的写入',
      },
    }),
    standby: boolean({
      en: 'wait while another daemon backs this cluster up to the same place, and take over when it is gone',
      zh: '已有守护进程在备份该集群到同一位置时待命，待其停止后接管',
    }),
    retireStandby: text({
      value: 'host',
      en: 'stop reporting that the standby of this host does not run, and exit',
      zh: '不再报告该主机的待命守护进程未运行，然后退出',
      notInFile: true,
    }),
    ...backupSettingFlags,
    ...notifyFlags,
    http: text({
      section: 'daemon',
      form: 'ascii',
      value: 'host:port',
      default: '127.0.0.1:0',
      en: 'address for /livez, /readyz and /metrics',
      zh: '/livez、/readyz 和 /metrics 的监听地址',
    }),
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
  },
  help: {
    flags: ['endpoints', 'bucket', 'clusterName', 'preset', 'notifyUrl', 'ui'],
    instead: [
      { command: 'backup', en: 'to add one backup now, and name it', zh: '要立即追加一次备份并为其命名' },
      { command: 'up', en: 'to back up several clusters in one process', zh: '要在一个进程中备份多个集群' },
    ],
  },
  examples: [
    {
      command: 'etcd-ops snapshot --preset recommended --bucket /var/backups/etcd --cluster-name prod',
      en: 'the etcd on this host',
      zh: '备份本机的 etcd',
    },
    {
      command:
        'etcd-ops snapshot --preset recommended --endpoints https://10.0.0.1:2379 --cacert ca.crt --cert client.crt --key client.key --bucket s3://backups --cluster-name prod',
      en: 'a cluster with TLS, into S3',
      zh: '把启用 TLS 的集群备份到 S3',
    },
    {
      command: 'etcd-ops snapshot --once --bucket /var/backups/etcd --cluster-name prod',
      en: 'one backup now, then exit',
      zh: '立即备份一次后退出',
    },
    {
      command:
        'etcd-ops snapshot --encryption-recipients age1ql3z7hjy54pw3hyww5ayyfg7zqgvc7w3j2elw8zmrj2kg5sfn9aqmcac8p',
      en: 'encrypted to a public key from `age-keygen`',
      zh: '加密给 age-keygen 生成的密钥：只有持有私钥者才能恢复',
    },
    {
      command:
        'etcd-ops snapshot --with-files /etc/kubernetes --files-recipients age1lggyhqrw2nlhcxprm67z43rta597azn8gknawjehu9d9dl0jq3yqqvfafg',
      en: 'with the certificates, keys and manifests of this control-plane host',
      zh: '连同本控制平面主机的证书、密钥和清单一并备份',
    },
    {
      command: 'etcd-ops snapshot --schedule "0 * * * *" --delta-snapshot-period 5s --enable-compression',
      en: 'fulls every hour, deltas every five seconds',
      zh: '每小时全量备份，每 5 秒增量备份，开启压缩',
    },
  ],
  // `snapshot --once` may read a daemon's configuration file, which sets `standby`. So only --standby on the command line is a conflict.
  check: ({ given, options }) => {
    if (options['once'] !== true || !given.some(({ named }) => named.key === 'standby')) return [];
    const message = { en: '--standby and --once cannot be given together', zh: '--standby 与 --once 不能同时使用' };
    return [{ message, remedy: { en: 'Remove one of them.', zh: '请去掉其中一个。' } }];
  },
  exitCodes: [8, 9, 10, 12],
  run: async (options) => {
    if (options.sealFiles) {
      return await (await import('../daemon/run-seal-files.ts')).runSealFiles(options);
    }
    if (options.retireStandby !== undefined) {
      return await (await import('../daemon/run-retire-standby.ts')).runRetireStandby(options, options.retireStandby);
    }
    if (options.likeDaemon) return await (await import('../first-backup/run-extra-full.ts')).runExtraFull(options);
    const { runSnapshot } = await import('../daemon/run-snapshot.ts');
    await runSnapshot(options, options.ui ? (await import('../ui/with-console.ts')).withConsole(options) : undefined);
  },
});
