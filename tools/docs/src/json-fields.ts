import { restorePlanSchema, restoreResultSchema } from '@etcd-ops/actions';
import { JSON_DOCUMENTS } from '@etcd-ops/cli';
import type { JsonDocument } from './json-document.ts';
import { MEMBERS, MEMBERS_CHANGED } from './members-fields.ts';
import { COMPARED, MEMBER_RECOVERED, ON_HOSTS, SPACE_RECOVERED } from './recover-fields.ts';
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

  recover: [
    { title: '`recover space -o json`', fields: SPACE_RECOVERED },
    { title: '`recover member -o json`', fields: MEMBER_RECOVERED },
    { title: '`recover quorum -o json`', fields: RESTORED },
    { title: '`recover quorum --plan -o json`', fields: resultFields(restorePlanSchema) },
    { title: '`recover quorum -o json` through restorers', fields: ON_HOSTS },
    { title: '`recover quorum -o json` once the members run', fields: COMPARED },
  ],

  members: [
    { title: '`members -o json`', fields: MEMBERS },
    { title: '`members add|promote|remove|update|move-leader -o json`', fields: MEMBERS_CHANGED },
  ],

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
