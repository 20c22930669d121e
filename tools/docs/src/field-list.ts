import type { JsonDocument } from './json-document.ts';
import { item } from './list-item.ts';

/** A repeated object with fewer fields than this is listed in full again, because a reference to the first listing would be no shorter. */
const REFERRED_FIELDS_MIN = 3;
/** An object is described as an earlier object plus extra fields only if the earlier object has at least this many fields. */
const EXTENDED_FIELDS_MIN = 5;
/** An object that does not fit into a line of this length gets one line for each field. */
const LINE_COLUMNS_MAX = 300;
/** The maximum line length for an object whose fields need no description. */
const PLAIN_COLUMNS_MAX = 100;
/** Fields whose descriptions are at most this long share a list item. */
const BRIEF_COLUMNS_MAX = 60;

interface Field {
  name: string;
  meaning: string;
  inner: Field[];
}

/**
 * Formats the fields of JSON documents as nested Markdown lists.
 * - Fields share a list item if their descriptions are identical, brief or empty.
 * - An object whose fields need no description is written as `name {a, b}`.
 * - An object whose fields were all listed before is written as a reference to the earlier listing.
 * - An object that extends an earlier object lists only the added fields.
 */
export class FieldLists {
  readonly #documents: { command: string; label: string; fields: ReadonlySet<string> }[] = [];
  /** Names of the objects of the current command, by their fields. */
  #objects = new Map<string, string>();
  #command = '';

  /** Returns the fields of a document, either as one line that follows the title or as the lines of a list. */
  linesOf(command: string, { title, fields }: JsonDocument, label = labelOf(command, title)): string | string[] {
    if (command !== this.#command) this.#objects = new Map();
    this.#command = command;
    const root = treeOf(fields);
    const key = leaves(root).join('\n');
    const same = root.length < REFERRED_FIELDS_MIN ? undefined : this.#objects.get(key);
    if (same !== undefined) return `fields as in ${same}`;
    const elsewhere = root.length < EXTENDED_FIELDS_MIN ? undefined : this.#documentWith(leaves(root));
    if (elsewhere !== undefined) return `fields as of ${elsewhere}`;
    const lines = this.#lines(root);
    this.#documents.push({ command, label, fields: new Set(leaves(root)) });
    this.#objects.set(key, label);
    const beside = described(root);
    const isShort = `${title}: ${beside}`.length <= LINE_COLUMNS_MAX && root.every(({ inner }) => inner.length === 0);
    if (isShort) return beside;
    return lines.length === 1 ? lines[0]!.slice('- '.length) : lines;
  }

  #lines(fields: readonly Field[], indent = ''): string[] {
    const isShort = (field: Field): boolean =>
      isPlain(field) &&
      plainName(field).length <= PLAIN_COLUMNS_MAX &&
      (leaves([field]).length < EXTENDED_FIELDS_MIN || this.#sameFields(field) === undefined);
    const plain = fields.filter(isShort).map(plainName).join(', ');
    const others = joined(fields.filter((field) => !isShort(field)));
    const brief = others.filter(isBrief);
    const lines = others
      .filter((field) => !isBrief(field))
      .flatMap((field) => {
        const { name, meaning, inner } = field;
        const line = (left: string, ...right: string[]): string =>
          indent + item(left, right.filter(Boolean).join('; '));
        if (inner.length === 0) return [line(name, meaning)];
        const same = this.#sameFields(field);
        if (same !== undefined) return [line(name, meaning, same)];
        const { reference, added } = this.#extended(inner);
        this.#objects.set(leaves(inner).join('\n'), name);
        const whole = plainName({ name, meaning, inner });
        if (added.every(isPlain) && reference === '' && whole.length <= PLAIN_COLUMNS_MAX) {
          return [line(whole, meaning)];
        }
        const inLine = line(name, [meaning, `${reference} ${described(added)}`.trim()].filter(Boolean).join(': '));
        if (inLine.length <= LINE_COLUMNS_MAX && added.every((one) => one.inner.length === 0)) return [inLine];
        return [line(name, meaning, reference), ...this.#lines(added, `${indent}  `)];
      });
    const shared = inItems([...(plain === '' ? [] : [`\`${plain}\``]), ...brief.map(inBrackets)]);
    return [...shared.map((one) => indent + one), ...lines];
  }

  #sameFields({ name, inner }: Field): string | undefined {
    const own = leaves(inner);
    if (own.length < REFERRED_FIELDS_MIN) return undefined;
    const object = this.#objects.get(own.join('\n'));
    if (object !== undefined) return object === name ? 'fields as above' : `fields as in ${object}`;
    const document = this.#documentWith(own);
    return document === undefined ? undefined : `fields as of ${document}`;
  }

  /** Returns the label of an earlier document that has all these fields. It may have extra fields only if it belongs to another command. */
  #documentWith(own: readonly string[]): string | undefined {
    return this.#documents.find(
      ({ command, fields }) =>
        own.every((field) => fields.has(field)) && (command !== this.#command || fields.size === own.length),
    )?.label;
  }

  /** Finds the largest earlier object whose fields are all in `inner`. Returns a reference to that object, and the remaining fields. */
  #extended(inner: readonly Field[]): { reference: string; added: readonly Field[] } {
    const own = new Set(leaves(inner));
    const [largest] = [...this.#objects]
      .map(([key, name]) => ({ name, fields: new Set(key.split('\n')) }))
      .filter(({ fields }) => fields.size >= EXTENDED_FIELDS_MIN && [...fields].every((field) => own.has(field)))
      .toSorted((a, b) => b.fields.size - a.fields.size);
    if (largest === undefined) return { reference: '', added: inner };
    const added = inner.filter((field) => !leaves([field]).every((leaf) => largest.fields.has(leaf)));
    return { reference: `fields as in ${largest.name}, and`, added };
  }
}

/** Returns `restore --plan` for the title `--plan -o json`, and `a log` for "Also of a log". */
function labelOf(command: string, title: string): string {
  const option = /`([^`]*)`/.exec(title)?.[1];
  if (option === undefined) return title.replace(/^Also of /, '');
  return `${option.startsWith(command) ? '' : `${command} `}${option.replace(/ ?-[ow] json$/, '')}`.trim();
}

function treeOf(fields: Readonly<Record<string, string>>): Field[] {
  const root: Field = { name: '', meaning: '', inner: [] };
  for (const [path, meaning] of Object.entries(fields)) {
    let field = root;
    for (const name of path.split('.')) {
      let next = field.inner.find((inner) => inner.name === name);
      if (next === undefined) {
        next = { name, meaning: '', inner: [] };
        field.inner.push(next);
      }
      field = next;
    }
    field.meaning = meaning;
  }
  return root.inner.map(shortened);
}

/** Writes an object with a single field as one line: `full.*`. */
function shortened(field: Field): Field {
  const inner = field.inner.map(shortened);
  const [only] = inner;
  if (inner.length !== 1 || only === undefined || field.meaning !== '') return { ...field, inner };
  return { ...only, name: `${field.name}.${only.name}` };
}

/** Returns true if neither the field nor any field nested in it has a description. */
function isPlain({ meaning, inner }: Field): boolean {
  return meaning === '' && inner.every(isPlain);
}

/** Returns `members[] {id, name}`. */
function plainName({ name, inner }: Field): string {
  return inner.length === 0 ? name : `${name} {${inner.map(plainName).join(', ')}}`;
}

/** Formats fields on one line: first the names that have no description, then each other name with its description in parentheses. */
function described(fields: readonly Field[]): string {
  const plain = fields.filter(isPlain).map(({ name }) => name);
  const others = joined(fields.filter((field) => !isPlain(field)));
  return [...(plain.length === 0 ? [] : [`\`${plain.join(', ')}\``]), ...others.map(inBrackets)].join('; ');
}

function isBrief({ meaning, inner }: Field): boolean {
  return inner.length === 0 && meaning.length <= BRIEF_COLUMNS_MAX;
}

function inBrackets({ name, meaning }: Field): string {
  return `\`${name}\` (${meaning})`;
}

/** Distributes parts over as few items of a list as their length allows. */
function inItems(parts: readonly string[]): string[] {
  const items: string[] = [];
  for (const part of parts) {
    const last = items.at(-1);
    if (last === undefined || last.length + part.length >= LINE_COLUMNS_MAX) items.push(`- ${part}`);
    else items[items.length - 1] = `${last}; ${part}`;
  }
  return items.map((one) =>
    one.replace(/^- (`[^`]+`) \((.*)\)$/, (whole, name: string, meaning: string) =>
      meaning.includes('` (') ? whole : `- ${name}: ${meaning}`,
    ),
  );
}

/** Merges fields that have the same description into one entry, at the position of the first field. */
function joined(fields: readonly Field[]): Field[] {
  const groups = Map.groupBy(fields, (field) => (field.inner.length === 0 ? field.meaning : field));
  return [...groups.values()].map((members) => ({
    ...members[0]!,
    name: members.map(({ name }) => name).join(', '),
  }));
}

/** Returns every field with its description, so that two objects compare as equal only if their descriptions also match. */
function leaves(fields: readonly Field[], path = ''): string[] {
  return fields.flatMap(({ name, meaning, inner }) =>
    inner.length === 0 ? [`${path}${name} ${meaning}`] : leaves(inner, `${path}${name}.`),
  );
}
