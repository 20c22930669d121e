import { z } from 'zod';
import type { JsonOutput } from '../output/json-output-type.ts';

/** Describes the output of `v2 migrate -o json`. */
const v2MigratedSchema = z.object({
  isPlan: z.boolean(),
  written: z.int(),
  present: z.int().describe('keys that already have the same value in v3'),
  different: z.array(z.string().describe('keys that have a different value in v3, and are not changed')),
  expired: z.int(),
});

/** Describes the output of `v2 export -o json`. */
const v2ExportedSchema = z.object({
  keys: z.array(z.object({ key: z.string(), value: z.string(), expiresAt: z.string().optional() })),
});

export const JSON_OUTPUT: JsonOutput = {
  v2: { '`v2 export -o json`': v2ExportedSchema, '`v2 migrate -o json`': v2MigratedSchema },
};
