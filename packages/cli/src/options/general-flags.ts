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

/** The output format of commands that print data. etcdctl's `simple` and kubectl's `wide` are accepted as names for `table`. */
export const outputFlags = { output: { ...formats, parse: parseFormat } };

function parseFormat(given: string): ReturnType<typeof formats.parse> {
  if (/^[^=]*[./]/.test(given)) {
    throw new ValueError({
      en: 'This flag selects a format (table or json), not a file. To write a backup to a snapshot file, run `etcd-ops restore --to-file FILE`.',
      zh: '它指定的是格式（table 或 json），而不是文件。`etcd-ops restore --to-file FILE` 可把备份写成快照文件。',
    });
  }
  return formats.parse(/^(?:simple|wide)$/i.test(given) ? 'table' : given);
}

export const verboseFlags = {
  verbose: boolean({ section: 'general', en: 'print more details', zh: '同时输出详细信息' }),
};

/** The --progress flag of every command that transfers a lot of data. Its value is passed to `ProgressLine`. */
export const progressFlags = {
  progress: choice(['auto', 'plain', 'json', 'none'], {
    section: 'general',
    default: 'auto',
    en: 'how to show progress on standard error; `auto` shows one updating line on a terminal, and plain lines elsewhere',
    zh: '标准错误上的进度格式；auto：终端上为单行刷新，其他情况为逐行输出',
  }),
};

/** The --yes flag of every command that destroys or replaces data. Use `confirm` in output/confirm.ts to prompt the user. */
export const yesFlags = {
  yes: boolean({
    short: 'y',
    section: 'general',
    en: 'do not ask for confirmation',
    zh: '破坏性步骤不再询问',
    notInFile: true,
  }),
};

/** The --config flag. It is added to every command that does not define a flag of that name. */
export const configFlag = file({
  section: 'general',
  en: 'YAML configuration file, whose keys are flag names',
  zh: '从该 YAML 文件读取设置；键名与参数同名',
  notInFile: true,
});

export const LOG_LEVELS = ['trace', 'debug', 'info', 'warn', 'error'] as const;

const logLevel = { section: 'general', en: 'log level', zh: '日志级别' } as const;

export const logFlags = { logLevel: choice(LOG_LEVELS, { ...logLevel, defaultText: { en: 'info', zh: 'info' } }) };

/** The log flags of a command that can also run once on a terminal, where a progress line replaces the informational log. */
export const onceLogFlags = {
  logLevel: choice(LOG_LEVELS, {
    ...logLevel,
    defaultText: { en: 'info; with --once on a terminal, warn', zh: 'info；在终端上使用 --once 时为 warn' },
  }),
};
