import { z } from 'zod';

export interface SchemaField {
  path: string;
  /** `text`, `integer`, or the allowed values: `keep, renew, drop`. Lengths and ranges are in the schema. */
  type: string;
  /** The default as JSON, or an empty string if the field has no default. */
  defaultValue: string;
  required: boolean;
}

interface JsonSchema {
  type?: string;
  const?: unknown;
  enum?: unknown[];
  format?: string;
  pattern?: string;
  description?: string;
  default?: unknown;
  properties?: Record<string, JsonSchema>;
  required?: string[];
  items?: JsonSchema;
  additionalProperties?: JsonSchema | boolean;
  anyOf?: JsonSchema[];
  oneOf?: JsonSchema[];
}

/** Returns the fields that a sender may write, one line each: `dataDirs[].member`. */
export function fieldsOf(schema: z.ZodType): SchemaField[] {
  return fields(z.toJSONSchema(schema, { io: 'input', unrepresentable: 'any' }) as JsonSchema, '');
}

/** Returns the paths of a document that a command prints, each with its description. */
export function resultFields(schema: z.ZodType): Record<string, string> {
  const walk = (one: JsonSchema, path: string): [string, string][] => {
    const { properties, items, additionalProperties: values, description = '' } = one;
    const inner = [
      ...Object.entries(properties ?? {}).flatMap(([name, value]) =>
        walk(value, path === '' ? name : `${path}.${name}`),
      ),
      ...(items === undefined ? [] : walk({ description, ...items }, `${path}[]`)),
      ...(typeof values === 'object' ? walk({ description, ...values }, path === '' ? '*' : `${path}.*`) : []),
      ...(one.oneOf ?? one.anyOf ?? []).flatMap((variant) => walk({ description, ...variant }, path)),
    ];
    const isListed = inner.length === 0 || (properties !== undefined && description !== '');
    return isListed ? [[path, description], ...inner] : inner;
  };
  return Object.fromEntries(walk(z.toJSONSchema(schema, { unrepresentable: 'any' }) as JsonSchema, ''));
}

function fields(schema: JsonSchema, prefix: string): SchemaField[] {
  const { properties = {}, required = [] } = schema;
  return Object.entries(properties).flatMap(([name, inner]) =>
    below(inner, `${prefix}${name}`, required.includes(name)),
  );
}

function below(schema: JsonSchema, path: string, required: boolean): SchemaField[] {
  const variants = schema.oneOf ?? schema.anyOf;
  if (variants?.some(({ properties }) => properties !== undefined) === true) {
    // Fields that differ by variant are merged: each line lists the allowed values of all variants.
    return [
      { path, type: `one of ${variants.length} forms`, defaultValue: '', required },
      ...merged(variants.flatMap((variant) => fields(variant, `${path}.`))),
    ];
  }
  if (schema.type === 'array' && schema.items !== undefined) {
    const inner = below(schema.items, `${path}[]`, required);
    return inner.length > 1 ? inner.filter(({ path: name }) => name !== `${path}[]`) : inner;
  }
  if (schema.properties !== undefined) {
    return [{ path, type: '', defaultValue: '', required }, ...fields(schema, `${path}.`)];
  }
  if (typeof schema.additionalProperties === 'object') return below(schema.additionalProperties, `${path}.*`, required);
  return [{ path, type: typeOf(schema), defaultValue: shownDefault(schema), required }];
}

function merged(found: readonly SchemaField[]): SchemaField[] {
  const byPath = new Map<string, SchemaField>();
  for (const field of found) {
    const known = byPath.get(field.path);
    const types = [...new Set([...(known?.type.split(' or ') ?? []), field.type])];
    byPath.set(field.path, { ...field, type: types.join(' or '), required: false });
  }
  return [...byPath.values()];
}

function typeOf(schema: JsonSchema): string {
  const variants = schema.oneOf ?? schema.anyOf;
  if (variants !== undefined) return [...new Set(variants.flatMap((one) => typeOf(one).split(' or ')))].join(' or ');
  if (schema.const !== undefined) return written(schema.const);
  if (schema.enum !== undefined) return schema.enum.map(written).join(', ');
  if (schema.format === 'date-time') return 'time';
  switch (schema.type) {
    case 'string':
      return 'text';
    case undefined:
      return 'anything';
    default:
      return schema.type;
  }
}

/** Formats a value for the page. Words are not quoted, but a string such as `"3.4"` is, because it would look like a number. */
function written(value: unknown): string {
  return typeof value === 'string' && /^[a-z]/i.test(value) ? value : JSON.stringify(value);
}

function shownDefault({ default: value }: JsonSchema): string {
  return value === undefined || (typeof value === 'object' && value !== null) ? '' : written(value);
}
