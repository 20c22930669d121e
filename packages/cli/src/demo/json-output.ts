import { demoSchema } from '@etcd-ops/demo';
import type { JsonOutput } from '../output/json-output-type.ts';

export const JSON_OUTPUT: JsonOutput = {
  demo: { '`-o json`': demoSchema },
};
