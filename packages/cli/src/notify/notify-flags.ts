import { notifyFlags } from '../options/alarm-options.ts';
import type { OptionsOf } from '../options/define-command.ts';
import { file } from '../options/flag.ts';
import { outputFlags } from '../options/general-flags.ts';

export const notifyCommandFlags = {
  file: file({
    short: 'f',
    notInFile: true,
    en: 'take the receivers from this file of `up`',
    zh: '从 `up` 的配置文件读取接收方',
  }),
  ...notifyFlags,
  ...outputFlags,
};

export type NotifyCommandOptions = OptionsOf<typeof notifyCommandFlags>;
