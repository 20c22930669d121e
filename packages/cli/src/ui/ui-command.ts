import type { Uses } from '../options/command-uses.ts';
import { isOn, KUBE_CONTEXT_SCOPE, when } from '../options/common-uses.ts';
import { defineCommand, type OptionsOf } from '../options/define-command.ts';
import { valueFor } from '../options/near-misses.ts';
import type { SavedOptions } from '../options/saved-options.ts';
import { bypassesDaemon } from './bypasses-daemon.ts';
import { uiFlags } from './ui-flags.ts';

export const uiCommand = defineCommand({
  name: 'ui',
  task: 'look',
  summary: { en: 'open the console in a browser', zh: '在浏览器中打开控制台' },
  description: {
    en: 'Serves the web console on this machine only, and prints a one-time link. The console shows backups, writes and deletions over time. It also shows the keys and values at any point in time, the history of each key, and the `undelete` command that restores a key. With --nats, or on a host with a running daemon, it shows all clusters of that fleet or daemon. With a daemon or --endpoints, it also shows the running cluster. It writes to the cluster only with --allow-writes or --write-username.',
    zh: '仅在本机提供页面，并输出一个一次性链接。可查看备份、写入与删除的时间线，任意时间点的 key 与 value，单个 key 的历史，以及用于恢复的 `undelete` 命令。指定 --nats 或旁边有守护进程运行时，显示其全部集群。旁边有守护进程或指定 --endpoints 时还可查看运行中的集群；仅在指定 --allow-writes 或 --write-username 时才会写入。',
  },
  flags: uiFlags,
  help: {
    about: {
      en: 'Serves the console on this machine, and prints a link to it. The console shows the health of your clusters, what was deleted, and the keys at any point in time. It changes nothing unless you allow that.',
      zh: '在本机提供控制台并输出链接。控制台显示集群的健康状况、被删除的内容以及任意时间点的 key。未经允许不做任何改动。',
    },
    flags: ['allowWrites', 'port', 'fromFile', 'accessFile'],
    instead: [
      { command: 'snapshot --ui', en: 'to serve the console from the daemon itself', zh: '要由守护进程自己提供控制台' },
    ],
  },
  examples: [
    { command: 'etcd-ops ui', en: 'on the host where the daemon runs', zh: '在守护进程所在的主机上' },
    {
      command: 'etcd-ops ui --allow-writes',
      en: 'also undelete, roll back and edit keys',
      zh: '还可找回、回滚和编辑 key',
    },
    {
      command: 'etcd-ops ui --bucket /var/backups/etcd --cluster-name prod',
      en: 'show only the backups',
      zh: '只查看备份',
    },
    {
      command: 'etcd-ops ui --from-file snapshot.db',
      en: 'browse a file from `etcdctl snapshot save`',
      zh: '查看 etcdctl snapshot save 的文件',
    },
    {
      command: 'etcd-ops ui --nats nats://10.0.0.5:4222',
      en: 'all clusters of a fleet',
      zh: '查看多集群部署中的所有集群',
    },
    {
      command: 'etcd-ops ui --endpoints https://10.0.0.1:2379 --cacert ca.pem --allow-writes',
      en: 'look at a running cluster, and edit its keys',
      zh: '查看运行中的集群并编辑其 key',
    },
  ],
  // A stopped daemon is followed only if the user names its state directory.
  uses: ({ options }) => ({ ...sourceUses(options), needsRunningDaemon: true }),
  flagScopes: [KUBE_CONTEXT_SCOPE],
  strayWords: [valueFor('path', '--bucket')],
  exitCodes: [4, 6, 8, 9, 10, 12, 13],
  run: async (options) => {
    const { runUi } = await import('./run-ui.ts');
    await runUi(options);
  },
});

function sourceUses(options: OptionsOf<typeof uiFlags> & SavedOptions): Uses {
  if (isOn(options, 'nats')) return { fleet: 'all-clusters' };
  // If other users can sign in to the console, it shows a live cluster only if the console was started with flags that explicitly allow it.
  const etcd = when(!isOn(options, 'accessFile'), 'if-named');
  if (isOn(options, 'fromFile', 'dataDir')) return { etcd };
  return { repository: 'finds', flushes: true, etcd, fleet: when(!bypassesDaemon(options), 'all-clusters') };
}
