import { z } from 'zod';
import { undeleteOptionsShape, undeleteRequestSchema, undoSelectionShape } from '@etcd-ops/bus';
import { keySchema, momentIdSchema, problemSchema, revisionSchema, timeSchema } from './common.ts';

const secretsSchema = z
  .literal('hide')
  .exactOptional()
  .describe('Of a Secret, answers without its content, and needs no right to it');

export const valueQuerySchema = z.object({
  key: keySchema,
  secrets: secretsSchema,
  since: momentIdSchema.exactOptional().describe('Compare with the same key at this moment'),
});
export type ValueQuery = z.infer<typeof valueQuerySchema>;

export const shownValueSchema = z.object({
  modRevision: revisionSchema,
  createRevision: revisionSchema,
  version: z.int(),
  bytes: z.int(),
  lease: z.string().exactOptional().describe('In hexadecimal digits'),
  stored: z.enum(['text', 'json', 'protobuf', 'binary', 'encrypted']),
  kind: z.string().exactOptional().describe('Of an object of Kubernetes'),
  encryption: z.string().exactOptional().describe('Provider and key name of a value that the cluster encrypted'),
  text: z.string().exactOptional(),
  json: z.string().exactOptional(),
  yaml: z.string().exactOptional(),
  hex: z.string().describe('The first bytes, two digits each'),
  isCut: z.boolean().describe('Too large to be shown whole: text and hex are its beginning'),
});
export type ShownValue = z.infer<typeof shownValueSchema>;

export const fieldChangeSchema = z.object({
  path: z.string(),
  before: z.string().exactOptional().describe('Absent: it was not there'),
  after: z.string().exactOptional(),
});
export type FieldChange = z.infer<typeof fieldChangeSchema>;

export const valueSchema = z.object({
  value: shownValueSchema.exactOptional().describe('Absent: the key was not there'),
  since: shownValueSchema.exactOptional(),
  changes: z.array(fieldChangeSchema).describe('Fields that differ, of values that have fields'),
  isEqual: z.literal(true).exactOptional().describe('Both values have the same bytes'),
  isHidden: z.literal(true).exactOptional().describe('A Secret, whose content was left out'),
});
export type Value = z.infer<typeof valueSchema>;

export const historyQuerySchema = z.object({
  key: keySchema,
  timeline: z.coerce.number().int().min(0).exactOptional(),
  before: z.coerce.number().int().min(1).exactOptional().describe('Only versions below this revision'),
  limit: z.coerce.number().int().min(1).max(200).exactOptional().describe('Default: 200'),
  secrets: secretsSchema,
});
export type HistoryQuery = z.infer<typeof historyQuerySchema>;

export const historySchema = z.object({
  versions: z
    .array(
      z.object({
        revision: revisionSchema,
        timeline: z.int().min(0),
        time: timeSchema.exactOptional(),
        isTimeClose: z.boolean().describe('False: it may have been written long before that time'),
        action: z.enum(['created', 'changed', 'deleted']),
        bytes: z.int(),
        changes: z.array(fieldChangeSchema),
        managers: z.array(z.string()).exactOptional().describe('Of an object: the programs that wrote this version'),
      }),
    )
    .describe('Newest first'),
  older: z.int().describe('How many more there are'),
  isSecret: z.literal(true).exactOptional().describe('It was a Secret, whatever its name'),
});
export type History = z.infer<typeof historySchema>;

const { registryPrefix, ...selectionShape } = undoSelectionShape;

/** Selects keys with the fields of `etcdops.undelete`. The items of a tree have `key`, `kinds` and one `namespace`, which are taken, too. */
export const requestSelectionSchema = z
  .strictObject({
    ...selectionShape,
    namespace: z.union([z.string().min(1).max(253), selectionShape.namespace.unwrap()]).exactOptional(),
    selector: selectionShape.selector.describe('Labels, as for `kubectl -l`; needs the right to read values'),
    key: keySchema.exactOptional().describe('Instead of `keys`'),
    kinds: selectionShape.kind.describe('Instead of `kind`'),
    deletion: undeleteRequestSchema.shape.deletion.describe('Its id, for undelete; the other fields narrow it'),
  })
  .refine(({ key, keys, prefix, namespace, kind, kinds, objectName, selector, deletion }) => {
    const ways = [key, keys, prefix, namespace ?? kind ?? kinds ?? objectName ?? selector].filter(
      (way) => way !== undefined,
    );
    return (ways.length === 1 || (ways.length === 0 && deletion !== undefined)) && !(kind && kinds);
  }, 'Select keys, a prefix or objects in one way, or name a deletion');

export const planRequestSchema = z.strictObject({
  select: requestSelectionSchema,
  now: momentIdSchema.exactOptional().describe('The state that it is compared with; absent: the running cluster'),
  registryPrefix: registryPrefix.describe('Default: as found in the data'),
  ...undeleteOptionsShape,
});
export type PlanRequest = z.infer<typeof planRequestSchema>;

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
    .describe('Namespaces that are still being deleted: nothing is written until they are gone'),
  guessedTtl: z
    .object({ keys: z.int(), seconds: z.int() })
    .exactOptional()
    .describe('Keys whose lease has no TTL in the backups, and the one that they get'),
  otherCluster: z
    .object({ backups: z.string(), live: z.string() })
    .exactOptional()
    .describe('The backups are of another cluster than the live one: writing needs `allowOtherCluster`'),
  emptyClaims: z.array(z.string()).exactOptional().describe('Claims that do not get their data back'),
  kubeTargets: z.array(z.string()).exactOptional().describe('What `kubeTarget` may name'),
  notFound: z.array(z.string()).exactOptional().describe('Named keys that neither the moment nor the cluster has'),
});
export type UndeleteSummary = z.infer<typeof undeleteSummarySchema>;

export const undeleteOrderSchema = planRequestSchema.omit({ now: true }).extend({
  plan: z
    .string()
    .regex(/^[\w-]{64,100}$/)
    .describe('Of the plan that was confirmed: nothing is written if the cluster gives another one by now'),
});
export type UndeleteOrder = z.infer<typeof undeleteOrderSchema>;

/** One line of the answer while keys are written. The last line is `done` or `failed`. */
export const undeleteLineSchema = z.discriminatedUnion('state', [
  z.object({ state: z.literal('opening').describe('The moment is being opened again') }),
  z.object({ state: z.literal('writing'), written: z.int(), keys: z.int() }),
  z.object({
    state: z.literal('done'),
    written: z.int(),
    changedMeanwhile: z.array(keySchema).describe('Another writer changed these after the plan, so they were left'),
    remaining: z
      .array(keySchema)
      .exactOptional()
      .describe('Of a rollback: deleted, but their finalizers have not ended'),
    undo: z
      .object({ moment: momentIdSchema, command: z.array(z.string()) })
      .exactOptional()
      .describe('Of a rollback: the pinned state before it, and the words of the command that goes back to it'),
    verified: z.int().exactOptional().describe('Written keys that were still there when they were read back'),
    vanished: z
      .array(
        z.object({
          key: keySchema,
          reason: z.string(),
          detail: z.string().exactOptional(),
          generated: z.boolean().exactOptional(),
        }),
      )
      .exactOptional()
      .describe('Written, and gone again'),
    refused: z
      .array(z.object({ key: keySchema, status: z.int(), message: z.string() }))
      .exactOptional()
      .describe('With `kubeTarget`: objects that the API server or its admission did not take'),
    missing: z.int().exactOptional().describe('Number of keys that were asked for and are not back'),
  }),
  z.object({ state: z.literal('failed'), problem: problemSchema }),
]);
export type UndeleteLine = z.infer<typeof undeleteLineSchema>;
export type UndeleteDone = Extract<UndeleteLine, { state: 'done' }>;
