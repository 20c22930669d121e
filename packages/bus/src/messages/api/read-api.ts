import { z } from 'zod';
import { keySchema, namespaceSchema } from '../restore-target.ts';
import { isoTimeSchema, nameSchema, revisionSchema, timelineSchema } from '../tasks/task-base.ts';
import { warningsShape } from '../warnings-shape.ts';

/** A key: text, or all its bytes as `\x2f` if they are not text. As in `etcdctl get --hex`, and in the JSON of the commands. */
export const keyTextSchema = z.string().max(4 * 65_536);
/** Bytes in base64. */
export const valueSchema = z.string();

const wordsSchema = z.array(z.string().min(1).max(1_024)).min(1).max(100);

/** Selects keys, with the names of the flags: one key or a prefix, or objects of Kubernetes. */
export const keysShape = {
  key: keyTextSchema.exactOptional(),
  /** All keys with this prefix; an empty one means every key. */
  prefix: keyTextSchema.exactOptional(),
  namespace: wordsSchema.exactOptional(),
  kind: wordsSchema.exactOptional(),
  objectName: wordsSchema.exactOptional(),
  /** Labels, as for `kubectl -l`. */
  selector: z.string().min(1).max(4_096).exactOptional(),
  registryPrefix: wordsSchema.exactOptional(),
};

/** Selects the moment, which is the point in the backed-up history to read. The default is the newest. Fields are named like the flags. */
export const readMomentShape = {
  revision: revisionSchema.min(1).exactOptional(),
  time: isoTimeSchema.exactOptional(),
  snapshot: z.string().min(1).max(1024).exactOptional(),
  beforeDelete: keySchema.exactOptional(),
  beforeDeletePrefix: keySchema.exactOptional(),
  beforeDeleteNamespace: namespaceSchema.exactOptional(),
  timeline: timelineSchema.exactOptional(),
  allowOlder: z.boolean().exactOptional(),
  destination: nameSchema.exactOptional(),
};

/** The moment that was read. */
export const momentFactsSchema = z.object({
  cluster: nameSchema,
  timeline: timelineSchema,
  revision: revisionSchema,
  /** Reads at any revision from here on are exact. */
  compactRevision: revisionSchema,
  /** Time by which the revision had been reached. */
  reached: isoTimeSchema.exactOptional(),
  databaseBytes: z.number().int().min(0).exactOptional(),
  ...warningsShape,
});
export type MomentDescription = z.infer<typeof momentFactsSchema>;

/** One of the two states that `etcdops.diff` compares. */
export const comparedSideSchema = z.object({
  revision: revisionSchema,
  timeline: timelineSchema,
  reached: isoTimeSchema.exactOptional(),
});

/** Fields of every page of an answer. */
export const pageShape = {
  /** Subject to ask for the next page, with an empty request; absent on the last one. Valid for a minute. */
  next: z.string().max(512).exactOptional(),
  /** The page is not ready, because the moment is still being opened: ask for `next`. */
  progress: z
    .object({ phase: z.string().max(64), bytesDone: z.number().min(0), bytesTotal: z.number().min(0) })
    .exactOptional(),
};

/** Marks an entry whose values continue in the next entry, because they are larger than a message. */
export const continuesSchema = z.literal(true).exactOptional();
