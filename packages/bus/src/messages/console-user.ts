import { z } from 'zod';
import { isoTimeSchema, nameSchema } from './tasks/task-base.ts';

/** A user who signs in to the console with a password. */
export const consoleUserSchema = z.object({
  version: z.literal(1),
  name: nameSchema,
  /** Salted scrypt hash with its parameters. */
  password: z.string().max(1_024),
  passwordChangedAt: isoTimeSchema,
  grants: z.array(
    z.object({
      role: z.enum(['viewer', 'reader', 'operator', 'admin']),
      /** Limits the user's role to the clusters that have these labels. If the field is absent, the role applies to every cluster. */
      clusters: z.record(z.string(), z.string()).exactOptional(),
      secrets: z.boolean().exactOptional(),
    }),
  ),
});
export type ConsoleUser = z.infer<typeof consoleUserSchema>;
