import type { OptionsOf } from './define-command.ts';
import { choice, directory } from './flag.ts';

/** Layout of the backups, for the commands that read them. */
export const layoutFlags = {
  layout: choice(['auto', 'native', 'seed', 'gardener'], {
    section: 'repository',
    default: 'auto',
    en: 'format of the backups: `native`, `seed` (the Go etcd-ops, folders Backup-YYYYMMDD/) or `gardener` (etcd-backup-restore, folder v2/); `auto` detects it',
    zh: '备份的目录格式：本工具、 Go 版 etcd-ops（Backup-YYYYMMDD/）或 gardener etcd-backup-restore（v2/）；auto 自动识别',
  }),
};

/** The flags of commands that must first convert other tools' backups in a temporary directory. */
export const adoptingFlags = {
  ...layoutFlags,
  tempDir: directory({
    section: 'repository',
    aliases: ['restore-temp-snapshots-dir', 'restoration-temp-snapshots-dir'],
    defaultText: { en: "the system's temporary directory", zh: '系统临时目录' },
    en: "temporary directory for converting other tools' backups, unpacking a file, or rebuilding a damaged data directory; needs disk space for a full snapshot and its deltas, and is cleaned up afterwards",
    zh: '转换其他工具备份、解包文件或重建已损坏目录时的临时目录，需容纳一个全量及其增量；用后清空',
  }),
};

export type LayoutOptions = OptionsOf<typeof layoutFlags>;
export type AdoptingOptions = OptionsOf<typeof adoptingFlags>;
