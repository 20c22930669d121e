import { memberChangeResultSchema } from '@etcd-ops/actions/members';
import { membersResultSchema } from '@etcd-ops/health';
import type { JsonOutput } from '../output/json-output-type.ts';

export const JSON_OUTPUT: JsonOutput = {
  members: {
    '`members -o json`': membersResultSchema,
    '`members add|promote|remove|update|move-leader -o json`': memberChangeResultSchema,
  },
};
