import { rule, storeLocationKey, storeSpecSchema } from '@etcd-ops/core';
import { z } from 'zod';
import { retentionSchema } from './retention-spec.ts';
import { periodMsSchema } from './tasks/task-base.ts';

/**
 * The name of a secondary store to which backups are copied. Its characters are restricted, because the name appears in NATS subjects, IDs
 * and terminal output.
 */
export const destinationNameSchema = z.string().regex(
  /^[A-Za-z0-9][A-Za-z0-9_-]{0,39}$/,
  rule({
    en: 'must be up to 40 letters, digits, dashes and underscores',
    zh: '最多 40 个字母、数字、短横线和下划线',
  }),
);

/**
 * A copy destination, which is a secondary store of a cluster. An object in the primary store is copied to the destination if the
 * destination's retention policy would keep that object.
 */
const destinationSchema = z.strictObject({
  name: destinationNameSchema,
  store: storeSpecSchema(),
  /** The retention policy of this store only. `gcPeriodMs` has no effect here, because garbage collection runs after each copy. */
  retention: retentionSchema.prefault({}),
  /** How often to check for new objects to copy. */
  periodMs: periodMsSchema.default(300_000),
  /**
   * Makes the destination an off-site copy, which has three effects. When a backup is pinned or unpinned, the change is copied too. Each
   * scheduled test restore also tests the destination. The destination accepts copies from only one store.
   */
  replica: z.boolean().exactOptional(),
});
export type DestinationSpec = z.infer<typeof destinationSchema>;

function areUnique(values: readonly string[]): boolean {
  return new Set(values).size === values.length;
}

export const destinationsSchema = z
  .array(destinationSchema)
  .max(16)
  .refine(
    (destinations) => areUnique(destinations.map(({ name }) => name)),
    rule({ en: 'each destination must have a unique name', zh: '每个复制目标的名称必须唯一' }),
  )
  .refine(
    (destinations) => areUnique(destinations.map(({ store }) => storeLocationKey(store))),
    rule({ en: 'two destinations have the same location', zh: '有两个复制目标指向同一位置' }),
  );
