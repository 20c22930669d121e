/** Space characters that YAML does not treat as spaces. They come from web pages, word processors, and Chinese and Japanese keyboards. */
const ODD_BLANK = String.raw`\u00A0\u1680\u2000-\u200A\u202F\u205F\u3000`;
const ZERO_WIDTH = /[\u200B-\u200D\u2060\uFEFF]/gu;
/** Matches the indentation of a line, including the dashes of list items. */
const INDENT = new RegExp(`^[ ${ODD_BLANK}]*(?:-[ ${ODD_BLANK}]+)*`, 'u');
/** Matches the start of a line such as `name： value`. The groups are the key, the colon and the spaces after it. */
const KEY = new RegExp(`^(["']?[A-Za-z][\\w.-]*["']?)[ ${ODD_BLANK}]*([:：])([ ${ODD_BLANK}]*)(?=$|\\S)`, 'u');
/** Matches one field of a cron expression, such as `0,30` or `1-5`. */
const CRON_FIELD = String.raw`[\w*?-][\w*/?#-]*(?:,[\w*/?#-]+)*`;
/**
 * Matches an unquoted cron schedule, such as `schedule: 0,30 * * * *`. The groups are the key with its colon, and the value. In YAML, `*`
 * begins an alias, `@` is reserved, and the commas of `0,30` end the value inside braces.
 */
const SCHEDULE = new RegExp(
  String.raw`((?:^\s*(?:-\s+)*|[{,]\s*)["']?[\w-]*schedule["']?:[ ]+)((?:CRON_TZ=\S+ +|TZ=\S+ +)?${CRON_FIELD}(?: +${CRON_FIELD}){4,5}|@[a-z]+(?: +\w+)?)(?=\s*(?:$|#|[,}]))`,
  'gi',
);
/** Full-width characters that look like YAML punctuation. */
const FULL_WIDTH: Readonly<Record<string, string>> = {
  '：': ':',
  '，': ',',
  '｛': '{',
  '｝': '}',
  '［': '[',
  '］': ']',
  '【': '[',
  '】': ']',
  '＃': '#',
  '－': '-',
};

/**
 * Normalizes a settings file for the YAML parser. It replaces unusual spaces and full-width colons around keys, and quotes cron schedules.
 * Values and the number of lines do not change.
 */
export function ordinaryYaml(source: string): string {
  return source.split('\n').map(ordinaryLine).join('\n');
}

function ordinaryLine(line: string): string {
  // Remove the Markdown code fence around a block that was copied from a chat or a README.
  if (/^\s*```[a-z]*\s*$/i.test(line)) return '';
  const [indent = ''] = INDENT.exec(line) ?? [];
  const rest = line.slice(indent.length).replace(/^[\u200B-\u200D\u2060\uFEFF]+/u, '');
  const plainIndent = indent.replaceAll(ZERO_WIDTH, '').replaceAll(/[^ -]/gu, ' ');
  const [keyPart = '', key = '', colon, blanks = ''] = KEY.exec(rest) ?? [];
  // Text such as `http://...` or `a:b` is a value. Treat the text before a colon as a key only if the colon is full-width, or is
  // followed by an unusual space.
  const isKey = colon === '：' || (blanks !== '' && /[^ ]/u.test(blanks));
  const plain = isKey ? `${key}: ${rest.slice(keyPart.length)}` : rest;
  return `${plainIndent}${plain}`.replaceAll(SCHEDULE, '$1"$2"');
}

/** Guesses from the characters of an invalid YAML line what the mistake is. Returns undefined if the line gives no clue. */
export function likelyMistake(line: string): { en: string; zh: string } | undefined {
  // The line without its quoted texts and its comment.
  const syntax = line.replaceAll(/"[^"]*"|'[^']*'/g, '').replace(/(?:^|\s)#.*$/, '');
  const character = Object.keys(FULL_WIDTH).find((one) => syntax.includes(one));
  if (character !== undefined) {
    const plain = FULL_WIDTH[character]!;
    return {
      en: `the full-width character ${character} is used where YAML needs ${plain}`,
      zh: `此处应写半角 ${plain}，而不是全角 ${character}`,
    };
  }
  // Finds a key without a space after its colon, such as `name:prod`, but not a URL.
  const key = /^\s*(?:- +)*([A-Za-z]\w*):(?=[^\s/])/.exec(syntax)?.[1];
  if (key === undefined) return undefined;
  return { en: `a space is missing after the colon of ${key}`, zh: `${key} 的冒号后缺少空格` };
}
