import { defineCommand } from '../options/define-command.ts';
import { hashFlags } from './hash-flags.ts';

/** `etcd-ops hash`: prints the HashKV of a file, for comparison with a live etcd. */
export const hashCommand = defineCommand({
  name: 'hash',
  task: 'look',
  summary: { en: 'compute the HashKV of a file, as etcd does', zh: '按 etcd 的算法计算文件的 HashKV' },
  description: {
    en: 'Computes the same hash as `etcdctl endpoint hashkv --rev`, but from a full snapshot, a copied db file or the data directory of a stopped etcd. Two hashes are comparable only if they have the same revision and the same compact revision. Use --compact-revision to set the compact revision.',
    zh: '从全量备份、拷贝的 db 或已停止的数据目录计算 `etcdctl endpoint hashkv --rev` 的结果。revision 与压缩 revision 都相同时才可比较；--compact-revision 按在该处压缩过的存储计算。只读。',
  },
  argument: {
    name: 'file',
    required: true,
    completes: 'file',
    en: 'a database file or a data directory',
    zh: '数据库文件或数据目录',
  },
  flags: hashFlags,
  help: {
    flags: ['revision', 'compactRevision', 'output'],
    instead: [
      { command: 'members --hash', en: 'to compare the members of a running cluster', zh: '要比较运行中集群的各成员' },
    ],
  },
  examples: [
    {
      command: 'etcd-ops hash /var/lib/etcd',
      en: 'the data directory of a stopped etcd',
      zh: '已停止的 etcd 的数据目录',
    },
    { command: 'etcd-ops hash snapshot.db --revision 184467', en: 'at one revision', zh: '某个 revision' },
    {
      command: 'etcd-ops hash snapshot.db --revision 184467 --compact-revision 180000 -o json',
      en: 'to compare with a member that was compacted at 180000',
      zh: '与在 180000 压缩过的成员比较',
    },
  ],
  exitCodes: [4, 5, 7, 9, 12, 13],
  run: async (options, argument) => {
    const { runHash } = await import('./run-hash.ts');
    await runHash(options, argument!);
  },
});
