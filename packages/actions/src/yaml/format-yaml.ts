// Writes YAML that means the same to kubectl, the kubelet and etcd as to a YAML 1.2 parser. These programs use sigs.k8s.io/yaml, which
// reads a dialect of YAML 1.1 (`resolve` in its goyaml.v2/resolve.go). The `yaml` library's own 1.1 schema differs from that dialect.
import { Document, visit, type Scalar, type ScalarTag } from 'yaml';

/** Recognizes a number that keeps its spelling. TypeScript's library does not declare this function yet. */
const { isRawJSON } = JSON as unknown as { isRawJSON: (value: unknown) => value is { rawJSON: string } };

const WRITTEN_NUMBER: ScalarTag = {
  tag: 'tag:yaml.org,2002:float',
  default: true,
  identify: isRawJSON,
  resolve: Number,
  stringify: ({ value }) => (isRawJSON(value) ? value.rawJSON : String(value)),
};

/** The booleans, the merge key and the value key that only YAML 1.1 has. */
const WORD = /^(?:y|n|yes|no|on|off|<<|=)$/i;
/** Matches numbers in base 2, 8, 10, 16 and 60, once their underscores are removed. */
const NUMBER = /^[-+]?(?:0[box][-+]?[\da-f]*|(?:\d+(?::[0-5]?\d)*(?:\.\d*)?|\.\d*)(?:e[-+]?\d+)?)$/i;
const DATE = /^\d{4}-\d\d?-\d\d?(?:$|[t\s])/i;
/**
 * Matches the characters that the library does not escape, although YAML 1.1 forbids them or reads them as line breaks, or although they
 * control a terminal or the direction of text.
 */
const UNSAFE = /[\u007f-\u009f\u2028-\u202e\u2066-\u2069\ufeff\ufffe\uffff]/;
/** Matches a tab in a single line, and the leading or blank last lines from which parsers derive different indentations of a block. */
const FRAGILE_SPACE = /^\s|^[^\n\t]*\t[^\n]*$|\n[ \t]+\n*$/;

/** Formats JSON data as YAML. `sortsFields` puts the fields in alphabetical order, as `kubectl get -o yaml` does. */
export function formatYaml(value: unknown, { sortsFields = false } = {}): string {
  const document = new Document(value, {
    aliasDuplicateObjects: false,
    sortMapEntries: sortsFields,
    customTags: (tags) => [WRITTEN_NUMBER, ...tags],
  });
  visit(document, { Scalar: (_key, node) => quoteIfAmbiguous(node) });
  // Unsafe characters now occur only inside double quotes, where they may be escaped.
  return document
    .toString({ lineWidth: 0, doubleQuotedMinMultiLineLength: Infinity })
    .replaceAll(new RegExp(UNSAFE, 'g'), (one) => `\\u${one.codePointAt(0)!.toString(16).padStart(4, '0')}`);
}

function quoteIfAmbiguous(node: Scalar): void {
  if (typeof node.value !== 'string') return;
  // Go refuses half a surrogate pair in YAML, and replaces it in JSON.
  const text = node.value.toWellFormed();
  node.value = text;
  if ([WORD, DATE, UNSAFE, FRAGILE_SPACE].some((one) => one.test(text)) || NUMBER.test(text.replaceAll('_', ''))) {
    node.type = 'QUOTE_DOUBLE';
  }
}
