import { z } from 'zod';

export const compactRequestSchema = z.object({
  revision: z.number().optional().describe('the revision to compact at; default: the newest'),
  keepHistory: z.string().optional().describe('a duration, or a number of revisions'),
  allowOlder: z
    .boolean()
    .optional()
    .describe('accept the newest restorable state, even if later changes were captured'),
});
export type CompactRequest = z.infer<typeof compactRequestSchema>;
