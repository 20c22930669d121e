import { undeleteOptionsShape, deletionsShape, undoSelectionShape } from '@etcd-ops/bus';
import { z } from 'zod';
import { keySchema, momentIdSchema, revisionSchema, timeSchema } from './common.ts';

const { registryPrefix, ...selectionShape } = undoSelectionShape;

/** Selects keys with the fields of `etcdops.undelete`. The items of a tree have `key`, `kinds` and one `namespace`, which are taken, too. */
const requestSelectionSchema = z
  .strictObject({
    ...selectionShape,
    namespace: z.union([z.string().min(1).max(253), selectionShape.namespace.unwrap()]).exactOptional(),
    selector: selectionShape.selector.describe('Labels, as for `kubectl -l`; needs the right to read values'),
    key: keySchema.exactOptional().describe('Instead of `keys`'),
    kinds: selectionShape.kind.describe('Instead of `kind`'),
    ...deletionsShape,
  })
  .refine(({ key, keys, prefix, namespace, kind, kinds, objectName, selector, deletion, since }) => {
    const ways = [key, keys, prefix, namespace ?? kind ?? kinds ?? objectName ?? selector].filter(
      (way) => way !== undefined,
    );
    return (ways.length === 1 || (ways.length === 0 && (deletion ?? since) !== undefined)) && !(kind && kinds);
  }, 'Select keys, a prefix or objects in one way, or name a deletion');

export const planRequestSchema = z.strictObject({
  select: requestSelectionSchema,
  now: momentIdSchema.exactOptional().describe('The state that it is compared with; absent: the running cluster'),
  registryPrefix: registryPrefix.describe('Default: as found in the data'),
  ...undeleteOptionsShape,
});
export type PlanRequest = z.infer<typeof planRequestSchema>;

/**
 * An undelete plan as the console shows it: which keys would be written back from a backup, which are left out, and what needs attention
 * first. `returns` counts the deleted keys that would be recreated.
 */
export const undeleteSummarySchema = z.object({
  returns: z.int().describe('Keys that are not there now'),
  overwritten: z.int().describe('Keys that are written over what changed since'),
  changed: z.int().describe('Keys that changed since and stay as they are'),
  equal: z.int(),
  groups: z
    .array(
      z.object({
        name: z.string(),
        returns: z.int(),
        overwritten: z.int(),
        examples: z.array(z.string()),
      }),
    )
    .describe('In the order of writing'),
  leftOut: z.array(z.object({ reason: z.string(), keys: z.int(), examples: z.array(z.string()) })),
  different: z
    .array(z.object({ key: keySchema, name: z.string() }))
    .exactOptional()
    .describe('The first keys that changed since, whether they are overwritten or stay'),
  comparedWith: z.object({ revision: revisionSchema, time: timeSchema.exactOptional() }),
  command: z.array(z.string()).describe('Does the same: the words of a command line'),
  commandUses: z
    .enum(['nats', 'endpoints', 'kubeconfig'])
    .exactOptional()
    .describe('How the command reaches the running cluster; absent: it has no flag for that'),
  plan: z.string().exactOptional().describe('Confirms this plan; only of a comparison with the running cluster'),
  terminating: z
    .array(z.string())
    .exactOptional()
    .describe('Namespaces that are still being deleted: nothing is written into them until they are gone'),
  skipsTerminating: z
    .boolean()
    .exactOptional()
    .describe('The plan leaves them out; otherwise it cannot be written yet'),
  holders: z
    .array(z.object({ name: z.string(), finalizers: z.array(z.string()) }))
    .exactOptional()
    .describe('The first objects that keep them from going'),
  missingReferences: z
    .array(z.string())
    .exactOptional()
    .describe('The first objects that the written ones need, and that will not exist'),
  guessedTtl: z
    .object({ keys: z.int(), seconds: z.int() })
    .exactOptional()
    .describe('Keys whose lease has no TTL in the backups, and the one that they get'),
  otherCluster: z
    .object({ backups: z.string(), live: z.string() })
    .exactOptional()
    .describe('The backups are of another cluster than the live one: writing needs `allowOtherCluster`'),
  volumes: z
    .array(z.object({ name: z.string(), claim: z.string(), policy: z.string(), isEndangered: z.boolean() }))
    .exactOptional()
    .describe('PersistentVolumes that have or need the policy Retain until their claims are back'),
  keepCommands: z.array(z.array(z.string())).exactOptional().describe('Keep the endangered volumes by hand'),
  keepPlan: z
    .string()
    .exactOptional()
    .describe(
      'In the place of `plan`, it has only the endangered volumes kept, also while a namespace is being deleted',
    ),
  pendingDeletions: z
    .array(z.string())
    .exactOptional()
    .describe('Claims and volumes that `cancelDeletion` takes out of their deletion'),
  manualSteps: z
    .array(z.object({ text: z.object({ en: z.string(), zh: z.string() }), commands: z.array(z.array(z.string())) }))
    .exactOptional()
    .describe('What only the user can do: pause GitOps, check a disk, end Retain, or go back to an old disk'),
  emptyClaims: z.array(z.string()).exactOptional().describe('Claims that do not get their data back'),
  kubeTargets: z.array(z.string()).exactOptional().describe('What `kubeTarget` may name'),
  notFound: z.array(z.string()).exactOptional().describe('Named keys that neither the moment nor the cluster has'),
});
export type UndeleteSummary = z.infer<typeof undeleteSummarySchema>;
