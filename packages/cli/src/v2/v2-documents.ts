import { z } from 'zod';

/** `v2 migrate -o json`. */
export const v2MigratedSchema = z.object({
  isPlan: z.boolean(),
  written: z.int(),
  present: z.int().describe('with the same value in v3'),
  different: z.array(z.string().describe('keys with another value in v3, which stays')),
  expired: z.int(),
});

/** `v2 export -o json`. */
export const v2ExportedSchema = z.object({
  keys: z.array(z.object({ key: z.string(), value: z.string(), expiresAt: z.string().optional() })),
});
