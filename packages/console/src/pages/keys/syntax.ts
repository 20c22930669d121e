import type { Form } from './value-forms.ts';

export interface Token {
  text: string;
  kind?: 'name' | 'string' | 'literal';
}

/** The maximum length of a highlighted line. Longer lines are mostly data, and have no structure worth highlighting. */
const LINE_MAX = 2_000;
const QUOTED = String.raw`"(?:[^"\\]|\\.)*"`;
const LITERAL = /^(?:-?\d[\d.eE+-]*|true|false|null)$/;
/** Matches brackets, and YAML's markers of a multi-line text, such as `|-`. */
const STRUCTURE = /^(?:[[\]{}]+|[|>][-+]?)$/;
/**
 * The server writes one field or item per line. The five groups are the indentation, the name, the colon, the value and the comma, as in
 * `  "replicas": 3,` or `  - name: web`. In YAML, the last group is always empty.
 */
const LINE_PATTERNS = {
  json: new RegExp(String.raw`^(\s*)(?:(${QUOTED})(: ))?(.*?)(,?)$`),
  yaml: new RegExp(String.raw`^(\s*(?:- )*)(?:(${QUOTED}|[^\s"'][^\s]*)(:(?: |$)))?(.*)()$`),
};

/** Splits a line of JSON or YAML into tokens for syntax highlighting. Joined together, the tokens equal the line. */
export function tokensOf(line: string, form: Form | undefined): Token[] {
  const match = (form === 'json' || form === 'yaml') && line.length <= LINE_MAX ? LINE_PATTERNS[form].exec(line) : null;
  if (match === null) return [{ text: line }];
  const [, indent = '', name = '', colon = '', value = '', comma = ''] = match;
  const tokens: Token[] = [
    { text: indent },
    { text: name, kind: 'name' },
    { text: colon },
    STRUCTURE.test(value) ? { text: value } : { text: value, kind: LITERAL.test(value) ? 'literal' : 'string' },
    { text: comma },
  ];
  return tokens.filter(({ text }) => text !== '');
}

/** Returns the range of lines of `metadata.managedFields`, a field that only the API server needs. `to` is exclusive. */
export function managedFieldsIn(
  lines: readonly string[],
  form: Form | undefined,
): { from: number; to: number } | undefined {
  if (form !== 'json' && form !== 'yaml') return undefined;
  // The field's own lines are indented more deeply than its name, or are its closing bracket (JSON) or its list items (YAML).
  const [fieldLine, nestedLine] =
    form === 'json' ? ['    "managedFields": [', /^ {5}|^ {4}\]/] : ['  managedFields:', /^ {3}|^ {2}- /];
  const from = lines.indexOf(fieldLine);
  if (from === -1) return undefined;
  const to = lines.findIndex((line, index) => index > from && !nestedLine.test(line));
  return { from, to: to === -1 ? lines.length : to };
}
