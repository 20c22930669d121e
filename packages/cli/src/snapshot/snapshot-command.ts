import { snapshotFlags } from '../daemon/snapshot-flags.ts';
import { CONSOLE_SCOPE, idleIf, isOn, when } from '../options/common-uses.ts';
import { defineCommand } from '../options/define-command.ts';
import { etcdFlags } from '../options/etcd-options.ts';
import { READ_BACKUPS } from '../options/inherited-flags.ts';
import { valueFor, verbOfOtherTool } from '../options/near-misses.ts';

/** `etcd-ops snapshot`: backs up one cluster until it is stopped. Flags and defaults are those of the README of the Go etcd-ops. */
export const snapshotCommand = defineCommand({
  name: 'snapshot',
  task: 'backup',
  summary: { en: 'back up a cluster continuously, or once', zh: '持续备份一个集群，或只备份一次' },
  description: {
    en: 'Backs up one etcd cluster until it is stopped: full snapshots on a schedule, and every change between them. On SIGTERM, it uploads the last delta and exits.',
    zh: '持续备份一个 etcd 集群：定期全量备份，并记录其间的每一次变更。收到 SIGTERM 时写完最后一个增量备份再退出。',
  },
  flags: snapshotFlags,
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
      en: 'back up the etcd on this host',
      zh: '备份本机的 etcd',
    },
    {
      command:
        'etcd-ops snapshot --preset recommended --endpoints https://10.0.0.1:2379 --cacert ca.crt --cert client.crt --key client.key --bucket s3://backups --cluster-name prod',
      en: 'back up a cluster with TLS to S3',
      zh: '把启用 TLS 的集群备份到 S3',
    },
    {
      command: 'etcd-ops snapshot --once --bucket /var/backups/etcd --cluster-name prod',
      en: 'take one backup now, then exit',
      zh: '立即备份一次后退出',
    },
    {
      command:
        'etcd-ops snapshot --encryption-recipients age1ql3z7hjy54pw3hyww5ayyfg7zqgvc7w3j2elw8zmrj2kg5sfn9aqmcac8p',
      en: 'encrypt the backups with a public key from `age-keygen`',
      zh: '加密给 age-keygen 生成的密钥：只有持有私钥者才能恢复',
    },
    {
      command:
        'etcd-ops snapshot --with-files /etc/kubernetes --files-recipients age1lggyhqrw2nlhcxprm67z43rta597azn8gknawjehu9d9dl0jq3yqqvfafg',
      en: 'also back up the certificates, keys and manifests of this control-plane host',
      zh: '连同本控制平面主机的证书、密钥和清单一并备份',
    },
    {
      command: 'etcd-ops snapshot --schedule "0 * * * *" --delta-snapshot-period 5s --enable-compression',
      en: 'take a full snapshot every hour, and a delta every five seconds',
      zh: '每小时全量备份，每 5 秒增量备份，开启压缩',
    },
  ],
  // --once conflicts with --standby only if --standby is on the command line. `snapshot --once` may read a daemon's configuration file,
  // which also sets `standby`.
  check: ({ given, options }) => {
    if (options['once'] !== true || !given.some(({ named }) => named.key === 'standby')) return [];
    const message = { en: '--standby and --once cannot be given together', zh: '--standby 与 --once 不能同时使用' };
    return [{ message, remedy: { en: 'Remove one of them.', zh: '请去掉其中一个。' } }];
  },
  // `uses` declares what the shared code must find before `run`, and which flags have no effect (`idle`).
  uses: ({ options }) => ({
    repository: isOn(options, 'likeDaemon', 'retireStandby') ? 'finds' : 'creates',
    etcd: 'of-backups',
    writes: 'repository',
    logs: true,
    isDaemon: !options.once,
    copiesOffsite: when(options.once || options.likeDaemon, 'backup'),
    idle: idleIf(options.once, {
      sections: ['notify'],
      options: ['http', 'metricsCompat', 'restoreRoot', 'proofEtcd', 'proofCommand'],
      because: { en: '--once starts no daemon', zh: '--once 不启动守护进程' },
    }),
  }),
  flagScopes: [CONSOLE_SCOPE, { options: ['progress', 'output'], needs: ['once'] }],
  inherits: () => ({ ...READ_BACKUPS, ...etcdFlags }),
  // The command takes no argument. These rules guess what an unexpected word means, and suggest the right flag.
  strayWords: [
    verbOfOtherTool,
    valueFor('address', '--endpoints'),
    valueFor('snapshotFile', 'restore --to-file'),
    valueFor('yamlFile', '--config'),
    valueFor('path', '--bucket'),
  ],
  exitCodes: [8, 9, 10, 12],
  run: async (options) => {
    // Three flags select a one-off job instead of the daemon.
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
