import { notifyFlags } from '../options/alarm-options.ts';
import type { OptionsOf } from '../options/define-command.ts';
import { file, text } from '../options/flag.ts';
import { outputFlags } from '../options/general-flags.ts';

export const notifyCommandFlags = {
  file: file({
    short: 'f',
    notInFile: true,
    en: 'read the receivers from this configuration file of `up`',
    zh: '从 `up` 的配置文件读取接收方',
  }),
  text: text({ notInFile: true, en: 'send this text instead of the test message', zh: '发送这段文字，代替测试消息' }),
  ...notifyFlags,
  ...outputFlags,
};

export type NotifyCommandOptions = OptionsOf<typeof notifyCommandFlags>;
