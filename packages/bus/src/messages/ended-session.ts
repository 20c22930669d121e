import { z } from 'zod';

/** Revokes one session of the console, or all sessions that a user began up to `atMs`. */
export const endedSessionSchema = z.object({
  version: z.literal(1),
  atMs: z.number().int().min(0),
});
export type EndedSession = z.infer<typeof endedSessionSchema>;
