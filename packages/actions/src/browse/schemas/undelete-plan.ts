import { undeleteOptionsShape, deletionsShape, undoSelectionShape, valueComparisonSchema } from '@etcd-ops/bus';
import { z } from 'zod';
import { keySchema, LISTED_KEYS_MAX, momentIdSchema, revisionSchema, timeSchema } from './common.ts';

const { registryPrefix, ...selectionShape } = undoSelectionShape;

/**
 * Selects keys with the fields of an `etcdops.undelete` request. The schema also accepts `key`, `kinds` and a single `namespace`, because
 * the items of the console's key tree use those fields.
 */
const requestSelectionSchema = z
  .strictObject({
    ...selectionShape,
    namespace: z.union([z.string().min(1).max(253), selectionShape.namespace.unwrap()]).exactOptional(),
    selector: selectionShape.selector.describe('Labels, as for `kubectl -l`; requires permission to read values'),
    key: keySchema.exactOptional().describe('A single key, as an alternative to `keys`'),
    kinds: selectionShape.kind.describe('An alternative name for `kind`'),
    ...deletionsShape,
  })
  .refine(({ key, keys, prefix, namespace, kind, kinds, objectName, selector, deletion, since }) => {
    const objects = namespace ?? kind ?? kinds ?? objectName ?? selector;
    const ways = [key, keys, prefix, objects].filter((way) => way !== undefined);
    const namesDeletion = (deletion ?? since) !== undefined;
    const hasBothKindFields = kind && kinds;
    return (ways.length === 1 || (ways.length === 0 && namesDeletion)) && !hasBothKindFields;
  }, 'Select only one of keys, a prefix or objects. If you select none, name a deletion');

export const planRequestSchema = z.strictObject({
  select: requestSelectionSchema,
  now: momentIdSchema.exactOptional().describe('The point in time to compare with; if absent, the running cluster'),
  registryPrefix: registryPrefix.describe('Default: as found in the data'),
  listsAll: z
    .boolean()
    .exactOptional()
    .describe(`Lists up to ${LISTED_KEYS_MAX} keys in each list, instead of the first few`),
  ...undeleteOptionsShape,
});
export type PlanRequest = z.infer<typeof planRequestSchema>;

/**
 * An undelete plan as the console shows it: which keys would be written back from a backup, which are left out, and what needs attention
 * first. `returns` counts the deleted keys that would be recreated.
 */
export const undeleteSummarySchema = z.object({
  returns: z.int().describe('The number of deleted keys that are recreated'),
  overwritten: z.int().describe('The number of keys that changed after the chosen point in time and are overwritten'),
  changed: z.int().describe('The number of keys that changed after the chosen point in time and are not overwritten'),
  equal: z.int(),
  comparison: valueComparisonSchema.exactOptional().describe('Whether the selected keys have their old values'),
  groups: z
    .array(
      z.object({
        name: z.string(),
        returns: z.int(),
        overwritten: z.int(),
        examples: z.array(z.string()),
      }),
    )
    .describe('Listed in the order in which they are written'),
  leftOut: z.array(z.object({ reason: z.string(), keys: z.int(), examples: z.array(z.string()) })),
  different: z
    .array(z.object({ key: keySchema, name: z.string() }))
    .exactOptional()
    .describe('The first few keys that changed after the chosen point in time, whether or not they are overwritten'),
  comparedWith: z.object({ revision: revisionSchema, time: timeSchema.exactOptional() }),
  command: z.array(z.string()).describe('The equivalent command line'),
  commandUses: z
    .enum(['nats', 'endpoints', 'kubeconfig'])
    .exactOptional()
    .describe('How the command connects to the running cluster; absent if it has no flag for that'),
  plan: z
    .string()
    .exactOptional()
    .describe('The token that confirms this plan; set only for a comparison with the running cluster'),
  terminating: z
    .array(z.string())
    .exactOptional()
    .describe('Namespaces that are still being deleted: nothing is written into them until they are gone'),
  skipsTerminating: z
    .boolean()
    .exactOptional()
    .describe('Set if the plan skips the terminating namespaces; otherwise the plan cannot be applied yet'),
  holders: z
    .array(z.object({ name: z.string(), finalizers: z.array(z.string()) }))
    .exactOptional()
    .describe('The objects that block the deletion of these namespaces'),
  missingReferences: z
    .array(z.string())
    .exactOptional()
    .describe('The objects that the restored objects need, but that will not exist'),
  guessedTtl: z
    .object({ keys: z.int(), seconds: z.int() })
    .exactOptional()
    .describe('Keys whose lease has no TTL in the backups, and the TTL that they get instead'),
  otherCluster: z
    .object({ backups: z.string(), live: z.string() })
    .exactOptional()
    .describe(
      'The backups belong to a different cluster than the running one, so writing requires `allowOtherCluster`',
    ),
  volumes: z
    .array(z.object({ name: z.string(), claim: z.string(), policy: z.string(), isEndangered: z.boolean() }))
    .exactOptional()
    .describe('PersistentVolumes that have or need the reclaim policy Retain until their claims are restored'),
  keepCommands: z
    .array(z.array(z.string()))
    .exactOptional()
    .describe('Commands that set the volumes at risk to Retain by hand'),
  keepPlan: z
    .string()
    .exactOptional()
    .describe(
      'A token to send instead of `plan` to only protect the volumes at risk; it also works while a namespace is being deleted',
    ),
  pendingDeletions: z
    .array(z.string())
    .exactOptional()
    .describe('Claims and volumes whose pending deletion `cancelDeletion` cancels'),
  manualSteps: z
    .array(z.object({ text: z.object({ en: z.string(), zh: z.string() }), commands: z.array(z.array(z.string())) }))
    .exactOptional()
    .describe(
      'Manual steps: pause GitOps, check a disk, restore a reclaim policy, switch back to an old disk, or roll back a Helm release',
    ),
  emptyClaims: z.array(z.string()).exactOptional().describe('Claims that do not get their data back'),
  kubeTargets: z.array(z.string()).exactOptional().describe('What `kubeTarget` may name'),
  notFound: z
    .array(z.string())
    .exactOptional()
    .describe('Requested keys that exist neither at the chosen point in time nor in the cluster'),
});
export type UndeleteSummary = z.infer<typeof undeleteSummarySchema>;
