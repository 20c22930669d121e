import { isOn } from '../options/common-uses.ts';
import { defineCommand } from '../options/define-command.ts';
import { READ_BACKUPS } from '../options/inherited-flags.ts';
import { natsOpsFlags } from '../options/nats-options.ts';
import { valueFor } from '../options/near-misses.ts';
import { statusFlags } from './status-flags.ts';

const { endpoints, cacert, cert, key } = statusFlags;

export const statusCommand = defineCommand({
  name: 'status',
  task: 'monitor',
  summary: { en: 'show current problems, and how to fix them', zh: '查看是否一切正常，以及该怎么办' },
  description: {
    en: 'Lists problems with the cluster and its backups, and alarms about deleted keys. The most urgent come first, each with a command to run. It then shows the newest restorable point in time, the last test restore, and how long a recovery takes. It reads the repository, and queries the daemon on this host, or a fleet with --nats. On a machine without a daemon, it shows which host runs the active daemon. The suggested commands include your flags for the store, etcd and the key. It exits with code 8 if the verdict is critical, with 9 if the store cannot be read, and with 10 if it finds neither backups nor a daemon. Warnings give 0.',
    zh: '列出集群、备份与删除告警的问题，最紧急的在前，每个问题都附有处理命令；然后说明可恢复到何时、最近一次恢复测试的时间、恢复需要多久。它读取仓库，并查询本机的守护进程（或用 --nats 查询整套服务）；在其他主机上，则从仓库得知由哪台主机备份。输出的命令会带上存储、etcd 与密钥的参数。结论为严重时退出码为 8；无法读取存储时为 9；既没有找到备份也没有找到守护进程时为 10；只有警告时为 0。',
  },
  flags: statusFlags,
  help: {
    flags: ['clusterName', 'bucket', 'verbose', 'output'],
    instead: [
      {
        command: 'check',
        en: 'to test etcd, the store and the backups one by one',
        zh: '想逐项检查 etcd、存储与备份',
      },
      { command: 'members', en: 'to see each member of the cluster', zh: '想查看集群的每个成员' },
      { command: 'list', en: 'to see each backup', zh: '想查看每个备份' },
    ],
  },
  examples: [
    { command: 'etcd-ops status', en: 'on the host where the daemon runs', zh: '在守护进程所在的主机上' },
    {
      command: 'etcd-ops status --bucket /var/backups/etcd --cluster-name prod',
      en: 'one cluster, by the location of its backups',
      zh: '按备份位置指定集群',
    },
    {
      command: 'etcd-ops status --nats nats://10.0.0.5:4222 -o json',
      en: 'all clusters of a fleet, as JSON',
      zh: '全部集群，JSON 输出',
    },
  ],
  uses: ({ options }) => ({ repository: 'finds', fleet: 'all-clusters', takesNats: !isOn(options, 'storeAsOf') }),
  inherits: () => ({ ...READ_BACKUPS, ...natsOpsFlags, endpoints, cacert, cert, key }),
  strayWords: [valueFor('address', '--endpoints'), valueFor('path', '--bucket'), valueFor('name', '--cluster-name')],
  exitCodes: [8, 9, 10],
  run: async (options) => {
    const { runStatus } = await import('./run-status.ts');
    await runStatus(options);
  },
});
