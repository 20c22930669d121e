import { z } from 'zod';
import { rollbackOptionsShape, rollbackRequestSchema } from '@etcd-ops/bus';
import { keySchema, planRequestSchema, undeleteSummarySchema } from '@etcd-ops/actions/browse/schemas';
import { undeleteBodySchema } from './undelete.ts';

const guardedSchema = rollbackOptionsShape.keep.unwrap().element;
/** A kind of object that a rollback deletes only with explicit consent, because deleting such an object may also destroy data. */
export type GuardedDeletion = z.infer<typeof guardedSchema>;

const { select, registryPrefix, listsAll } = planRequestSchema.shape;
const { release, lastChange } = rollbackRequestSchema.shape;

/**
 * Request to plan a rollback, which returns the selected keys of a live cluster to their state at an earlier revision. A rollback recreates
 * deleted keys, reverts changed keys, and deletes keys that were created later. Fields shared with an undelete are described in the
 * undelete schemas.
 */
export const rollbackPlanRequestSchema = z.strictObject({
  select: select.refine(({ deletion, since }) => (deletion ?? since) === undefined, 'Use undelete to undo a deletion'),
  release: release.describe('Limits the rollback to this Helm release in the selected namespace'),
  lastChange: lastChange.describe('Undoes the newest change of a single key. The point in time in the path is ignored'),
  registryPrefix,
  listsAll,
  ...rollbackOptionsShape,
});
export type RollbackPlanRequest = z.infer<typeof rollbackPlanRequestSchema>;

/** Request to execute a rollback. `plan` is the token from the summary that the user confirmed. */
export const rollbackBodySchema = rollbackPlanRequestSchema.extend({ plan: undeleteBodySchema.shape.plan });
export type RollbackBody = z.infer<typeof rollbackBodySchema>;

const { equal, leftOut, command, plan, terminating, notFound, otherCluster } = undeleteSummarySchema.shape;
const { skipsTerminating, holders, missingReferences } = undeleteSummarySchema.shape;
const { volumes, keepCommands, keepPlan, pendingDeletions, emptyClaims, manualSteps } = undeleteSummarySchema.shape;

/**
 * The planned rollback, as shown for confirmation. Before the rollback writes anything, the backup of the current state is pinned, so that
 * the rollback can be undone.
 */
export const rollbackSummarySchema = z.object({
  counts: z.object({ create: z.int(), revert: z.int(), delete: z.int() }),
  revision: z.int().describe('The revision to which the keys are rolled back'),
  equal,
  changes: z
    .array(
      z.object({
        key: keySchema,
        name: z.string(),
        action: z.enum(['create', 'revert', 'delete']),
        diff: z
          .array(z.string())
          .exactOptional()
          .describe(
            'A diff, with - for the current value and + for the value after the rollback. The diff is included only if the user has permission to read values',
          ),
        diffRevisions: z.array(z.int()).exactOptional().describe('The mod revisions of the two values in `diff`'),
      }),
    )
    .describe('A sample of the planned changes. It has the first few keys for each action (create, revert and delete)'),
  leased: z
    .int()
    .describe(
      'The number of keys to change that are attached to a lease now, or were attached to one at the target revision',
    ),
  confirm: z
    .array(z.object({ kind: guardedSchema, keys: z.int(), examples: z.array(z.string()) }))
    .describe('The deletions that need a separate confirmation'),
  leftOut,
  volumes,
  keepCommands,
  keepPlan,
  pendingDeletions,
  emptyClaims,
  manualSteps,
  terminating,
  skipsTerminating,
  holders,
  missingReferences,
  notFound,
  otherCluster,
  continues: z.boolean().describe('Whether this plan finishes an interrupted rollback'),
  unpinnable: z
    .boolean()
    .describe(
      'Set if the current state of the cluster cannot be pinned (kept in the backups) before the rollback. The request must then set `withoutPin`',
    ),
  command,
  plan: plan.unwrap().describe('The token of this plan. Send it with the request that carries out the rollback'),
});
export type RollbackSummary = z.infer<typeof rollbackSummarySchema>;
