import { deletedListSchema } from '@etcd-ops/bus';
import type { JsonOutput } from '../output/json-output-type.ts';

export const JSON_OUTPUT: JsonOutput = {
  deleted: { '`-o json`': deletedListSchema },
};
