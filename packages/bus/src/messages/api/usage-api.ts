import { z } from 'zod';
import { keysShape, keyTextSchema, momentFactsSchema, pageShape, readMomentShape } from './read-api.ts';
import { nameSchema, revisionSchema } from '../tasks/task-base.ts';

const sizeSchema = z.number().int().min(0);
/** `keys` and `liveBytes` count the current values. `revisions` and `bytes` also include the history that is not compacted yet. */
const countsShape = { keys: sizeSchema, liveBytes: sizeSchema, revisions: sizeSchema, bytes: sizeSchema };
/** If the request has `since`: the number and size of the live keys at that point in time. */
const beforeShape = { keysBefore: sizeSchema.exactOptional(), liveBytesBefore: sizeSchema.exactOptional() };

/** `etcdops.usage`: returns the space that keys use in etcd, by prefix. */
export const usageRequestSchema = z.strictObject({
  cluster: nameSchema,
  ...keysShape,
  ...readMomentShape,
  /** Reads the state just before the most recent deletion of the selected objects. */
  beforeDeleteSelected: z.literal(true).exactOptional(),
  /** Keys are grouped by their prefix up to this many slashes. The default is 2. */
  depth: z.number().int().min(0).max(1_000).exactOptional(),
  /** Maximum length of each of the two lists in the reply, `prefixes` and `busiest`. The default is 20, and 0 means no limit. */
  limit: z.number().int().min(0).exactOptional(),
  /** A time or revision. If it is set, the reply also shows the growth since then. */
  since: z.string().min(1).max(64).exactOptional(),
});
export type UsageRequest = z.infer<typeof usageRequestSchema>;

export const usageAnswerSchema = z.object({
  read: z.literal('usage'),
  /** Only the first page of a paginated reply has these fields. */
  moment: momentFactsSchema.exactOptional(),
  since: revisionSchema.exactOptional(),
  total: z.object({ ...countsShape, ...beforeShape }).exactOptional(),
  /** Number of all prefixes, including those beyond the limit. */
  prefixCount: sizeSchema.exactOptional(),
  /** The usage of each prefix, largest first. */
  prefixes: z.array(z.object({ prefix: keyTextSchema, ...countsShape, ...beforeShape })),
  /** The keys with the most revisions. */
  busiest: z.array(z.object({ key: keyTextSchema, revisions: sizeSchema, bytes: sizeSchema })),
  ...pageShape,
});
