import { z } from 'zod';

export const lastApplySchema = z.object({
  version: z.literal(1),
  at: z.iso.datetime(),
  /** Why the file was not applied. Only `apply --unattended` records a failure. */
  failure: z.object({ file: z.string(), message: z.object({ en: z.string(), zh: z.string() }) }).exactOptional(),
});
export type LastApply = z.infer<typeof lastApplySchema>;
