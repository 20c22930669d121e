import { eastAsianWidth } from 'get-east-asian-width';

/**
 * Returns a text's width on a terminal: two columns for Chinese characters, full-width marks and emoji, none for combining marks. The
 * package `string-width` uses the same table, but takes tens of milliseconds to load, and is four times slower on Chinese sentences.
 */
export function displayWidth(text: string): number {
  // This is a fast path for printable ASCII.
  if (/^[ -~]*$/.test(text)) return text.length;
  let width = 0;
  for (const character of text) {
    if (!/\p{Mn}/u.test(character)) width += eastAsianWidth(character.codePointAt(0)!);
  }
  return width;
}

export function padDisplay(text: string, width: number): string {
  return text + ' '.repeat(Math.max(0, width - displayWidth(text)));
}

const CHINESE = '\\u2E80-\\uA4CF\\uF900-\\uFAFF\\uFF00-\\uFF60';
/** Matches the closing punctuation that must not begin a line, so it stays with the preceding character. */
const CLOSING = '[，。；：、！？）」]*';
/** Matches the pieces between which a line may break: one Chinese character, one other word, or a run of spaces. */
const PIECES = new RegExp(`[${CHINESE}]${CLOSING}|[^\\s${CHINESE}]+${CLOSING}|\\s+`, 'g');

/** Wraps a text between words, and between any two Chinese characters. It never breaks a word. */
export function wrap(text: string, width: number): string[] {
  const lines: string[] = [];
  let [line, lineWidth] = ['', 0];
  for (const piece of text.match(PIECES) ?? []) {
    if (line !== '' && lineWidth + displayWidth(piece.trimEnd()) > width) {
      lines.push(line.trimEnd());
      [line, lineWidth] = ['', 0];
    }
    const added = line === '' ? piece.trimStart() : piece;
    line += added;
    lineWidth += displayWidth(added);
  }
  if (line.trimEnd() !== '') lines.push(line.trimEnd());
  return lines;
}

export interface TwoColumnRow {
  left: string;
  right: string;
}

/** Formats a list of terms and their descriptions. The description of a long term begins on the next line. */
export function twoColumns(rows: readonly TwoColumnRow[], options: { width: number; leftMax: number }): string[] {
  const leftWidth = Math.min(options.leftMax, Math.max(...rows.map((row) => displayWidth(row.left))));
  // There are two spaces before the term, and two between the columns.
  const indent = ' '.repeat(leftWidth + 4);
  return rows.flatMap((row) => {
    const [first = '', ...more] = wrap(row.right, options.width - leftWidth - 4);
    const rest = more.map((line) => indent + line);
    if (displayWidth(row.left) > leftWidth) return [`  ${row.left}`, indent + first, ...rest];
    return [`  ${padDisplay(row.left, leftWidth)}  ${first}`.trimEnd(), ...rest];
  });
}
