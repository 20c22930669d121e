import type { OptionsOf } from '../options/define-command.ts';
import { boolean, bytes, directory, duration, list } from '../options/flag.ts';
import { outputFlags, progressFlags } from '../options/general-flags.ts';
import { identityFlags, packingFlags } from '../options/packing-options.ts';
import { findingFlags } from '../options/nats-options.ts';
import { repositoryFlags, uploadFlags } from '../options/repository-options.ts';

export const mergeFlags = {
  windows: list({
    default: ['5m', '1h', '1d'],
    en: 'time windows to merge; each window must be a multiple of the previous window',
    zh: '合并的时间窗口；每个是前一个的整数倍',
  }),
  settle: duration({
    default: '10m',
    en: 'how long to wait after a time window ends before merging its deltas',
    zh: '窗口结束后等待多久再合并',
  }),
  maxBytes: bytes({
    default: 512 * 1024 * 1024,
    defaultText: { en: '512Mi', zh: '512Mi' },
    en: 'skip a time window if its deltas are larger than this in total',
    zh: '增量备份超过该字节数的窗口不合并',
  }),
  dryRun: boolean({ en: 'show what would be merged', zh: '只显示将要合并的内容' }),
  tempDir: directory({
    defaultText: { en: "the system's", zh: '系统临时目录' },
    en: 'temporary directory; emptied afterwards',
    zh: '生成合并结果的临时目录；用后清空',
  }),
  ...packingFlags,
  ...identityFlags,
  ...repositoryFlags,
  ...findingFlags,
  ...uploadFlags,
  ...outputFlags,
  ...progressFlags,
};

export type MergeOptions = OptionsOf<typeof mergeFlags>;
