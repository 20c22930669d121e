import { MAINTAINS_BACKUPS } from '../options/common-uses.ts';
import { defineCommand } from '../options/define-command.ts';
import { destinationFlags } from '../options/destination-option.ts';
import { outputFlags } from '../options/general-flags.ts';
import { LOCATE_BACKUPS } from '../options/inherited-flags.ts';
import { findingFlags } from '../options/nats-options.ts';
import { repositoryFlags } from '../options/repository-options.ts';

export const unpinCommand = defineCommand({
  name: 'unpin',
  task: 'maintain',
  summary: { en: 'remove a pin', zh: '取消固定' },
  description: {
    en: 'Removes pins, which protect backups from deletion. The retention policy then applies to those backups again. There is no command that deletes a single backup, because the incremental backups (deltas) before and after it contain the same data. To delete all backups before a point in time, use `gc apply --before`.',
    zh: '取消一个或多个 pin：此后其所保留的备份仅由保留策略决定。没有命令可以单独删除某一个备份，因为它前后的增量备份含有相同的数据。`gc apply --before` 可删除某时间点之前的全部备份。',
  },
  argument: {
    name: 'id',
    required: true,
    more: 1000,
    en: 'the name or id of each pin as `list` shows it, or the last eight characters of the id',
    zh: 'list 显示的 pin 名称或 id，或 id 的最后八位',
  },
  flags: { ...repositoryFlags, ...findingFlags, ...destinationFlags, ...outputFlags },
  help: {
    flags: ['bucket', 'clusterName'],
    instead: [{ command: 'list', en: 'to see the pins and their ids', zh: '想查看全部 pin 及其 id' }],
  },
  examples: [
    { command: 'etcd-ops unpin before-upgrade', en: 'by its name', zh: '按名称取消' },
    {
      command: 'etcd-ops unpin 0123abcd 4567cdef',
      en: 'remove two pins, by the last characters of their ids',
      zh: '按 id 的末尾取消两个',
    },
    {
      command: 'etcd-ops unpin 0123abcd --bucket /var/backups/etcd --cluster-name prod',
      en: 'without a daemon',
      zh: '无需守护进程',
    },
  ],
  uses: () => ({ ...MAINTAINS_BACKUPS, writes: 'repository', copiesOffsite: 'pins' }),
  inherits: () => LOCATE_BACKUPS,
  exitCodes: [9],
  run: async (options, id, more) => {
    const { runUnpin } = await import('./run-pin.ts');
    await runUnpin(options, [id ?? '', ...more]);
  },
});
