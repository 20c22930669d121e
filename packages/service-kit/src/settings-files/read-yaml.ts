import {
  Composer,
  isScalar,
  Lexer,
  LineCounter,
  parseDocument,
  Parser,
  YAMLParseError,
  type Document,
  type DocumentOptions,
  type ParseOptions,
  type SchemaOptions,
} from 'yaml';
import type { LocalizedText } from '@etcd-ops/texts';
import { likelyMistake, ordinaryYaml } from './ordinary-yaml.ts';

export interface YamlFault {
  line: number;
  code: string;
  problem: LocalizedText;
}

export interface ReadYaml {
  document: Document.Parsed;
  lines: LineCounter;
  /** The syntax errors. Only the first error of each line is listed, because the parser often reports the same mistake several times. */
  faults: YamlFault[];
}

/**
 * The maximum nesting depth. Real settings are less than ten levels deep. The YAML library builds a document recursively, so a far deeper
 * document would overflow the stack.
 */
const DEPTH_MAX = 100;

/**
 * Parses any YAML that users write. Empty documents, such as one after a final `---`, are skipped. A second document is an error, unless
 * `logLevel` is `silent`.
 */
export function readYaml(source: string, options: ParseOptions & DocumentOptions & SchemaOptions): ReadYaml {
  const lines = new LineCounter();
  const text = ordinaryYaml(source);
  const deepLine = firstLineTooDeep(text);
  if (deepLine !== undefined) {
    const problem = { en: `it is nested more than ${DEPTH_MAX} levels deep`, zh: `嵌套超过 ${DEPTH_MAX} 层` };
    return { document: parseDocument(''), lines, faults: [{ line: deepLine, code: 'TOO_DEEP', problem }] };
  }
  // The argument `true` makes the composer yield a document even for an empty text.
  const documents = [...new Composer(options).compose(new Parser(lines.addNewLine).parse(text), true, text.length)];
  const [document = documents[0]!, second] = documents.filter((one) => !isEmpty(one));
  if (second !== undefined && options.logLevel !== 'silent') {
    const [start, end] = second.range;
    document.errors.push(new YAMLParseError([start, end], 'MULTIPLE_DOCS', 'a second document begins here'));
  }
  const sourceLines = text.split('\n');
  const faults = new Map<number, YamlFault>();
  for (const { code, message, pos } of document.errors) {
    const { line } = lines.linePos(pos[0]);
    if (!faults.has(line)) faults.set(line, { line, code, problem: faultText(message, sourceLines[line - 1] ?? '') });
  }
  return { document, lines, faults: [...faults.values()] };
}

function isEmpty({ contents, errors }: Document.Parsed): boolean {
  return errors.length === 0 && (contents === null || (isScalar(contents) && contents.range[0] === contents.range[1]));
}

function firstLineTooDeep(text: string): number | undefined {
  const parser = new Parser();
  for (const token of new Lexer().lex(text)) {
    // Consume the parser's results. The parser is a generator, so it does no work until they are read.
    Array.from(parser.next(token));
    // The result is the number of the line that the parser has reached.
    if (parser.stack.length > DEPTH_MAX) return text.slice(0, parser.offset - 1).split('\n').length;
  }
  return undefined;
}

function faultText(message: string, line: string): LocalizedText {
  const problem = message.split('\n')[0]!;
  return likelyMistake(line) ?? { en: problem, zh: problem };
}
