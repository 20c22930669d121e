import type { JsonObject, JsonValue } from '@etcd-ops/kubernetes/objects';
import { Document, visit } from 'yaml';

/** Matches unquoted text that kubectl reads as a number, although the YAML 1.1 schema of the `yaml` library reads it as a string. */
const NUMBER_TO_KUBECTL = /^[-+]?0o[0-7_]+$/;
/** Control characters that the `yaml` library does not escape, and marks that change the text direction. */
const UNSAFE = /[\u007f-\u009f\u202a-\u202e\u2066-\u2069]/;

/**
 * Formats YAML like `kubectl get -o yaml`: fields in alphabetical order, and quotes around text that could be read as another type. Escapes
 * everything that a terminal would execute.
 */
export function renderYaml(object: JsonObject): string {
  // kubectl reads YAML 1.1, in which an unquoted `yes` is a boolean.
  const document = new Document(sorted(object), { version: '1.1', aliasDuplicateObjects: false });
  visit(document, {
    Scalar: (_key, node) => {
      if (typeof node.value === 'string' && (NUMBER_TO_KUBECTL.test(node.value) || UNSAFE.test(node.value))) {
        node.type = 'QUOTE_DOUBLE';
      }
    },
  });
  // At this point, unsafe characters occur only inside double quotes, where YAML allows them to be escaped.
  return document.toString({ lineWidth: 0, directives: false }).replaceAll(new RegExp(UNSAFE, 'g'), escaped);
}

function escaped(character: string): string {
  return `\\u${character.codePointAt(0)!.toString(16).padStart(4, '0')}`;
}

/** Joins several documents into one file. */
export function joinYaml(documents: readonly string[]): string {
  return documents.join('---\n');
}

function sorted(value: JsonValue): JsonValue {
  if (Array.isArray(value)) return value.map(sorted);
  if (typeof value !== 'object' || value === null) return value;
  const names = Object.keys(value).toSorted();
  return Object.fromEntries(names.map((name) => [name, sorted(value[name]!)]));
}
