import { z } from 'zod';
import { revisionSchema } from '@etcd-ops/actions/browse/schemas';
import { clusterTokenSchema, restoreBodySchema, restorePlanSchema } from './fleet-cluster.ts';

const hostSchema = z.strictObject({
  member: z.string().min(1).max(200),
  pool: z
    .string()
    .min(1)
    .max(200)
    .describe('The value of ETCD_OPS_RESTORE_POOL that is set for the restorer service on the host of this member'),
  dataDir: z.string().min(1).max(4_096),
});
export type RestoreHost = z.infer<typeof hostSchema>;

const initialClusterSchema = z
  .string()
  .min(1)
  .max(65_536)
  .describe('All members of the cluster, in the format of the etcd flag --initial-cluster');

/**
 * Request to plan a restore in which each member's data directory is written by the restorer service on that member's own host. The
 * response is a `HostRestorePlan`. The client then sends one `HostRestoreStart` for each member.
 */
export const hostRestoreBodySchema = restoreBodySchema
  .pick({ revision: true, timeline: true, isWatched: true, changes: true })
  .extend({ initialCluster: initialClusterSchema, hosts: z.array(hostSchema).min(1).max(64) });
export type HostRestoreBody = z.infer<typeof hostRestoreBodySchema>;

export const hostRestorePlanSchema = restorePlanSchema.omit({ command: true }).extend({
  commands: z.array(z.array(z.string())).describe('The equivalent command for each host, as a list of arguments'),
});
export type HostRestorePlan = z.infer<typeof hostRestorePlanSchema>;

/** Starts the restore of one member. `continuesAt` is the bumped revision, and `token` is etcd's --initial-cluster-token. */
export const hostRestoreStartSchema = z
  .strictObject({
    revision: revisionSchema.min(1),
    timeline: z.int().min(1),
    continuesAt: revisionSchema.exactOptional(),
    token: clusterTokenSchema
      .exactOptional()
      .describe(
        'The cluster token. If no token is given, two clusters that are restored from the same data get the same cluster ID',
      ),
    initialCluster: initialClusterSchema,
    host: hostSchema,
    changes: restoreBodySchema.shape.changes,
  })
  .describe(
    'A request to restore one member. Copy `revision`, `timeline`, `continuesAt` and `token` from the restore plan, and use the same plan for all members',
  );
export type HostRestoreStart = z.infer<typeof hostRestoreStartSchema>;
