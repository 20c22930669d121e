import { restoreResultSchema } from '@etcd-ops/actions';
import { JSON_DOCUMENTS } from '@etcd-ops/cli';
import type { JsonDocument } from './json-document.ts';
import { resultFields } from './schema-fields.ts';

const RESTORED = resultFields(restoreResultSchema);

/** JSON fields by command. Tests compare them with what the commands print. */
export const JSON_FIELDS: Readonly<Record<string, readonly JsonDocument[]>> = {
  ...Object.fromEntries(
    Object.entries(JSON_DOCUMENTS).map(([command, documents]) => [
      command,
      Object.entries(documents).map(([title, schema]) => ({ title, schema, fields: resultFields(schema) })),
    ]),
  ),

  ensure: [
    {
      title: '`-o json`',
      fields: {
        action:
          'left: sound; restored; new: no data and no backup; joins: empty, for a new member of a running cluster',
        dataDir: '',
        'found.*': 'state before; found.kind is healthy, broken, missing, ...',
        reason: '',
        'movedTo[]': '',
        ...Object.fromEntries(Object.entries(RESTORED).map(([path, meaning]) => [`restored.${path}`, meaning])),
        'warnings[]': '',
      },
    },
  ],
};
