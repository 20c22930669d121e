import { z } from 'zod';
import { revisionSchema, timelineSchema } from './tasks/task-base.ts';

const onTimeline = { timeline: timelineSchema.exactOptional() };
/** An etcd key. The limit is generous, because etcd accepts keys of any length up to its request size limit. */
export const keySchema = z.string().min(1).max(65_536);

export const namespaceSchema = z.string().min(1).max(253);

/** The point in time to restore. It is one of the targets of `planRestore`, or a deletion that must be searched for first. */
export const restoreTargetSchema = z.discriminatedUnion('kind', [
  z.strictObject({ kind: z.literal('latest'), ...onTimeline }),
  z.strictObject({ kind: z.literal('revision'), revision: revisionSchema.min(1), ...onTimeline }),
  z.strictObject({
    kind: z.literal('time'),
    timeMs: z.number().int().min(0).max(Number.MAX_SAFE_INTEGER),
    ...onTimeline,
  }),
  z.strictObject({ kind: z.literal('snapshot'), key: z.string().min(1).max(1024) }),
  z.strictObject({ kind: z.literal('before-delete'), key: keySchema, ...onTimeline }),
  z.strictObject({ kind: z.literal('before-delete-prefix'), prefix: keySchema, ...onTimeline }),
  z.strictObject({ kind: z.literal('before-delete-namespace'), namespace: namespaceSchema, ...onTimeline }),
]);
export type RestoreTarget = z.infer<typeof restoreTargetSchema>;
