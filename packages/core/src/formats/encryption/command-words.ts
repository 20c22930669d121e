import { invalidKeys } from './key-file.ts';

/** One piece of a word, or the space between words. Quotes and backslashes work as in a POSIX shell; nothing is expanded. */
const PIECE = /(?<space>\s+)|'(?<single>[^']*)'|"(?<double>(?:[^"\\]|\\[^])*)"|\\(?<escaped>[^])|(?<plain>[^\s'"\\]+)/y;
/** Matches characters that are special in a shell. The command is run without a shell, so they are rejected unless they are quoted. */
const SHELL_SPECIAL = /[|;&<>`$]/;
const NO_SHELL_REMEDY = {
  en: 'The command is not run by a shell. If you need pipes or variables, put them into a script and specify the script. To use a special character literally, put it in quotes.',
  zh: '它不经过 shell 运行。请把管道和变量写进脚本并指定该脚本；若就是指该字符本身，请加引号。',
};

/**
 * Splits the text of `--identity-command` into a program and its arguments. A JSON list of strings is taken as it is.
 * @throws EtcdOpsError CONFIG_INVALID. The message quotes no argument, because one may be a token.
 */
export function commandWords(text: string): [program: string, ...args: string[]] {
  const [program = '', ...args] = text.trimStart().startsWith('[') ? parseJsonWords(text) : splitWords(text);
  if (program === '' || text.includes('\0')) {
    throw invalidKeys({ en: '--identity-command does not specify a program', zh: '--identity-command 没有指定程序' });
  }
  return [program, ...args];
}

function splitWords(text: string): string[] {
  const words: string[] = [];
  let isInWord = false;
  for (let at = 0; at < text.length; at = PIECE.lastIndex) {
    PIECE.lastIndex = at;
    const { space, single, double, escaped, plain } = PIECE.exec(text)?.groups ?? throwUnclosed();
    const special = SHELL_SPECIAL.exec(plain ?? '')?.[0];
    if (special !== undefined) {
      throw invalidKeys(
        { en: `--identity-command contains ${special}`, zh: `--identity-command 中含有 ${special}` },
        NO_SHELL_REMEDY,
      );
    }
    if (space !== undefined) isInWord = false;
    // A backslash at the end of a line continues it.
    else if (escaped !== '\n') {
      // In double quotes, a backslash escapes only these four characters. Adjacent pieces, as in `a"b c"`, form one word.
      const piece = single ?? double?.replaceAll(/\\(["\\$`])/g, '$1') ?? escaped ?? plain!;
      words.push((isInWord ? words.pop()! : '') + piece);
      isInWord = true;
    }
  }
  return words;
}

function throwUnclosed(): never {
  throw invalidKeys({
    en: '--identity-command has a quote that is not closed, or ends in a backslash',
    zh: '--identity-command 中的引号没有闭合，或以反斜杠结尾',
  });
}

function parseJsonWords(text: string): string[] {
  try {
    const words: unknown = JSON.parse(text);
    if (Array.isArray(words) && words.every((word) => typeof word === 'string' && !word.includes('\0'))) {
      return words as string[];
    }
  } catch {
    // Ignore the parser's error, because its message would quote the text, which may contain a token. The failure is reported below.
  }
  throw invalidKeys(
    {
      en: '--identity-command begins with [ but is not a JSON list of strings',
      zh: '--identity-command 以 [ 开头，却不是 JSON 字符串列表',
    },
    { en: 'Write ["program", "argument"].', zh: '请写成 ["program", "argument"]。' },
  );
}
