import { ValueError } from '@etcd-ops/texts';
import { boolean, choice, file } from './flag.ts';

const formats = choice(['table', 'json'], {
  short: 'o',
  otherShort: 'w',
  aliases: ['write-out'],
  section: 'general',
  default: 'table',
  en: 'output format; docs/COMMANDS.md describes the json fields',
  zh: '数据输出格式；json 字段见 docs/COMMANDS.md',
});

/** The output format of commands that print data. etcdctl's `simple` and kubectl's `wide` are tables, too. */
export const outputFlags = { output: { ...formats, parse: parseFormat } };

function parseFormat(given: string): ReturnType<typeof formats.parse> {
  if (/^[^=]*[./]/.test(given)) {
    throw new ValueError({
      en: 'It names a format, table or json, and no file. `etcd-ops restore --to-file FILE` writes a backup as a snapshot file.',
      zh: '它指定的是格式（table 或 json），而不是文件。`etcd-ops restore --to-file FILE` 可把备份写成快照文件。',
    });
  }
  return formats.parse(/^(?:simple|wide)$/i.test(given) ? 'table' : given);
}

export const verboseFlags = {
  verbose: boolean({ section: 'general', en: 'also print the details', zh: '同时输出详细信息' }),
};

/** For every command that transfers much data. `ProgressLine` takes the value. */
export const progressFlags = {
  progress: choice(['auto', 'plain', 'json', 'none'], {
    section: 'general',
    default: 'auto',
    en: 'progress on standard error; auto: one updating line on a terminal, plain lines elsewhere',
    zh: '标准错误上的进度格式；auto：终端上为单行刷新，其他情况为逐行输出',
  }),
};

/** For every command that destroys or replaces data; prompt with `confirm` of output/confirm.ts. */
export const yesFlags = {
  yes: boolean({
    short: 'y',
    section: 'general',
    en: 'do not ask for confirmation',
    zh: '破坏性步骤不再询问',
    notInFile: true,
  }),
};

/** Added to every command without its own `config` flag. */
export const configFlag = file({
  section: 'general',
  en: 'YAML file of settings, named like the flags',
  zh: '从该 YAML 文件读取设置；键名与参数同名',
  notInFile: true,
});

export const LOG_LEVELS = ['trace', 'debug', 'info', 'warn', 'error'] as const;

const logLevel = { section: 'general', en: 'log level', zh: '日志级别' } as const;

export const logFlags = { logLevel: choice(LOG_LEVELS, { ...logLevel, defaultText: { en: 'info', zh: 'info' } }) };

/** For a command that may be a single step on a terminal, where a progress line is enough. */
export const onceLogFlags = {
  logLevel: choice(LOG_LEVELS, {
    ...logLevel,
    defaultText: { en: 'info; with --once on a terminal, warn', zh: 'info；在终端上使用 --once 时为 warn' },
  }),
};
