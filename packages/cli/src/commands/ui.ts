import { asOfFlags } from '../options/as-of-option.ts';
import { writeClustersFlag } from '../options/console-options.ts';
import { defineCommand } from '../options/define-command.ts';
import { destinationFlags } from '../options/destination-option.ts';
import { boolean, count, directory, file, text } from '../options/flag.ts';
import { progressFlags } from '../options/general-flags.ts';
import { cacheFlags, fileSourceFlags } from '../options/keys-options.ts';
import { adoptingFlags } from '../options/layout-options.ts';
import { liveFlags } from '../options/live-options.ts';
import { remoteReadFlags } from '../options/nats-options.ts';
import { identityFlags } from '../options/packing-options.ts';
import { repositoryFlags } from '../options/repository-options.ts';
import { writerFlags } from '../options/writer-options.ts';

const accessFlags = {
  accessFile: file({
    en: 'YAML file: users sign in, also from other machines; docs/operations/console.md describes it',
    zh: 'YAML 文件：用户需登录，可从其他机器访问；说明见 docs/zh/operations/console.md',
    defaultText: { en: 'only this machine, by a link', zh: '仅限本机，通过链接访问' },
  }),
};

/** `etcd-ops ui`: shows a repository, a file or a running cluster in the browser. */
export const uiCommand = defineCommand({
  name: 'ui',
  task: 'look',
  summary: { en: 'open the console in a browser', zh: '在浏览器中打开控制台' },
  description: {
    en: 'Serves pages on this machine only, and prints a link that works once. They show a timeline of backups, writes and deletes, the keys and values of any moment, the history of each key, and the `undelete` command that restores it. With --nats, or beside a running daemon, they show all its clusters. Beside a daemon or with --endpoints, they also show the running cluster, and write to it only with --allow-writes or --write-username.',
    zh: '仅在本机提供页面，并输出一个一次性链接。可查看备份、写入与删除的时间线，任意时刻的 key 与 value，单个 key 的历史，以及用于恢复的 `undelete` 命令。指定 --nats 或旁边有守护进程运行时，显示其全部集群。旁边有守护进程或指定 --endpoints 时还可查看运行中的集群；仅在指定 --allow-writes 或 --write-username 时才会写入。',
  },
  flags: {
    port: count({
      value: 'port',
      default: 0,
      defaultText: { en: 'any free one', zh: '任意空闲端口' },
      en: 'port on 127.0.0.1',
      zh: '127.0.0.1 上的端口',
    }),
    ...accessFlags,
    allowWrites: boolean({
      en: 'let the pages change the running cluster, with the rights of --etcd-username; with --nats and no --endpoints, through the restorers',
      zh: '允许页面以 --etcd-username 的权限修改运行中的集群；指定 --nats 而无 --endpoints 时由 restorer 写入',
    }),
    ...writeClustersFlag,
    kubeconfig: file({
      lineOnly: true,
      conflicts: ['nats'],
      en: 'let the undelete page also restore through the API server of this kubeconfig; it writes with --allow-writes',
      zh: '让找回页面也能通过该 kubeconfig 的 API server 恢复；指定 --allow-writes 时才会写入',
    }),
    context: text({
      value: 'name',
      lineOnly: true,
      en: 'context of --kubeconfig; default: its current one',
      zh: '--kubeconfig 中的 context；默认为当前 context',
    }),
    ...fileSourceFlags,
    ...cacheFlags,
    ...identityFlags,
    ...repositoryFlags,
    ...asOfFlags,
    ...destinationFlags,
    ...adoptingFlags,
    stateDir: directory({
      section: 'source',
      en: 'state directory of a running daemon: shows all its clusters',
      zh: '正在运行的守护进程的状态目录：显示其全部集群',
      defaultText: { en: 'a daemon that runs beside --bucket', zh: '在 --bucket 旁运行的守护进程' },
    }),
    ...remoteReadFlags,
    nats: {
      ...remoteReadFlags.nats,
      defaultText: { en: 'a daemon, or else the repository', zh: '守护进程，否则为仓库' },
      en: 'show all clusters of the fleet on this NATS, as nats://host:4222; the user gateway has the rights for it',
      zh: '显示该 NATS 上的全部集群，如 nats://host:4222；用户 gateway 拥有所需权限',
    },
    ...liveFlags,
    ...writerFlags,
    ...progressFlags,
  },
  help: {
    about: {
      en: 'Serves the console on this machine, and prints a link to it. The console shows the health of your clusters, what was deleted, and the keys of any moment. It changes nothing unless you allow that.',
      zh: '在本机提供控制台并输出链接。控制台显示集群的健康状况、被删除的内容以及任意时刻的 key。未经允许不做任何改动。',
    },
    flags: ['allowWrites', 'port', 'fromFile', 'accessFile'],
    instead: [
      { command: 'snapshot --ui', en: 'to serve the console from the daemon itself', zh: '要由守护进程自己提供控制台' },
    ],
  },
  examples: [
    { command: 'etcd-ops ui', en: 'beside the daemon', zh: '在守护进程所在的主机上' },
    {
      command: 'etcd-ops ui --allow-writes',
      en: 'also undelete, roll back and edit keys',
      zh: '还可找回、回滚和编辑 key',
    },
    {
      command: 'etcd-ops ui --bucket /var/backups/etcd --cluster-name prod',
      en: 'the backups alone',
      zh: '只查看备份',
    },
    {
      command: 'etcd-ops ui --from-file snapshot.db',
      en: 'a file of `etcdctl snapshot save`',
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
  exitCodes: [4, 6, 8, 9, 10, 12, 13],
  run: async (options) => {
    const { runUi } = await import('../ui/run-ui.ts');
    await runUi(options);
  },
});
