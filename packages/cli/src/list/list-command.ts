import { asOfFlags } from '../options/as-of-option.ts';
import { defineCommand } from '../options/define-command.ts';
import { destinationFlags } from '../options/destination-option.ts';
import { boolean } from '../options/flag.ts';
import { outputFlags } from '../options/general-flags.ts';
import { LOCATE_BACKUPS, STORE_VIEW } from '../options/inherited-flags.ts';
import { layoutFlags } from '../options/layout-options.ts';
import { findingFlags } from '../options/nats-options.ts';
import { valueFor, verbOfOtherTool } from '../options/near-misses.ts';
import { repositoryFlags } from '../options/repository-options.ts';

/** `etcd-ops list`: shows what is stored, and what can be restored from it. */
export const listCommand = defineCommand({
  name: 'list',
  task: 'look',
  summary: {
    en: 'show the backups, test restores and what can be restored',
    zh: '列出已有备份、验证记录和可恢复的范围',
  },
  description: {
    en: 'Shows the full snapshots, deltas, pins, verification results, restorable ranges and gaps of a repository. It needs only the store.',
    zh: '列出仓库中的全量备份、增量备份、固定点、验证记录、可恢复的 revision 与时间范围以及缺口。只读取存储。',
  },
  flags: {
    all: boolean({
      lineOnly: true,
      en: 'show all full snapshots and verification results, not only the newest',
      zh: '显示全部全量备份并读取全部验证记录，而不只是最新的',
    }),
    ...repositoryFlags,
    ...asOfFlags,
    ...findingFlags,
    ...destinationFlags,
    ...layoutFlags,
    ...outputFlags,
  },
  help: {
    flags: ['all', 'bucket', 'clusterName', 'output'],
    instead: [
      {
        command: 'status',
        en: 'to see current problems, and how to fix them',
        zh: '想知道是否一切正常，以及该怎么办',
      },
      { command: 'verify', en: 'to read every backup and test a restore', zh: '要读取全部备份并进行恢复测试' },
      { command: 'get', en: 'to read the keys in the backups', zh: '要读取备份中的 key' },
    ],
  },
  examples: [
    { command: 'etcd-ops list', en: 'on the host where the daemon runs', zh: '在守护进程所在的主机上' },
    {
      command: 'etcd-ops list --bucket /var/backups/etcd --cluster-name prod --all',
      en: 'all backups and verification results, for an audit',
      zh: '目录中的全部备份与验证记录，可用于审计',
    },
    {
      command: 'etcd-ops list --bucket s3://backups --cluster-name prod -o json',
      en: 'a repository in S3, as JSON',
      zh: 'S3 中的仓库，JSON 输出',
    },
  ],
  uses: () => ({ repository: 'finds' }),
  inherits: () => ({ ...LOCATE_BACKUPS, ...STORE_VIEW }),
  strayWords: [verbOfOtherTool, valueFor('path', '--bucket'), valueFor('name', '--cluster-name')],
  exitCodes: [6, 9],
  run: async (options) => {
    const { runList } = await import('./run-list.ts');
    await runList(options);
  },
});
