import { asOfFlags } from '../options/as-of-option.ts';
import { defineCommand } from '../options/define-command.ts';
import { destinationFlags } from '../options/destination-option.ts';
import { outputFlags } from '../options/general-flags.ts';
import { READ_BACKUPS } from '../options/inherited-flags.ts';
import { adoptingFlags } from '../options/layout-options.ts';
import { findingFlags } from '../options/nats-options.ts';
import { identityFlags } from '../options/packing-options.ts';
import { repositoryFlags } from '../options/repository-options.ts';

/** `etcd-ops info`: describes one object, or summarizes the repository. */
export const infoCommand = defineCommand({
  name: 'info',
  task: 'look',
  summary: { en: 'summarise the repository, or describe one backup file', zh: '查看一个全量或增量备份，或仓库概况' },
  description: {
    en: 'Describes a full snapshot, its manifest, or a delta. Pass the object name, with or without its directories. Without an argument, it summarises the repository. It needs only the store.',
    zh: '显示一个全量备份（或其清单）或增量备份的信息，用键名或其最后一段指定；不指定则显示仓库概况。只读取存储。',
  },
  argument: {
    name: 'object',
    required: false,
    en: 'object name of a full snapshot, manifest or delta, as `list -o json` shows it',
    zh: '全量、清单或增量的键名（见 list -o json）',
  },
  flags: {
    ...identityFlags,
    ...repositoryFlags,
    ...asOfFlags,
    ...findingFlags,
    ...destinationFlags,
    ...adoptingFlags,
    ...outputFlags,
  },
  help: {
    flags: ['bucket', 'clusterName', 'output'],
    instead: [
      { command: 'list', en: 'to see all backups, and what can be restored', zh: '想查看全部备份及可恢复的范围' },
      { command: 'inspect', en: 'for a file outside a repository', zh: '文件不在仓库中时' },
    ],
  },
  examples: [
    {
      command: 'etcd-ops info --bucket /var/backups/etcd --cluster-name prod',
      en: 'summarise the repository',
      zh: '仓库概况',
    },
    {
      command: 'etcd-ops info --cluster-name prod 00000000000000184467-1795154400000.db',
      en: 'describe one full snapshot',
      zh: '查看一个全量备份',
    },
    {
      command: 'etcd-ops info -o json',
      en: 'print JSON, on the host where the daemon runs',
      zh: '在守护进程所在的主机上，JSON 输出',
    },
  ],
  uses: () => ({ repository: 'finds' }),
  inherits: () => READ_BACKUPS,
  exitCodes: [4, 6, 9],
  run: async (options, argument) => {
    const { runInfo } = await import('./run-info.ts');
    await runInfo(options, argument);
  },
});
