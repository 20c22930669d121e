import { z } from 'zod';

export const compactRequestSchema = z.object({
  revision: z.number().optional().describe('to compact at; default: the newest'),
  keepHistory: z.string().optional().describe('a duration, or a number of revisions'),
  allowOlder: z
    .boolean()
    .optional()
    .describe('the newest restorable state will do, although later changes were captured'),
});
export type CompactRequest = z.infer<typeof compactRequestSchema>;
