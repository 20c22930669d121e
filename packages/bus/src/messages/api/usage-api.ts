import { z } from 'zod';
import { keysShape, keyTextSchema, momentFactsSchema, pageShape, readMomentShape } from './read-api.ts';
import { nameSchema, revisionSchema } from '../tasks/task-base.ts';

const sizeSchema = z.number().int().min(0);
/** `keys` and `liveBytes` count the current values. `revisions` and `bytes` also include the history that is not compacted yet. */
const countsShape = { keys: sizeSchema, liveBytes: sizeSchema, revisions: sizeSchema, bytes: sizeSchema };
/** With `since`: the existing keys at that moment. */
const beforeShape = { keysBefore: sizeSchema.exactOptional(), liveBytesBefore: sizeSchema.exactOptional() };

/** `etcdops.usage`: returns what takes the space of an etcd, by prefix. */
export const usageRequestSchema = z.strictObject({
  cluster: nameSchema,
  ...keysShape,
  ...readMomentShape,
  /** The moment before the newest deletion of the selected objects. */
  beforeDeleteSelected: z.literal(true).exactOptional(),
  /** Number of slashes that make a prefix; default 2. */
  depth: z.number().int().min(0).max(1_000).exactOptional(),
  /** Maximum number of prefixes and of busiest keys; default 20, 0 means all. */
  limit: z.number().int().min(0).exactOptional(),
  /** A time or revision: also return what grew since then. */
  since: z.string().min(1).max(64).exactOptional(),
});
export type UsageRequest = z.infer<typeof usageRequestSchema>;

export const usageAnswerSchema = z.object({
  read: z.literal('usage'),
  /** These are on the first page. */
  moment: momentFactsSchema.exactOptional(),
  since: revisionSchema.exactOptional(),
  total: z.object({ ...countsShape, ...beforeShape }).exactOptional(),
  /** Number of all prefixes, including those beyond the limit. */
  prefixCount: sizeSchema.exactOptional(),
  /** Largest first. */
  prefixes: z.array(z.object({ prefix: keyTextSchema, ...countsShape, ...beforeShape })),
  /** The keys with the most revisions. */
  busiest: z.array(z.object({ key: keyTextSchema, revisions: sizeSchema, bytes: sizeSchema })),
  ...pageShape,
});
