import { z } from 'zod';

export const lastApplySchema = z.object({
  version: z.literal(1),
  at: z.iso.datetime(),
  /** Why `etcd-ops apply` could not apply the clusters file. A failure is recorded only if the command ran with `--unattended`. */
  failure: z.object({ file: z.string(), message: z.object({ en: z.string(), zh: z.string() }) }).exactOptional(),
});
export type LastApply = z.infer<typeof lastApplySchema>;
