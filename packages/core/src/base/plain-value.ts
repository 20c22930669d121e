/** White space of every script, control characters and zero-width characters. */
const EDGE = String.raw`[\s\p{Cc}\u00AD\u200B-\u200F\u2060\uFEFF]`;
/**
 * Matches `EDGE` characters at the start and the end of a value. The lookbehind keeps the match fast: without it, a sequence of such
 * characters in the middle would be scanned again from each position.
 */
const AROUND = new RegExp(`^${EDGE}+|(?<!${EDGE})${EDGE}+$`, 'gu');

/**
 * Matches a value in quotes. Keyboards and word processors produce many variants of quotation marks, so the opening and closing marks need
 * only be of the same family, such as curly double quotes.
 */
const QUOTED = /^(?:"(.*)"|'(.*)'|`(.*)`|[“”„‟＂](.*)[“”„‟＂]|[‘’‚‛＇](.*)[‘’‚‛＇]|「(.*)」|«(.*)»)$/su;

/**
 * Removes surrounding white space and quotes from a value that was typed, pasted or read from an environment file. A shell would remove the
 * quotes, but `docker --env-file`, secret files and spreadsheets keep them.
 */
export function plainValue(text: string): string {
  let value = text.replaceAll(AROUND, '');
  for (;;) {
    const inner = QUOTED.exec(value)
      ?.slice(1)
      .find((found) => found !== undefined);
    // Keep the quotes of a list such as `"a", "b"`, which also begins and ends with quotes.
    if (inner === undefined || inner.includes(value[0]!)) return value;
    value = inner.replaceAll(AROUND, '');
  }
}

/**
 * Converts full-width letters, digits and punctuation to ASCII, and special dashes and spaces to plain ones. Chinese and Japanese keyboards
 * produce full-width text such as `１０：３０`.
 */
export function ordinaryWidth(text: string): string {
  return text
    .normalize('NFKC')
    .replaceAll(/[\u2010-\u2015\u2212\uFE63]/g, '-')
    .replaceAll(/\s/gu, ' ');
}

/**
 * How a value is cleaned up:
 * - `word`: names and paths in any script.
 * - `ascii`: numbers, times, switches and addresses.
 * - `verbatim`: passwords and free text. Only a line ending left by an environment file is removed.
 * - `user`: a name, or `name:password`.
 */
export type ValueForm = 'word' | 'ascii' | 'verbatim' | 'user';

export function readValue(text: string, form: ValueForm): string {
  if (form === 'verbatim' || (form === 'user' && text.includes(':'))) return text.replace(/(?<![\r\n])[\r\n]+$/, '');
  return form === 'ascii' ? plainValue(ordinaryWidth(text)) : plainValue(text);
}
