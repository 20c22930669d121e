/** The fields that the requests for data from the backups share, such as `etcdops.get`, `etcdops.diff` and `etcdops.undelete`. */
import { z } from 'zod';
import { keySchema, namespaceSchema } from '../restore-target.ts';
import { isoTimeSchema, nameSchema, revisionSchema, timelineSchema } from '../tasks/task-base.ts';
import { warningsShape } from '../warnings-shape.ts';

/**
 * An etcd key as text. If the key is not valid text, all its bytes are escaped like `\x2f`, as in `etcdctl get --hex` and the JSON output
 * of the commands.
 */
export const keyTextSchema = z.string().max(4 * 65_536);
/** Bytes in base64. */
export const valueSchema = z.string();

const stringListSchema = z.array(z.string().min(1).max(1_024)).min(1).max(100);

/** Selects one key, a prefix, or Kubernetes objects. The fields are named like the command-line flags. */
export const keysShape = {
  key: keyTextSchema.exactOptional(),
  /** All keys with this prefix; an empty one means every key. */
  prefix: keyTextSchema.exactOptional(),
  namespace: stringListSchema.exactOptional(),
  kind: stringListSchema.exactOptional(),
  objectName: stringListSchema.exactOptional(),
  /** Labels, as for `kubectl -l`. */
  selector: z.string().min(1).max(4_096).exactOptional(),
  registryPrefix: stringListSchema.exactOptional(),
};

/** Selects the point in time to read from the backups. The default is the newest. The fields are named like the command-line flags. */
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

/** Describes the point in time that was read. */
export const momentFactsSchema = z.object({
  cluster: nameSchema,
  timeline: timelineSchema,
  revision: revisionSchema,
  /** The compaction revision of the state that was read. Reads at this revision or any later revision are exact. */
  compactRevision: revisionSchema,
  /** The latest time at which etcd can have written the revision. */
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

/** Adds the field `wait` to a request whose answer comes in pages. With it, the reply waits for the page instead of reporting progress. */
export function withWait<Shape extends z.core.$ZodShape>(request: z.ZodObject<Shape, z.core.$strict>) {
  return request.extend({ wait: z.boolean().exactOptional() });
}

/** Fields of every page of an answer. */
export const pageShape = {
  /**
   * The NATS subject for the next page. The client gets that page by sending an empty request to this subject within a minute. The field is
   * absent on the last page.
   */
  next: z.string().max(512).exactOptional(),
  /** Set if the page is not ready, because the point in time is still being loaded. The client then requests `next`. */
  progress: z
    .object({ phase: z.string().max(64), bytesDone: z.number().min(0), bytesTotal: z.number().min(0) })
    .exactOptional(),
};

/** Marks an entry whose values continue in the next entry, because they are larger than a message. */
export const continuesSchema = z.literal(true).exactOptional();
