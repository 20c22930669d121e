import { defineCommand } from '../options/define-command.ts';
import { READ_BACKUPS } from '../options/inherited-flags.ts';
import { natsOpsFlags } from '../options/nats-options.ts';
import { readsMoments } from './moment-uses.ts';
import { usageFlags } from './usage-flags.ts';

/** `etcd-ops usage`: shows which keys take up the space of an etcd. */
export const usageCommand = defineCommand({
  name: 'usage',
  task: 'look',
  summary: { en: 'show which key prefixes use the most space in etcd', zh: '按前缀统计 etcd 的空间占用' },
  description: {
    en: 'Adds up bytes, keys and revisions by prefix, and lists the most frequently written keys. It reads the backups, a snapshot file or the data directory of a stopped etcd. The report shows how much space current data uses, and how much a compaction and a defragmentation would free. --since also shows the growth.',
    zh: '按前缀统计字节数、key 数与 revision 数，并列出写入最频繁的 key；数据来自备份、快照文件或已停止的数据目录。区分存活数据、压缩可清除的部分与碎片整理可释放的部分。加 --since 可查看增长。',
  },
  argument: {
    name: 'prefix',
    required: false,
    more: 1000,
    en: 'a prefix, or objects in kubectl syntax',
    zh: '一个前缀，或按 kubectl 的写法给出的对象',
  },
  flags: usageFlags,
  help: {
    flags: ['depth', 'since', 'prefix', 'limit', 'fromFile'],
    instead: [{ command: 'recover space', en: 'to free space when the database is full', zh: '要释放已满的数据库' }],
  },
  examples: [
    { command: 'etcd-ops usage', en: 'the largest prefixes', zh: '占用最多的前缀' },
    { command: 'etcd-ops usage --since 1d', en: 'what has grown in a day', zh: '一天内的增长' },
    {
      command: 'etcd-ops usage --from-file snapshot.db --prefix /registry/secrets/ --depth 3',
      en: 'secrets by namespace, from a snapshot file',
      zh: '从快照文件统计各 namespace 的 Secret',
    },
  ],
  uses: ({ options }) => readsMoments(options),
  inherits: () => ({ ...READ_BACKUPS, ...natsOpsFlags }),
  exitCodes: [4, 5, 6, 9, 12, 13],
  run: async (options, argument, more) => {
    const { runUsage } = await import('./run-usage.ts');
    await runUsage(options, argument === undefined ? [] : [argument, ...more]);
  },
});
