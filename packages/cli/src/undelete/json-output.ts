import { undeleteResultSchema } from '@etcd-ops/actions/undelete';
import { z } from 'zod';
import type { JsonOutput } from '../output/json-output-type.ts';

export const momentWarningsShape = {
  warnings: z.array(z.string()).optional().describe('warnings about the point in time'),
};

export const JSON_OUTPUT: JsonOutput = {
  undelete: { '`-o json`': undeleteResultSchema.extend(momentWarningsShape) },
};
