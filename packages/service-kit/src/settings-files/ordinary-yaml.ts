/** Space characters that YAML does not treat as spaces. They come from web pages, word processors, and Chinese and Japanese keyboards. */
const ODD_BLANK = String.raw`\u00A0\u1680\u2000-\u200A\u202F\u205F\u3000`;
const ZERO_WIDTH = /[\u200B-\u200D\u2060\uFEFF]/gu;
const INDENT = new RegExp(`^[ ${ODD_BLANK}]*(?:-[ ${ODD_BLANK}]+)*`, 'u');
const KEY = new RegExp(`^(["']?[A-Za-z][\\w.-]*["']?)[ ${ODD_BLANK}]*([:：])([ ${ODD_BLANK}]*)(?=$|\\S)`, 'u');
const FIELD = String.raw`[\w*?-][\w*/?#-]*(?:,[\w*/?#-]+)*`;
/** An unquoted cron schedule. In YAML, `*` begins an alias, `@` is reserved, and the commas of `0,30` end the value inside braces. */
const SCHEDULE = new RegExp(
  String.raw`((?:^\s*(?:-\s+)*|[{,]\s*)["']?[\w-]*schedule["']?:[ ]+)((?:CRON_TZ=\S+ +|TZ=\S+ +)?${FIELD}(?: +${FIELD}){4,5}|@[a-z]+(?: +\w+)?)(?=\s*(?:$|#|[,}]))`,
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
  const [found = '', key = '', colon, blanks = ''] = KEY.exec(rest) ?? [];
  // Text such as `http://...` or `a:b` is a value. Treat the text before a colon as a key only if the colon is full-width, or is
  // followed by an unusual space.
  const isKey = colon === '：' || (blanks !== '' && /[^ ]/u.test(blanks));
  const plain = isKey ? `${key}: ${rest.slice(found.length)}` : rest;
  return `${plainIndent}${plain}`.replaceAll(SCHEDULE, '$1"$2"');
}

/** Guesses from the characters of an invalid YAML line what the mistake is. Returns undefined if the line gives no clue. */
export function likelyMistake(line: string): { en: string; zh: string } | undefined {
  const outside = line.replaceAll(/"[^"]*"|'[^']*'/g, '').replace(/(?:^|\s)#.*$/, '');
  const sign = Object.keys(FULL_WIDTH).find((one) => outside.includes(one));
  if (sign !== undefined) {
    const plain = FULL_WIDTH[sign]!;
    return {
      en: `the full-width character ${sign} is used where YAML needs ${plain}`,
      zh: `此处应写半角 ${plain}，而不是全角 ${sign}`,
    };
  }
  const glued = /^\s*(?:- +)*([A-Za-z]\w*):(?=[^\s/])/.exec(outside)?.[1];
  if (glued === undefined) return undefined;
  return { en: `a space is missing after the colon of ${glued}`, zh: `${glued} 的冒号后缺少空格` };
}
