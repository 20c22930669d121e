import { z } from 'zod';
import { nameSchema } from '../tasks/task-base.ts';

/** `etcdops.settings`: returns the settings of a cluster, and which of them are defaults. */
export const settingsRequestSchema = z.strictObject({ cluster: nameSchema });

export const settingsAnswerSchema = z.object({
  cluster: nameSchema,
  /** `file`: registered by `apply` or `up`; `operator`: on its own. */
  managedBy: z.enum(['file', 'operator']),
  /** Directories of the restorer that answers, below which requested restores may write. */
  restoreRoots: z.array(z.string()),
  /** Members whose name is also that of a pool with a restorer, as on their own hosts; absent unless there are several. */
  memberPools: z.array(nameSchema).max(64).exactOptional(),
  settings: z.array(
    z.object({
      /** As in the file of clusters: `snapshots.schedule`. */
      name: z.string(),
      value: z.string().max(4_096),
      isDefault: z.boolean(),
    }),
  ),
});
export type SettingsAnswer = z.infer<typeof settingsAnswerSchema>;
