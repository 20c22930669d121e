import { compactResultSchema } from '@etcd-ops/actions/compact';
import type { JsonOutput } from '../output/json-output-type.ts';

export const JSON_OUTPUT: JsonOutput = {
  compact: { '`-o json`': compactResultSchema },
};
