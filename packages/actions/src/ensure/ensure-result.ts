import { z } from 'zod';
import { restoreResultSchema } from '../restore/restore-result.ts';

export const ensureResultSchema = z.object({
  action: z
    .enum(['left', 'restored', 'new', 'joins'])
    .describe('left: sound; restored; new: no data and no backup; joins: empty, for a new member of a running cluster'),
  dataDir: z.string(),
  found: z.record(z.string(), z.unknown()).describe('state before; found.kind is healthy, broken, missing, ...'),
  reason: z.string().optional(),
  movedTo: z.array(z.string()),
  restored: restoreResultSchema.optional(),
  warnings: z.array(z.string()),
});
export type EnsureResult = z.infer<typeof ensureResultSchema>;
