import { undeleteResultSchema } from '@etcd-ops/actions/undelete';
import type { JsonOutput } from '../output/json-output-type.ts';

export const JSON_OUTPUT: JsonOutput = {
  undelete: { '`-o json`': undeleteResultSchema },
};
