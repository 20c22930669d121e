import { JSON_DOCUMENTS } from '@etcd-ops/cli';
import type { JsonDocument } from './json-document.ts';
import { resultFields } from './schema-fields.ts';

/** JSON fields by command. Tests compare them with what the commands print. */
export const JSON_FIELDS: Readonly<Record<string, readonly JsonDocument[]>> = Object.fromEntries(
  Object.entries(JSON_DOCUMENTS).map(([command, documents]) => [
    command,
    Object.entries(documents).map(([title, schema]) => ({ title, schema, fields: resultFields(schema) })),
  ]),
);
