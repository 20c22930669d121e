import { protectResultSchema } from '@etcd-ops/actions/versions';
import type { JsonOutput } from '../output/json-output-type.ts';
import { gcAppliedSchema, gcConfirmedSchema, gcPlanSchema, pinSchema, unpinSchema } from './retention-documents.ts';

export const JSON_OUTPUT: JsonOutput = {
  gc: {
    '`gc plan -o json`': gcPlanSchema,
    '`gc apply -o json`': gcAppliedSchema,
    '`gc confirm -o json`': gcConfirmedSchema,
  },
  pin: { '`-o json`': pinSchema },
  protect: { '`-o json`': protectResultSchema },
  unpin: { '`-o json`': unpinSchema },
};
