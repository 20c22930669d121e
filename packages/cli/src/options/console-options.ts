import type { OptionsOf } from './define-command.ts';
import { boolean, count, file, list } from './flag.ts';
import { writerFlags } from './writer-options.ts';

export const writeClustersFlag = {
  writeClusters: list({
    value: 'name,...',
    en: 'allow the web console to change only these clusters',
    zh: '仅允许控制台修改守护进程的这些集群',
  }),
};

/** Flags that serve the web console from the process of a daemon. */
export const consoleFlags = {
  ui: boolean({
    section: 'console',
    en: 'also serve the web console on this machine, and print its URL',
    zh: '同时在本机提供控制台，并输出其链接',
  }),
  uiPort: count({
    value: 'port',
    section: 'console',
    default: 0,
    defaultText: { en: 'any free port', zh: '任意空闲端口' },
    en: 'port of --ui on 127.0.0.1',
    zh: '--ui 在 127.0.0.1 上的端口',
  }),
  uiAccessFile: file({
    section: 'console',
    en: 'YAML file that configures sign-in for --ui, and access from other machines',
    zh: 'YAML 文件：用户需登录 --ui，可从其他机器访问',
  }),
  allowWrites: boolean({
    section: 'console',
    en: "allow the web console to change every cluster, using the daemon's etcd certificates and user",
    zh: '允许控制台以备份所用的证书和用户修改所有集群',
  }),
  writeClusters: { ...writeClustersFlag.writeClusters, section: 'console' as const },
  writeUsername: { ...writerFlags.writeUsername, section: 'console' as const },
  writePasswordFile: { ...writerFlags.writePasswordFile, section: 'console' as const },
};

export type ConsoleOptions = Partial<OptionsOf<typeof consoleFlags>>;
