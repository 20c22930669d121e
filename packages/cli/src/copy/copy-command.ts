import { MAINTAINS_BACKUPS, when } from '../options/common-uses.ts';
import { defineCommand } from '../options/define-command.ts';
import { LOCATE_BACKUPS } from '../options/inherited-flags.ts';
import { valueFor } from '../options/near-misses.ts';
import { copyFlags } from './copy-flags.ts';

/** `etcd-ops copy`: copies a repository, or a part of it, into another store. */
export const copyCommand = defineCommand({
  name: 'copy',
  task: 'maintain',
  summary: { en: 'copy backups into another store', zh: '将备份复制到另一个存储' },
  description: {
    en: 'Copies the backups of a cluster into another store of any provider: all backups, one chain (a full snapshot and its deltas), or everything needed to restore from a given time on. Only missing objects are copied, so you can interrupt, repeat or schedule the command, and you can restore from the target at any time. Damaged objects are listed and skipped (exit code 4). It never deletes a backup, and never overwrites an object that has different content (exit code 9). Encrypted backups are copied without a key. The exit code is also 0 if there was nothing to copy.',
    zh: '将一个集群的备份复制到另一个存储（任意提供商之间）：全部、一条链，或自某一时间点起的全部内容。只复制目标缺少的对象，因此可随时中断后继续，也可定时运行。复制过程中目标始终可用于恢复：先复制最新的链，全量备份先于其增量备份。复制时校验大小以及清单与增量备份的校验和。不删除任何备份，也绝不覆盖内容不同的同名备份（退出码 9）。加密的备份原样复制，不需要密钥。损坏的对象不复制并会列出（退出码 4）。没有需要复制的内容时退出码为 0。不需要 etcd。',
  },
  flags: copyFlags,
  help: {
    about: {
      en: 'Copies the backups that are missing in another store. You can interrupt and repeat it. It deletes nothing, and needs no key for encrypted backups.',
      zh: '复制另一个存储中缺少的备份。可以中断和重复执行，不删除任何内容；加密的备份无需密钥。',
    },
    flags: ['toBucket', 'newest', 'since', 'bandwidth', 'dryRun'],
    instead: [
      { command: 'import, export', en: 'for the format of another tool', zh: '涉及其他工具的格式时' },
      { command: 'mirror', en: 'to copy keys into another etcd', zh: '要把 key 复制到另一个 etcd' },
    ],
  },
  examples: [
    {
      command: 'etcd-ops copy --to-bucket s3://off-site',
      en: 'copy all backups that are missing in the target',
      zh: '复制目标中缺少的全部内容',
    },
    {
      command: 'etcd-ops copy --newest --to-bucket /mnt/usb --bandwidth 10Mi',
      en: 'copy the newest chain to a disk, with limited bandwidth',
      zh: '限速把最新状态复制到磁盘',
    },
    {
      command: 'etcd-ops copy --since 7d --to-bucket s3://off-site --dry-run',
      en: 'show how much data would be copied for the last week',
      zh: '查看最近一周所需的数据量',
    },
    {
      command:
        'etcd-ops copy --kept-only --keep-daily 30 --bucket /var/backups/etcd --cluster-name prod --to-storage-provider S3 --to-bucket off-site',
      en: 'keep one full snapshot a day off site for a month, whatever the source keeps',
      zh: '异地按天保留一个月，与本地保留策略无关',
    },
  ],
  uses: ({ options }) => ({
    ...MAINTAINS_BACKUPS,
    writes: when(!options.dryRun, { options: ['toBucket'] }),
    mayWriteOffsite: true,
  }),
  inherits: () => LOCATE_BACKUPS,
  strayWords: [valueFor('path', '--to-bucket')],
  exitCodes: [4, 5, 6, 9],
  run: async (options) => {
    const { runCopy } = await import('./run-copy.ts');
    await runCopy(options);
  },
});
