import type { OptionsOf } from '../options/define-command.ts';
import { boolean, count, directory, text, unneeded } from '../options/flag.ts';
import { outputFlags, progressFlags } from '../options/general-flags.ts';
import { OLDER_WILL_DO } from '../options/moment-options.ts';
import { identityFlags, packingFlags } from '../options/packing-options.ts';
import { findingFlags } from '../options/nats-options.ts';
import { repositoryFlags, uploadFlags } from '../options/repository-options.ts';
import { autoCompactionFlags, embeddedEtcdFlags } from '../options/unneeded-flags.ts';

/** The note for restore flags that `compact` accepts but ignores. */
const NO_MEMBER = {
  en: 'compact works in its own temporary directory, and does not create an etcd member',
  zh: 'compact 使用自己的临时目录，不生成成员',
};
const { restoreTempSnapshotsDir: _, ...embedded } = embeddedEtcdFlags;

export const compactFlags = {
  revision: count({
    value: 'revision',
    conflicts: ['keep-history'],
    en: 'compact at this revision instead of the newest; you can still restore later revisions from the new full snapshot',
    zh: '压缩到该 revision 而非最新：新的全量备份可恢复从该 revision 起的每个 revision',
  }),
  keepHistory: text({
    value: 'duration|count',
    conflicts: ['revision'],
    en: 'history to keep in the new full snapshot: a duration such as 24h, or a number of revisions',
    zh: '保留这么多历史：时长（如 24h）或 revision 数量',
  }),
  allowOlder: boolean(OLDER_WILL_DO),
  tempDir: directory({
    aliases: ['restore-temp-snapshots-dir', 'restoration-temp-snapshots-dir'],
    defaultText: { en: "the system's temporary directory", zh: '系统临时目录' },
    en: 'temporary directory; needs free space of twice the database size',
    zh: '临时目录所在位置；需要两倍数据库大小的空间',
  }),
  ...packingFlags,
  ...identityFlags,
  ...repositoryFlags,
  ...findingFlags,
  ...uploadFlags,
  ...outputFlags,
  ...progressFlags,
  dataDir: unneeded(NO_MEMBER),
  name: unneeded(NO_MEMBER),
  initialCluster: unneeded(NO_MEMBER),
  initialClusterToken: unneeded(NO_MEMBER),
  initialAdvertisePeerUrls: unneeded(NO_MEMBER),
  skipHashCheck: unneeded({ en: 'compact always verifies the backups', zh: '合并时始终校验' }),
  maxFetchers: unneeded({ en: 'compact chooses the number of parallel downloads itself', zh: '增量备份按需预取' }),
  defrag: unneeded({ en: 'the new full snapshot is always defragmented', zh: '新文件没有碎片' }),
  ...autoCompactionFlags,
  ...embedded,
};

export type CompactOptions = OptionsOf<typeof compactFlags>;
