import type { LocalizedText } from '@etcd-ops/texts';
import { snapshotFlags } from '../daemon/snapshot-flags.ts';
import { when } from '../options/common-uses.ts';
import { defineCommand, type Command, type RunnableCommand } from '../options/define-command.ts';
import { flagsByName, flagsOf } from '../options/flag-index.ts';
import { initFlags } from '../options/init-options.ts';
import { valueFor } from '../options/near-misses.ts';

const IN_FILE: LocalizedText = {
  en: "This is a flag of the daemon. Run init without it, and then add it to the daemon's config.yaml, without the leading dashes. See `etcd-ops help changes`. ",
  zh: '它是守护进程的参数。请在 init 之后去掉前面的横线，把它写入守护进程的 config.yaml，见 `etcd-ops help changes`。',
};

/**
 * `etcd-ops init` sets up backups on an etcd host, or access to the backups on any other machine.
 * @param commands All commands. An existing configuration file is validated against their flags.
 */
export function initCommand(commands: () => readonly Command[]): RunnableCommand {
  return defineCommand({
    name: 'init',
    task: 'backup',
    summary: { en: 'set up backups on this host, or connect to them', zh: '在本机配置备份，或连接到已有的备份' },
    description: {
      en: 'On an etcd host, sets up encrypted backups and alerts, and runs a test restore of the first backup. On any other machine, it saves the location of the backups. Afterwards, other commands need no flags for the store or the key. To change settings later, see `etcd-ops help changes`.',
      zh: '在 etcd 主机上配置加密备份与通知，并对首个备份进行恢复测试；在其他机器上则只记住备份的位置。此后其他命令无需再给出存储或密钥的参数。日后的修改见 `etcd-ops help changes`。',
    },
    flags: initFlags,
    help: {
      flags: [
        'bucket',
        'storeEndpoint',
        'offsiteBucket',
        'clusterName',
        'notifyUrl',
        'identityFile',
        'ssh',
        'plan',
        'yes',
      ],
    },
    examples: [
      {
        command: 'etcd-ops init --bucket s3://backups',
        en: 'run with sudo on each etcd host; it prompts for the rest',
        zh: '在每台 etcd 主机上用 sudo 运行；其余信息会逐项询问',
      },
      {
        command: 'etcd-ops init --bucket s3://backups --identity-file etcd-recovery-key.txt',
        en: 'on a workstation, or on a new machine after a disaster',
        zh: '在工作站上，或在灾难发生之后',
      },
      {
        command: 'etcd-ops init --bucket /var/backups/etcd --keep-last 10 --offsite-bucket s3://backups',
        en: 'keep ten backups on this host, and one month off site',
        zh: '本机保留十份备份，异地保留一个月',
      },
      {
        command: 'etcd-ops init --bucket s3://backups --notify-url-file hook-url --yes',
        en: 'from a script',
        zh: '在脚本中使用',
      },
    ],
    // `init` writes the settings that other commands read, and detects etcd itself.
    uses: () => ({ savesSettings: true }),
    strayWords: [valueFor('address', '--endpoints'), valueFor('path', '--bucket')],
    flagHint: (spelling) => when(isOnlyDaemonFlag(spelling.replace(/^-+/, '')), IN_FILE),
    exitCodes: [8, 9, 11, 12, 13],
    run: async (options) => await (await import('./run-init.ts')).runInit(options, commands()),
  });
}

function isOnlyDaemonFlag(name: string): boolean {
  const isOfDaemon = flagsByName(flagsOf({ flags: snapshotFlags })).has(name);
  return isOfDaemon && !flagsByName(flagsOf({ flags: initFlags })).has(name);
}
