import { z } from 'zod';

/** Revokes one console session, or all sessions that a user started up to `atMs`. */
export const endedSessionSchema = z.object({
  version: z.literal(1),
  atMs: z.number().int().min(0),
});
export type EndedSession = z.infer<typeof endedSessionSchema>;
