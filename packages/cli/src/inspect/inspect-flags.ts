import type { OptionsOf } from '../options/define-command.ts';
import { directory } from '../options/flag.ts';
import { outputFlags, progressFlags } from '../options/general-flags.ts';
import { identityFlags } from '../options/packing-options.ts';

export const inspectFlags = {
  walDir: directory({
    en: 'write-ahead log, if outside the data directory',
    zh: 'WAL 目录（与数据目录分开时）',
  }),
  tempDir: directory({
    defaultText: { en: "the system's", zh: '系统临时目录' },
    en: 'where to decompress a full',
    zh: '临时解压压缩备份的目录',
  }),
  ...identityFlags,
  ...outputFlags,
  ...progressFlags,
};

export type InspectOptions = OptionsOf<typeof inspectFlags>;
