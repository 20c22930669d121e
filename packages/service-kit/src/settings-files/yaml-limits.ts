// The limits of a YAML file. The YAML library needs up to 500 times the size of a text in memory, depending on the text's shape, so a limit
// in bytes is not enough.
import type { LocalizedText } from '@etcd-ops/texts';
import { CST, Lexer, Parser } from 'yaml';

/**
 * The maximum nesting depth. Real settings are less than ten levels deep. The YAML library builds a document recursively, so a far deeper
 * document would overflow the stack.
 */
const DEPTH_MAX = 100;
/** The library compares each key with all earlier keys of its map, and each alias with all earlier aliases and anchors. */
const [ENTRIES_MAX, ALIASES_MAX] = [10_000, 40_000];
const LINES_MAX = 400_000;
/** Half of the heap of a service in a container of 400 MiB. It holds 8,000 clusters with three endpoints and certificates each. */
const MEMORY_BYTES_MAX = 128 * 1024 * 1024;

/** The memory that the syntax tree and the document need for a token, as measured with yaml 2.9 in Node 24. */
const TOKEN_BYTES: Partial<Record<CST.TokenType, number>> = {
  scalar: 0,
  space: 70,
  newline: 70,
  comment: 100,
  'seq-item-ind': 700,
  'explicit-key-ind': 700,
  'doc-start': 1_400,
  'doc-end': 1_400,
};
const OTHER_TOKEN_BYTES = 420;
/** A text in double quotes is built character by character. An escape may cause an error, and each line of a text is an array. */
const [QUOTED_CHARACTER_BYTES, ESCAPE_BYTES, LINE_BYTES] = [32, 240, 120];

const TOO_LARGE = { en: 'the file is too large from this line on', zh: '从该行起文件过大' };

export interface ExceededLimit {
  line: number;
  code: 'TOO_DEEP' | 'TOO_LARGE';
  problem: LocalizedText;
}

/** Checks the number of lines, which must be done before a text is split into lines. */
export function findTooManyLines(text: string): ExceededLimit | undefined {
  return occurrences(text, '\n') > LINES_MAX ? { line: LINES_MAX, code: 'TOO_LARGE', problem: TOO_LARGE } : undefined;
}

/** Reads a text up to the first place where it exceeds a limit. */
export function findExceededLimit(text: string): ExceededLimit | undefined {
  const parser = new Parser();
  const exceeded = (problem: LocalizedText, code: ExceededLimit['code'] = 'TOO_LARGE'): ExceededLimit => ({
    line: occurrences(text.slice(0, parser.offset - 1), '\n') + 1,
    code,
    problem,
  });
  let [bytes, aliases, previous] = [0, 0, ''];
  for (const token of new Lexer().lex(text)) {
    // The lexer emits the marker `CST.SCALAR` before the text of a scalar, which may look like any other token.
    const type = previous === CST.SCALAR ? null : CST.tokenType(token);
    previous = token;
    bytes += memoryFor(token, type);
    if (type === 'alias' || type === 'anchor') aliases++;
    // Consume the parser's results. The parser is a generator, so it does no work until they are read.
    Array.from(parser.next(token));
    const open = parser.stack.at(-1);
    if (parser.stack.length > DEPTH_MAX) {
      return exceeded(
        { en: `it is nested more than ${DEPTH_MAX} levels deep`, zh: `嵌套超过 ${DEPTH_MAX} 层` },
        'TOO_DEEP',
      );
    }
    // The last item may hold only a comma or a comment.
    if (CST.isCollection(open) && open.items.length > ENTRIES_MAX + 1) {
      return exceeded({
        en: `a list or map has more than ${ENTRIES_MAX} entries`,
        zh: `列表或映射超过 ${ENTRIES_MAX} 项`,
      });
    }
    if (aliases > ALIASES_MAX) {
      return exceeded({
        en: `it has more than ${ALIASES_MAX} aliases and anchors`,
        zh: `别名和锚点超过 ${ALIASES_MAX} 个`,
      });
    }
    if (bytes > MEMORY_BYTES_MAX) return exceeded(TOO_LARGE);
  }
  return undefined;
}

function memoryFor(token: string, type: CST.TokenType | null): number {
  const known = type === null ? undefined : TOKEN_BYTES[type];
  if (known !== undefined) return known;
  const quoted =
    type === 'double-quoted-scalar'
      ? token.length * QUOTED_CHARACTER_BYTES + occurrences(token, '\\') * ESCAPE_BYTES
      : 0;
  return OTHER_TOKEN_BYTES + quoted + occurrences(token, '\n') * LINE_BYTES;
}

function occurrences(text: string, character: string): number {
  let count = 0;
  for (let at = text.indexOf(character); at >= 0; at = text.indexOf(character, at + 1)) count++;
  return count;
}
