import {
  LineCounter,
  parseDocument,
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
  /** Only the first fault of each line: the parser often reports one mistake several times. */
  faults: YamlFault[];
}

/** Parses all YAML that users write. */
export function readYaml(source: string, options: ParseOptions & DocumentOptions & SchemaOptions): ReadYaml {
  const lines = new LineCounter();
  const text = ordinaryYaml(source);
  const document = parseDocument(text, { ...options, lineCounter: lines });
  const written = text.split('\n');
  const faults = new Map<number, YamlFault>();
  for (const { code, message, pos } of document.errors) {
    const { line } = lines.linePos(pos[0]);
    if (!faults.has(line)) faults.set(line, { line, code, problem: faultText(message, written[line - 1] ?? '') });
  }
  return { document, lines, faults: [...faults.values()] };
}

function faultText(message: string, line: string): LocalizedText {
  const problem = message.split('\n')[0]!.replace(/ at line \d+, column \d+:?$/, '');
  return likelyMistake(line) ?? { en: problem, zh: problem };
}
