import { asOfFlags } from '../options/as-of-option.ts';
import { writeClustersFlag } from '../options/console-options.ts';
import type { OptionsOf } from '../options/define-command.ts';
import { destinationFlags } from '../options/destination-option.ts';
import { boolean, count, directory, file } from '../options/flag.ts';
import { progressFlags } from '../options/general-flags.ts';
import { cacheFlags, fileSourceFlags } from '../options/keys-options.ts';
import { kubeconfigFlags } from '../options/kubeconfig-options.ts';
import { adoptingFlags } from '../options/layout-options.ts';
import { liveFlags } from '../options/live-options.ts';
import { remoteReadFlags } from '../options/nats-options.ts';
import { identityFlags } from '../options/packing-options.ts';
import { repositoryFlags } from '../options/repository-options.ts';
import { writerFlags } from '../options/writer-options.ts';

const accessFlags = {
  accessFile: file({
    en: 'YAML file that lets users sign in, including from other machines; see docs/operations/console.md',
    zh: 'YAML 文件：用户需登录，可从其他机器访问；说明见 docs/zh/operations/console.md',
    defaultText: { en: 'only this machine, with a one-time link', zh: '仅限本机，通过链接访问' },
  }),
};

export const uiFlags = {
  port: count({
    value: 'port',
    default: 0,
    defaultText: { en: 'any free port', zh: '任意空闲端口' },
    en: 'port on 127.0.0.1',
    zh: '127.0.0.1 上的端口',
  }),
  ...accessFlags,
  allowWrites: boolean({
    en: 'let the console write to etcd, as the user in --etcd-username. With --nats and no --endpoints, the restorer services write instead, with their own credentials',
    zh: '允许页面以 --etcd-username 的权限修改运行中的集群；指定 --nats 而无 --endpoints 时由 restorer 写入',
  }),
  ...writeClustersFlag,
  ...kubeconfigFlags({
    conflicts: ['nats'],
    en: 'let the undelete page also restore objects through the Kubernetes API server in this kubeconfig; writing needs --allow-writes',
    zh: '让找回页面也能通过该 kubeconfig 的 API server 恢复；指定 --allow-writes 时才会写入',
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
    en: 'show all clusters of the running daemon with this state directory',
    zh: '正在运行的守护进程的状态目录：显示其全部集群',
    defaultText: { en: 'the daemon that backs up to --bucket', zh: '向 --bucket 写入备份的守护进程' },
  }),
  ...remoteReadFlags,
  nats: {
    ...remoteReadFlags.nats,
    defaultText: { en: 'a daemon, or else the repository', zh: '守护进程，否则为仓库' },
    en: 'show all clusters of the fleet at this NATS URL, such as nats://host:4222; the NATS user `gateway` has the required permissions',
    zh: '显示该 NATS 上的全部集群，如 nats://host:4222；用户 gateway 拥有所需权限',
  },
  ...liveFlags,
  ...writerFlags,
  ...progressFlags,
};

export type UiOptions = OptionsOf<typeof uiFlags>;
