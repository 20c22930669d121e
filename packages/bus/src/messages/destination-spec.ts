import { rule, storePlace, storeSpecSchema } from '@etcd-ops/core';
import { z } from 'zod';
import { retentionSchema } from './retention-spec.ts';
import { periodMsSchema } from './tasks/task-base.ts';

/** The name becomes part of subjects, ids and terminal output. */
export const destinationNameSchema = z
  .string()
  .regex(
    /^[A-Za-z0-9][A-Za-z0-9_-]{0,39}$/,
    rule({ en: 'up to 40 letters, digits, dashes and underscores', zh: '最多 40 个字母、数字、短横线和下划线' }),
  );

/** An additional store of a cluster. It receives copies of the objects in the first store that its own retention would keep. */
const destinationSchema = z.strictObject({
  name: destinationNameSchema,
  store: storeSpecSchema(),
  /** Retention of this store alone. `gcPeriodMs` has no effect here, because a collection follows each copy. */
  retention: retentionSchema.prefault({}),
  /** How often to check for new objects to copy. */
  periodMs: periodMsSchema.default(300_000),
  /** It also gets the pins and their removal, is part of each scheduled proof, and takes copies from one store only. */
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
    (all) => areUnique(all.map(({ name }) => name)),
    rule({ en: 'each destination needs a name of its own', zh: '每个副本位置都需要不同的名称' }),
  )
  .refine(
    (all) => areUnique(all.map(({ store }) => storePlace(store))),
    rule({ en: 'two destinations are the same place', zh: '有两个副本位置是同一位置' }),
  );
