import { readsMoments } from '../moments/moment-uses.ts';
import { defineCommand } from '../options/define-command.ts';
import { READ_BACKUPS, STORE_VIEW } from '../options/inherited-flags.ts';
import { natsOpsFlags } from '../options/nats-options.ts';
import { deletedFlags } from './deleted-flags.ts';

/** `etcd-ops deleted`: lists what was deleted, like a recycle bin. */
export const deletedCommand = defineCommand({
  name: 'deleted',
  task: 'recover',
  summary: { en: 'list what was deleted, newest first', zh: '列出被删除的内容，最新的在前' },
  description: {
    en: 'Lists each deletion with its time, what was deleted, whether the old values are back, and an ID for `etcd-ops undelete --deletion`. If you select keys or objects, only deletions that removed at least one of them are listed. The command reads the summaries of deletions that are stored with the backups. If a delta (incremental backup) has no summary, the command reads the delta itself. If deleted keys exist again, it compares their values in the newest backup with those before the deletion. It does not need the cluster.',
    zh: '列出每次删除的时间、内容、是否已恢复，以及供 `etcd-ops undelete --deletion` 使用的 ID。指定 key 或对象时，只列出涉及它们的删除。读取与备份一同保存的摘要，没有摘要时读取增量备份。若被删除的 key 已重新存在，则比较它们在最新备份中的值与删除前的值。不访问集群。',
  },
  argument: {
    name: 'key',
    required: false,
    more: 1000,
    en: 'one or more keys, or objects in kubectl syntax',
    zh: '一个或多个 key，或按 kubectl 的写法给出的对象',
  },
  flags: deletedFlags,
  help: {
    about: {
      en: 'Lists each deletion with its time, what was deleted, whether the old values are back, and the ID for undoing it. Needs only the backups.',
      zh: '列出每次删除的时间、内容、是否已找回，以及用于撤销的 ID。只需要备份。',
    },
    flags: ['since', 'prefix', 'namespace', 'limit', 'routine'],
    instead: [
      { command: 'undelete', en: 'to restore the deleted keys', zh: '要找回这些 key' },
      {
        command: 'history',
        en: 'to see all changes of a key, not only its deletion',
        zh: '想查看某个 key 的全部变更，而不只是删除',
      },
    ],
  },
  examples: [
    { command: 'etcd-ops deleted', en: 'the deletions of the last day', zh: '最近一天的删除' },
    {
      command: 'etcd-ops deleted -n shop --since 7d',
      en: 'the deletions of the last week in one namespace',
      zh: '某个命名空间一周内的删除',
    },
    {
      command: 'etcd-ops deleted --prefix /config/ --bucket /var/backups/etcd --cluster-name prod',
      en: 'the deletions under a prefix, without a daemon',
      zh: '某个前缀下的删除，无需守护进程',
    },
  ],
  uses: ({ options }) => ({ ...readsMoments(options), flushes: false }),
  inherits: () => ({ ...READ_BACKUPS, ...STORE_VIEW, ...natsOpsFlags }),
  exitCodes: [4, 6, 9, 13],
  run: async (options, argument, more) => {
    const { runDeleted } = await import('./run-deleted.ts');
    await runDeleted(options, argument === undefined ? [] : [argument, ...more]);
  },
});
