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

/** `etcdops.get`: returns keys and values as they were at a point in time. */
export const getRequestSchema = z.strictObject({
  cluster: nameSchema,
  ...keysShape,
  /** The exclusive end of the range that begins at `key`. */
  end: keyTextSchema.exactOptional(),
  /** Selects `key` and all keys after it. */
  fromKey: z.boolean().exactOptional(),
  ...readMomentShape,
  /** Reads the state just before the most recent deletion of the selected objects. */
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
  /** Describes the point in time that was read. Only the first page with keys has this field. */
  moment: momentFactsSchema.exactOptional(),
  kvs: z.array(
    z.object({
      key: keyTextSchema,
      modRevision: revisionSchema,
      /** This field and the following details of the key are absent if the request has `keysOnly`. */
      createRevision: revisionSchema.exactOptional(),
      version: revisionSchema.exactOptional(),
      /** The lease id in lower-case hex. It is absent if the key has no lease. */
      lease: z.string().max(16).exactOptional(),
      value: valueSchema.exactOptional(),
      continues: continuesSchema,
    }),
  ),
  /** The number of matching keys. It is set only if the request has `countOnly`. */
  count: z.number().int().min(0).exactOptional(),
  ...pageShape,
});
