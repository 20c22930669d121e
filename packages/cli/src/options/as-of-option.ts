import type { OptionsOf } from './define-command.ts';
import { time } from './flag.ts';

/** Defines --store-as-of, which reads a versioned bucket as it was at an earlier time. */
export const asOfFlags = {
  storeAsOf: time({
    section: 'store',
    // The flag is not accepted in the configuration file. If the user forgot to remove it from the file, every later restore would read
    // outdated backups.
    notInFile: true,
    conflicts: ['from-file'],
    en: 'read a versioned bucket as it was at this time, before backups were deleted or replaced',
    zh: '按该时间点的状态读取已开启版本控制的 bucket，用于备份被删除或替换之后',
  }),
};

export type AsOfOptions = OptionsOf<typeof asOfFlags>;
