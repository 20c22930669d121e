import { z } from 'zod';
import { nameSchema } from '../tasks/task-base.ts';

/** `etcdops.settings`: returns the settings of a cluster, and which of them are defaults. */
export const settingsRequestSchema = z.strictObject({ cluster: nameSchema });

export const settingsAnswerSchema = z.object({
  cluster: nameSchema,
  /** `file` if `apply` or `up` registered the cluster from a file, and `operator` if the cluster was registered individually. */
  managedBy: z.enum(['file', 'operator']),
  /** The parent directories in which the restore service that sent this reply may write restored data. */
  restoreRoots: z.array(z.string()),
  /**
   * The etcd members that have their own restore service. Such a service runs on the member's host, in a worker pool that is named after
   * the member. The field is present only if at least two members have one.
   */
  memberPools: z.array(nameSchema).max(64).exactOptional(),
  settings: z.array(
    z.object({
      /** The name of the setting as in the clusters file, such as `snapshots.schedule`. */
      name: z.string(),
      value: z.string().max(4_096),
      isDefault: z.boolean(),
    }),
  ),
});
export type SettingsAnswer = z.infer<typeof settingsAnswerSchema>;
