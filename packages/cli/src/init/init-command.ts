import type { LocalizedText } from '@etcd-ops/texts';
import { snapshotFlags } from '../daemon/snapshot-flags.ts';
import { when } from '../options/common-uses.ts';
import { defineCommand, type Command, type RunnableCommand } from '../options/define-command.ts';
import { flagsByName, flagsOf } from '../options/flag-index.ts';
import { initFlags } from '../options/init-options.ts';
import { valueFor } from '../options/near-misses.ts';

const IN_FILE: LocalizedText = {
  en: "It is a flag of the daemon. After init, write it into the daemon's config.yaml without the dashes, as `etcd-ops help changes` shows. ",
  zh: '它是守护进程的参数。请在 init 之后去掉前面的横线，把它写入守护进程的 config.yaml，见 `etcd-ops help changes`。',
};

/**
 * `etcd-ops init` sets up the backups on a host of etcd, or access to them on another machine.
 * @param commands All commands, against whose flags an existing configuration file is checked.
 */
export function initCommand(commands: () => readonly Command[]): RunnableCommand {
  return defineCommand({
    name: 'init',
    task: 'backup',
    summary: { en: 'set up backups on this host, or connect to them', zh: '在本机配置备份，或连接到已有的备份' },
    description: {
      en: 'On a host of etcd, sets up encrypted backups and notifications, and proves the first backup by a restore. Elsewhere, it saves the address of the backups. Other commands then need no flags for the store or the key. For later changes, see `etcd-ops help changes`.',
      zh: '在 etcd 主机上配置加密备份与通知，并通过一次恢复验证首个备份；在其他机器上则只记住备份的位置。此后其他命令无需再给出存储或密钥的参数。日后的修改见 `etcd-ops help changes`。',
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
        en: 'with sudo on each host of etcd; it asks for the rest',
        zh: '在每台 etcd 主机上用 sudo 运行；其余信息会逐项询问',
      },
      {
        command: 'etcd-ops init --bucket s3://backups --identity-file etcd-recovery-key.txt',
        en: 'on a workstation, or on the day after',
        zh: '在工作站上，或在灾难发生之后',
      },
      {
        command: 'etcd-ops init --bucket /var/backups/etcd --keep-last 10 --offsite-bucket s3://backups',
        en: 'ten backups on this host, and a month off site',
        zh: '本机保留十份备份，异地保留一个月',
      },
      {
        command: 'etcd-ops init --bucket s3://backups --notify-url-file hook-url --yes',
        en: 'from a script',
        zh: '在脚本中使用',
      },
    ],
    // It writes the settings that other commands find, and looks for etcd itself.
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
