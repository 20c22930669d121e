import { listedAccidentSchema } from '@etcd-ops/bus';
import { z } from 'zod';
import { keySchema, LISTED_KEYS_MAX, revisionSchema, timeSchema } from './common.ts';

export const deletedQuerySchema = z.object({
  since: timeSchema.exactOptional().describe('Default: a day before the newest backup'),
  prefix: keySchema.exactOptional().describe('Only deletions that removed a key with this prefix'),
  namespace: z
    .string()
    .min(1)
    .max(253)
    .exactOptional()
    .describe('Only deletions that removed an object in this namespace'),
  routine: z
    .literal('show')
    .exactOptional()
    .describe('Also list expired leases, events, and objects that controllers replace'),
  keysOf: z
    .string()
    .min(1)
    .max(64)
    .exactOptional()
    .describe(`Only the deletion or group with this id, with up to ${LISTED_KEYS_MAX} of its keys in \`examples\``),
  limit: z.coerce.number().int().min(1).max(1_000).exactOptional().describe('Default: 50'),
  timeline: z.coerce.number().int().min(1).exactOptional(),
});
export type DeletedQuery = z.infer<typeof deletedQuerySchema>;

/**
 * The fields of `etcd-ops deleted -o json` that the console shows. A deletion is a group of keys that were removed together, such as a
 * namespace with its objects. In `what`, `definition` is a CRD and `release` a Helm release.
 */
export const deletedSchema = z.object({
  timeline: z.int(),
  since: timeSchema,
  until: timeSchema.describe('The time of the newest backup'),
  total: z.int().describe('The number of deletions, including those beyond the limit'),
  deletions: z
    .array(
      z.object({
        id: z.string().describe('The id to pass as `deletion` in the selection of a plan'),
        time: timeSchema.exactOptional(),
        before: timeSchema
          .exactOptional()
          .describe('Set instead of `time` if it is only known that the deletion began before this time'),
        what: z.enum(['namespace', 'definition', 'release', 'object', 'objects', 'key', 'keys']),
        name: z.string(),
        namespace: z.string().exactOptional(),
        registryPrefix: z
          .string()
          .exactOptional()
          .describe('For Kubernetes objects, the key prefix of their API server'),
        keys: z.int(),
        lasting: z.int().describe('The number of deleted keys that no controller replaces'),
        back: z.int().describe('How many of the `lasting` keys exist again in the newest backup, with any value'),
        state: z.enum(['deleting', 'deleted', 'partly-back', 'back', 'unknown']),
        examples: z.array(z.string()),
        revision: revisionSchema.describe('The last revision before the deletion'),
        timeline: z.int().exactOptional().describe('Set only if the cluster was restored after the deletion'),
        isRestorable: z.boolean(),
        isRoutine: z.boolean().exactOptional(),
        pinnedUntil: timeSchema
          .exactOptional()
          .describe(
            'If the deletion raised an alarm, the state before the deletion is protected from cleanup (pinned) until this time',
          ),
        accident: listedAccidentSchema
          .omit({ comparison: true })
          .exactOptional()
          .describe('The group of related deletions, if others came just before or after this one'),
      }),
    )
    .describe('Newest first'),
  gaps: z
    .array(z.object({ first: revisionSchema, last: revisionSchema }))
    .describe('Revisions whose deletions are unknown'),
});
export type Deleted = z.infer<typeof deletedSchema>;
