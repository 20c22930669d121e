import { parseQuota } from '@etcd-ops/texts/parse';
import { z } from 'zod';
import { COMMAND_ONLY_OPTIONS } from '../command-only-options.ts';
import { pathSchema, restoreOptionsShape } from '../restore-options.ts';
import { keySchema, namespaceSchema, restoreTargetSchema } from '../restore-target.ts';
import { isoTimeSchema, nameSchema, rawSummarySchema, timelineSchema } from '../tasks/task-base.ts';
import { typedDurationSchema, typedNumber, typedRevisionSchema, typedTimeSchema } from '../typed-values.ts';
import { refusalSchema } from './refusal.ts';

const { dataDirs, initialCluster, token, maxFetchers, bumpRevision, quotaBackendBytes, onlyPrefix } =
  restoreOptionsShape;

/**
 * Selects the point in time to restore. At most one of these fields may be set, and the default is the latest state. `beforeDelete` with
 * `prefix: true` is the same as `beforeDeletePrefix`.
 */
const momentShape = {
  revision: typedRevisionSchema.exactOptional(),
  time: typedTimeSchema.exactOptional(),
  snapshot: z.string().min(1).max(1024).exactOptional(),
  beforeDelete: keySchema.exactOptional(),
  prefix: z.boolean().exactOptional(),
  beforeDeletePrefix: keySchema.exactOptional(),
  beforeDeleteNamespace: namespaceSchema.exactOptional(),
  timeline: typedNumber(timelineSchema).exactOptional(),
};

const requestShape = {
  cluster: nameSchema,
  /** An idempotency key: a request that is retried with the same id runs only once. By default a new id is generated. */
  id: z.uuid().exactOptional(),
  ...momentShape,
  pool: nameSchema.exactOptional(),
  /** Maximum wait for a restorer to become available; default 15m. */
  startWithin: typedDurationSchema.exactOptional(),
  /** Delays the reply until the job has finished. */
  wait: z.boolean().exactOptional(),
  /**
   * Restores every member, writes the files with etcd's start-up settings, and uses a new cluster token. Without `initialCluster`, the
   * member list comes from the backups.
   */
  allMembers: z.boolean().exactOptional(),
  /** The member to restore. The default is the only member in `initialCluster`, or else the name `default`. */
  name: nameSchema.exactOptional(),
  /** The data directory. With `allMembers` or `name`, `{name}` is replaced by the member's name, as on the command line. */
  dataDir: pathSchema.exactOptional(),
  walDir: pathSchema.exactOptional(),
  initialAdvertisePeerUrls: z.string().min(1).max(65_536).exactOptional(),
  ...restoreOptionsShape,
  dataDirs: dataDirs.exactOptional(),
  initialCluster: initialCluster.exactOptional(),
  token: token.unwrap().exactOptional(),
  /** An alias of `token`, named after the flag `--initial-cluster-token`. */
  initialClusterToken: token.unwrap().exactOptional(),
  maxFetchers: typedNumber(maxFetchers.unwrap()).exactOptional(),
  bumpRevision: typedNumber(bumpRevision.unwrap()).exactOptional(),
  quotaBackendBytes: typedNumber(quotaBackendBytes.unwrap(), parseQuota).exactOptional(),
  onlyPrefix: z
    .preprocess((given) => (typeof given === 'string' ? [given] : given), onlyPrefix.unwrap())
    .exactOptional(),
  /** The same as `leaseUnknownTtlSeconds`, but written as a duration, like the value of `--lease-unknown-ttl`. */
  leaseUnknownTtl: typedDurationSchema.exactOptional(),
};

/**
 * The request of `etcdops.restore`, and of its dry run `etcdops.plan`. Fields are named like the flags of `etcd-ops restore`. An unknown
 * field is rejected, because a typo such as `revison` must not restore the wrong revision.
 */
export const restoreRequestSchema = z.strictObject(requestShape, {
  error(issue) {
    const name =
      issue.code === 'unrecognized_keys' ? issue.keys.find((key) => COMMAND_ONLY_OPTIONS.has(key)) : undefined;
    return name && `"${name}" is available only on the command line: ${COMMAND_ONLY_OPTIONS.get(name)}`;
  },
});
export type RestoreRequest = z.infer<typeof restoreRequestSchema>;

/** The reply to a restore request. Progress and the result are published under the `id` in this reply. */
export const restoreAnswerSchema = z.object({
  id: nameSchema,
  target: restoreTargetSchema,
  /** The restore fails if no restore service in the requested worker pool has become available by this time. */
  startBefore: isoTimeSchema.exactOptional(),
  /** The absolute time to which the request's `time` was resolved. */
  time: isoTimeSchema.exactOptional(),
  /** The state of the job, as in `etcdops.job`. Only `done` means that the data has been restored. */
  state: z.string().exactOptional(),
  /** The host of the worker, as in `etcdops.job`. */
  host: z.string().exactOptional(),
  /** Why the state is `failed`, in the form of every error of the API. */
  error: refusalSchema.exactOptional(),
  /** The warnings from planning the restore or, once the job is done, those of its result. */
  warnings: z.array(z.string()).exactOptional(),
  /**
   * A note that mentions another restore of this cluster from the last hour. The user may not know about that restore, because the client
   * may have timed out before it received the reply.
   */
  earlier: z.string().exactOptional(),
  /** The command that shows the job. */
  follow: z.string().exactOptional(),
  summary: rawSummarySchema.exactOptional(),
});
export type RestoreAnswer = z.infer<typeof restoreAnswerSchema>;
