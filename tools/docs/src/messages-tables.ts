import { MESSAGES, ROLES } from '@etcd-ops/bus';
import { FieldLists } from './field-list.ts';
import { fieldsOf, type SchemaField } from './schema-fields.ts';

const BEGIN = '<!-- made by tools/docs/src/write-docs.ts -->';
const END = '<!-- end of what is made -->';
/**
 * A non-basic type, such as a list of allowed values, is printed beside each field, unless this many fields share the name and the type.
 */
const USES_MIN = 5;
/** Matches the documents that the page omits: replies, whose schemas the API itself serves, and documents that only the services use. */
const DESCRIBED_ELSEWHERE = /, answer$|^(?:Task|Owner|Position|Last done|Attempt|Job|User|Ended session)\b/;
const BASIC_TYPES: ReadonlySet<string> = new Set(['text', 'integer', 'number', 'boolean', 'time']);

/** Fields that several requests have together. */
const SHARED_FIELDS = {
  KEYS: 'key, prefix, namespace[], kind[], objectName[], selector, registryPrefix[]',
  MOMENT:
    'revision, time, snapshot, beforeDelete, beforeDeletePrefix, beforeDeleteNamespace, timeline, allowOlder, destination',
};

/** Returns the part of docs/internals/MESSAGES.md after its marker: the fields of every message, and the permissions of each role. */
export function messageTables(): string {
  const lists = new FieldLists();
  const shown = MESSAGES.filter(({ title }) => !DESCRIBED_ELSEWHERE.test(title));
  const described = shown.map(({ title, schema }) => ({ title, fields: fieldsOf(schema).map(withSummaryType) }));
  const usual = usualTypes(described.flatMap(({ fields }) => fields));
  const messages = described.map(({ title, fields }) => ({ title, fields: markedFields(fields, usual) }));
  return [
    BEGIN,
    '',
    '## <a id="rights"></a>Permissions',
    '',
    'Each service has its own NATS user with minimal permissions. `deploy/nats/accounts-nkey.conf` lists the subjects that each user may use.',
    '',
    ...[...Map.groupBy(ROLES, ({ account }) => account)].flatMap(([account, roles]) => [
      `- Account **${account}**`,
      ...roles.map(({ name, does }) => `  - \`${name}\`: ${does}`),
    ]),
    '',
    '## Fields',
    '',
    'These are the fields of each message, as its sender writes them. `!` marks a required field, `x[]` is a list, `x {a, b}` is an object with the fields `a` and `b`, and `x.*` is an object with arbitrary keys. `nats micro info etcdops` shows the JSON Schemas of requests and replies, and `nats micro info etcdops-reads` shows those for reading keys and values. The source in `packages/bus/src/messages` also has the limits, and the messages that only the services use, such as tasks.',
    '',
    `In requests, \`KEYS\` stands for \`${SHARED_FIELDS.KEYS}\`, and \`MOMENT\` for \`${SHARED_FIELDS.MOMENT}\`.`,
    '',
    'Counts, sizes, revisions and fields that end in `Ms` are integers, except that `lagMs` and `delayMs` may have decimals. Switches are booleans. `version` is 1 unless this page says otherwise. All other fields are strings, unless a type is given.',
    '',
    ...[...Map.groupBy(messages, ({ title }) => headingOf(title))].flatMap(([heading, members]) => [
      `### ${heading}`,
      '',
      ...members
        .flatMap(({ title, fields }) => {
          const label = title.replace(/, request$/, '');
          const lines = lists.linesOf('messages', { title, fields }, label.replaceAll('`', ''));
          if (title.startsWith(`${heading},`)) return lines;
          return typeof lines === 'string'
            ? [`- ${label}: ${lines}`]
            : [`- ${label}:`, ...lines.map((line) => `  ${line}`)];
        })
        .map(withSharedFields),
      '',
    ]),
    END,
  ].join('\n');
}

/** A result's schema accepts any summary, because each kind of task has its own schema. */
function withSummaryType(field: SchemaField): SchemaField {
  return field.path === 'summary.*' ? { ...field, type: '[by kind of task](#tasks)' } : field;
}

function withSharedFields(line: string): string {
  return Object.entries(SHARED_FIELDS).reduce((text, [name, fields]) => text.replaceAll(fields, name), line);
}

/** Returns the most common type of the fields with each name. */
function usualTypes(fields: readonly SchemaField[]): Map<string, string> {
  const usual = [...Map.groupBy(fields, ({ path }) => fieldName(path))].map(([name, members]) => {
    const [most = []] = [...Map.groupBy(members, ({ type }) => type).values()].toSorted((a, b) => b.length - a.length);
    return { name, type: most[0]?.type ?? '', uses: most.length };
  });
  const isUsual = ({ type, uses }: (typeof usual)[number]): boolean =>
    type !== '' && (BASIC_TYPES.has(type) || uses >= USES_MIN);
  return new Map(usual.filter(isUsual).map(({ name, type }) => [name, type]));
}

function fieldName(path: string): string {
  return path.replace(/^.*\./, '').replace('[]', '');
}

/** Returns the heading under which a document is listed. Documents that other pages link to have their own heading. */
function headingOf(title: string): string {
  if (title.endsWith(', request')) return 'Requests';
  return /^(?:Cluster|Notification)(?=,)/.exec(title)?.[0] ?? 'Progress and results';
}

/** Appends `!` to the names of required fields and objects. Describes each field with its default, and with its type if that is unusual. */
function markedFields(fields: readonly SchemaField[], usual: ReadonlyMap<string, string>): Record<string, string> {
  const required = new Set(fields.filter((field) => field.required).map(({ path }) => path));
  const marked = (path: string): string => {
    const names = path.split('.');
    return names
      .map((name, index) => (required.has(names.slice(0, index + 1).join('.')) ? `${name}!` : name))
      .join('.');
  };
  const isUsual = ({ path, type }: SchemaField): boolean => (usual.get(fieldName(path)) ?? 'text') === type;
  const described = (field: SchemaField): string => {
    const type = isUsual(field) ? '' : field.type;
    if (field.defaultValue === '') return type;
    const usually = `default ${field.defaultValue}`;
    return type === '' ? usually : `${type}; ${usually}`;
  };
  return Object.fromEntries(fields.map((field) => [marked(field.path), described(field)]));
}

/**
 * Replaces the generated tables in the page.
 * @throws Error if the page has no markers for the tables.
 */
export function withMessageTables(page: string): string {
  const begin = page.indexOf(BEGIN);
  const end = page.indexOf(END);
  if (begin < 0 || end < begin) {
    throw new Error(`docs/internals/MESSAGES.md has no part between "${BEGIN}" and "${END}"`);
  }
  return page.slice(0, begin) + messageTables() + page.slice(end + END.length);
}
