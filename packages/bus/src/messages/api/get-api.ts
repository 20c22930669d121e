import { z } from 'zod';
import {
  continuesSchema,
  keysShape,
  keyTextSchema,
  momentFactsSchema,
  pageShape,
  readMomentShape,
  valueSchema,
} from './read-api.ts';
import { nameSchema, revisionSchema } from '../tasks/task-base.ts';

/** `etcdops.get`: returns keys and values as they were at a moment. */
export const getRequestSchema = z.strictObject({
  cluster: nameSchema,
  ...keysShape,
  /** The exclusive end of the range that begins at `key`. */
  end: keyTextSchema.exactOptional(),
  /** `key` and all after it. */
  fromKey: z.boolean().exactOptional(),
  ...readMomentShape,
  /** The moment before the newest deletion of the selected objects. */
  beforeDeleteSelected: z.literal(true).exactOptional(),
  keysOnly: z.boolean().exactOptional(),
  countOnly: z.boolean().exactOptional(),
  /** Maximum number of keys on all pages together. */
  limit: z.number().int().min(1).exactOptional(),
  order: z.enum(['ASCEND', 'DESCEND']).exactOptional(),
});
export type GetRequest = z.infer<typeof getRequestSchema>;

export const getAnswerSchema = z.object({
  read: z.literal('get'),
  /** Only the first page with keys has this field. */
  moment: momentFactsSchema.exactOptional(),
  kvs: z.array(
    z.object({
      key: keyTextSchema,
      modRevision: revisionSchema,
      /** These are absent with `keysOnly`. */
      createRevision: revisionSchema.exactOptional(),
      version: revisionSchema.exactOptional(),
      /** Lower-case hex; absent without a lease. */
      lease: z.string().max(16).exactOptional(),
      value: valueSchema.exactOptional(),
      continues: continuesSchema,
    }),
  ),
  /** It is set if the request has `countOnly`. */
  count: z.number().int().min(0).exactOptional(),
  ...pageShape,
});
