import { listedAccidentSchema } from '@etcd-ops/bus';
import { z } from 'zod';
import { keySchema, revisionSchema, timeSchema } from './common.ts';

export const deletedQuerySchema = z.object({
  since: timeSchema.exactOptional().describe('Default: a day before the newest backup'),
  prefix: keySchema.exactOptional().describe('Only deletions that removed a key with this prefix'),
  namespace: z.string().min(1).max(253).exactOptional().describe('Only deletions that removed an object of it'),
  routine: z.literal('show').exactOptional().describe('Also expired leases, events, and what controllers replace'),
  limit: z.coerce.number().int().min(1).max(1_000).exactOptional().describe('Default: 50'),
  timeline: z.coerce.number().int().min(1).exactOptional(),
});
export type DeletedQuery = z.infer<typeof deletedQuerySchema>;

/**
 * The fields of `etcd-ops deleted -o json` that the pages show. A deletion is a group of keys that were removed together, such as a
 * namespace with its objects. In `what`, `definition` is a CRD and `release` a Helm release. An accident is several deletions in quick
 * succession.
 */
export const deletedSchema = z.object({
  timeline: z.int(),
  since: timeSchema,
  until: timeSchema.describe('Of the newest backup'),
  total: z.int().describe('With those beyond the limit'),
  deletions: z
    .array(
      z.object({
        id: z.string().describe('For the selection `deletion` of a plan'),
        time: timeSchema.exactOptional(),
        before: timeSchema.exactOptional().describe('Instead of time: it began before then'),
        what: z.enum(['namespace', 'definition', 'release', 'object', 'objects', 'key', 'keys']),
        name: z.string(),
        namespace: z.string().exactOptional(),
        registryPrefix: z.string().exactOptional().describe('Of Kubernetes objects: that of their API server'),
        keys: z.int(),
        lasting: z.int().describe('Of the keys, those that no controller replaces'),
        back: z.int().describe('Of the lasting ones, those that exist in the newest backup'),
        state: z.enum(['deleting', 'deleted', 'partly-back', 'back', 'unknown']),
        examples: z.array(z.string()),
        revision: revisionSchema.describe('The last one before it'),
        timeline: z.int().exactOptional().describe('Only of a deletion from before a restore'),
        isRestorable: z.boolean(),
        isRoutine: z.boolean().exactOptional(),
        pinnedUntil: timeSchema.exactOptional().describe('It raised an alarm, which keeps the state before it'),
        accident: listedAccidentSchema.exactOptional().describe('If other deletions came just before or after it'),
      }),
    )
    .describe('Newest first'),
  gaps: z
    .array(z.object({ first: revisionSchema, last: revisionSchema }))
    .describe('Revisions whose deletions are unknown'),
});
export type Deleted = z.infer<typeof deletedSchema>;
