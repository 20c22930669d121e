import { z } from 'zod';

/** The names that other programs can rely on, grouped by interface: `{ 'metric etcd_ops_up': ['gauge', 'cluster'] }`. */
export type Interfaces = Record<string, string[]>;

/** The public interfaces that a version of etcd-ops declares. */
export interface Declarations {
  messages: readonly { title: string; schema: z.ZodType }[];
  roles: readonly { name: string; publish: readonly string[]; subscribe: readonly string[] }[];
  /** The `paths` of the OpenAPI document. */
  routes: Readonly<Record<string, Readonly<Record<string, Route>>>>;
  /** The schemas of the custom resources, by kind. */
  resources: Readonly<Record<string, JsonSchema>>;
  /** The environment variables of each service. */
  variables: Readonly<Record<string, readonly string[]>>;
  logEvents: readonly string[];
  metrics: readonly { name: string; type: string; labels: Readonly<Record<string, string | readonly string[]>> }[];
  errors: Readonly<Record<string, { exit: number }>>;
}

export interface JsonSchema {
  type?: string;
  pattern?: string;
  const?: unknown;
  enum?: unknown[];
  properties?: Record<string, JsonSchema>;
  required?: string[];
  items?: JsonSchema;
  additionalProperties?: JsonSchema | boolean;
  anyOf?: JsonSchema[];
  oneOf?: JsonSchema[];
  allOf?: JsonSchema[];
}

interface Content {
  content?: Record<string, { schema?: JsonSchema }>;
}

interface Route {
  parameters?: { name: string; required?: boolean; schema?: JsonSchema }[];
  requestBody?: Content;
  responses?: Record<string, Content>;
}

/**
 * An entry whose key has this suffix lists the required fields. That list may shrink between releases, while all other lists may only grow.
 */
const REQUIRES = ' requires';

/** Separates a field name from the regular expression for its value. Patterns may change, so they are not recorded. */
export const PATTERN = '~';

export function listInterfaces(declared: Declarations): Interfaces {
  const sections: (readonly [string, readonly string[]])[] = [
    ...declared.messages.flatMap(({ title, schema }) => {
      const json = z.toJSONSchema(schema, { io: 'input', unrepresentable: 'any' }) as JsonSchema;
      // Use only the first part of the title, because the rest is a description that may change.
      const section = `message ${title.replaceAll('`', '').replace(/, (?!request$|answer$).*/, '')}`;
      return title.endsWith(', request') ? requestSections(section, json) : [[section, fieldNames(json)] as const];
    }),
    ...declared.roles.map(({ name, publish, subscribe }) => {
      const subjects = [...publish, ...subscribe].filter((subject) => subject.startsWith('etcdops.'));
      return [`subjects of ${name}`, subjects] as const;
    }),
    ...Object.entries(declared.routes).flatMap(([path, methods]) =>
      Object.entries(methods).flatMap(([method, route]) =>
        routeSections(`route ${method.toUpperCase()} ${path}`, route),
      ),
    ),
    ...Object.entries(declared.resources).map(([kind, schema]) => [`resource ${kind}`, fieldNames(schema)] as const),
    ...Object.entries(declared.variables).map(([service, names]) => [`variables of ${service}`, names] as const),
    ['log events', declared.logEvents],
    ...declared.metrics.map(({ name, type, labels }) => [`metric ${name}`, [type, ...labelNames(labels)]] as const),
    ['exit codes', Object.entries(declared.errors).map(([code, { exit }]) => `${code}=${exit}`)],
  ];
  return Object.fromEntries(sections.map(([section, names]) => [section, [...new Set(names)].toSorted()]));
}

/** Returns a sentence for each change that would break a program written against the release. */
export function findBreaks(released: Interfaces, today: Interfaces): string[] {
  return Object.entries(released).flatMap(([section, names]) => {
    const kept = today[section];
    if (kept === undefined) return `${section} is gone`;
    if (section.endsWith(REQUIRES)) {
      return kept.filter((name) => !names.includes(name)).map((name) => `${section} ${name}`);
    }
    return names.filter((name) => !isKept(name, kept)).map((name) => `${section} lost ${name}`);
  });
}

function labelNames(labels: Declarations['metrics'][number]['labels']): string[] {
  return Object.entries(labels).flatMap(([label, values]) => [
    label,
    // Skip descriptions. A label without a fixed set of values has a word or a phrase that describes it, instead of a list.
    ...(typeof values === 'string' ? [] : values.filter((one) => !one.includes(' ')).map((one) => `${label}=${one}`)),
  ]);
}

function requestSections(section: string, schema: JsonSchema): (readonly [string, string[]])[] {
  return [
    [section, fieldNames(schema)],
    [`${section}${REQUIRES}`, schema.required ?? []],
  ];
}

function routeSections(section: string, { parameters = [], requestBody, responses }: Route) {
  const bodies = (one: Content | undefined): JsonSchema[] =>
    Object.values(one?.content ?? {}).map(({ schema = {} }) => schema);
  const request = {
    properties: Object.fromEntries(parameters.map(({ name, schema = {} }) => [name, schema])),
    allOf: bodies(requestBody),
    required: [
      ...parameters.flatMap(({ name, required }) => (required === true ? name : [])),
      ...bodies(requestBody).flatMap(({ required = [] }) => required),
    ],
  };
  const successes = Object.entries(responses ?? {}).filter(([status]) => status.startsWith('2'));
  const answer = { anyOf: successes.flatMap(([, response]) => bodies(response)) };
  return [...requestSections(section, request), [`${section}, answer`, fieldNames(answer)] as const];
}

/** Returns true if a released name still exists. An enum value also counts if its field is now a string whose pattern matches the value. */
function isKept(name: string, kept: readonly string[]): boolean {
  if (kept.includes(name)) return true;
  const [, path, value] = /^([^=]+)=(.*)$/.exec(name) ?? [];
  const start = `${path}${PATTERN}`;
  return (
    value !== undefined && kept.some((one) => one.startsWith(start) && new RegExp(one.slice(start.length)).test(value))
  );
}

/** Returns the path of each field, `path=value` for each value of a fixed choice, and `path~pattern` for any other text. */
function fieldNames(schema: JsonSchema, path = ''): string[] {
  const { properties = {}, items, additionalProperties: values, anyOf = [], oneOf = [], allOf = [] } = schema;
  const below = (name: string): string => (path === '' ? name : `${path}.${name}`);
  const choices = schema.enum ?? (schema.const === undefined ? [] : [schema.const]);
  return [
    ...choices.map((choice) => `${path}=${String(choice).replaceAll(' ', '_')}`),
    ...(schema.type === 'string' && choices.length === 0 ? [`${path}${PATTERN}${schema.pattern ?? ''}`] : []),
    ...Object.entries(properties).flatMap(([name, inner]) => [below(name), ...fieldNames(inner, below(name))]),
    ...(items === undefined ? [] : fieldNames(items, `${path}[]`)),
    ...(typeof values === 'object' ? fieldNames(values, below('*')) : []),
    ...[...anyOf, ...oneOf, ...allOf].flatMap((variant) => fieldNames(variant, path)),
  ];
}
