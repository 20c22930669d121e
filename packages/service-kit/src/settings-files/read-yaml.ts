import {
  Composer,
  isScalar,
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
import { findExceededLimit, findTooManyLines } from './yaml-limits.ts';

export interface YamlFault {
  line: number;
  code: string;
  problem: LocalizedText;
}

export interface ReadYaml {
  document: Document.Parsed;
  lines: LineCounter;
  /** The first syntax errors. Only the first error of each line is listed, because the parser often reports the same mistake several times. */
  faults: YamlFault[];
}

const FAULTS_MAX = 100;

/**
 * Parses any YAML that users write. Empty documents, such as one after a final `---`, are skipped. A second document is an error, unless
 * `logLevel` is `silent`.
 */
export function readYaml(source: string, options: ParseOptions & DocumentOptions & SchemaOptions): ReadYaml {
  const lines = new LineCounter();
  const tooLong = findTooManyLines(source);
  const text = tooLong === undefined ? ordinaryYaml(source) : '';
  const exceeded = tooLong ?? findExceededLimit(text);
  if (exceeded !== undefined) return { document: parseDocument(''), lines, faults: [exceeded] };
  // The argument `true` makes the composer yield a document even for an empty text.
  const documents = withoutStackTraces(() => [
    ...new Composer(options).compose(new Parser(lines.addNewLine).parse(text), true, text.length),
  ]);
  const [document = documents[0]!, second] = documents.filter((one) => !isEmpty(one));
  if (second !== undefined && options.logLevel !== 'silent') {
    const [start, end] = second.range;
    document.errors.push(new YAMLParseError([start, end], 'MULTIPLE_DOCS', 'a second document begins here'));
  }
  const sourceLines = text.split('\n');
  const faults = new Map<number, YamlFault>();
  for (const { code, message, pos } of document.errors) {
    if (faults.size === FAULTS_MAX) break;
    const { line } = lines.linePos(pos[0]);
    if (!faults.has(line)) faults.set(line, { line, code, problem: faultText(message, sourceLines[line - 1] ?? '') });
  }
  return { document, lines, faults: [...faults.values()] };
}

function isEmpty({ contents, errors }: Document.Parsed): boolean {
  return errors.length === 0 && (contents === null || (isScalar(contents) && contents.range[0] === contents.range[1]));
}

/** The library creates an error for each wrong token, and its stack trace would need far more memory than the token. */
function withoutStackTraces<T>(work: () => T): T {
  const { stackTraceLimit } = Error;
  Error.stackTraceLimit = 0;
  try {
    return work();
  } finally {
    Error.stackTraceLimit = stackTraceLimit;
  }
}

function faultText(message: string, line: string): LocalizedText {
  const problem = message.split('\n')[0]!;
  return likelyMistake(line) ?? { en: problem, zh: problem };
}
