import { z } from 'zod';

export const compactResultSchema = z.object({
  base: z.string().describe('the original full snapshot'),
  deltas: z.int().describe('how many deltas were applied to the original full snapshot'),
  rowsKept: z.int(),
  rowsDropped: z.int(),
  bytesBefore: z.int(),
  durationMs: z.number(),
  warnings: z.array(z.string()),
  key: z.string(),
  timeline: z.int(),
  revision: z.int(),
  compactRevision: z.int(),
  storedBytes: z.int(),
  plainBytes: z.int(),
});
export type CompactResult = z.infer<typeof compactResultSchema>;
