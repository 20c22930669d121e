import { ensureResultSchema } from '@etcd-ops/actions/ensure';
import type { JsonOutput } from '../output/json-output-type.ts';

export const JSON_OUTPUT: JsonOutput = {
  ensure: { '`-o json`': ensureResultSchema },
};
