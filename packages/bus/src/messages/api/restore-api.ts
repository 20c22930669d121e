import { parseQuota } from '@etcd-ops/texts/parse';
import { z } from 'zod';
import { COMMAND_ONLY_OPTIONS } from '../command-only-options.ts';
import { pathSchema, restoreOptionsShape } from '../restore-options.ts';
import { keySchema, namespaceSchema, restoreTargetSchema } from '../restore-target.ts';
import { isoTimeSchema, nameSchema, timelineSchema } from '../tasks/task-base.ts';
import { typedDurationSchema, typedNumber, typedRevisionSchema, typedTimeSchema } from '../typed-values.ts';
import { refusalSchema } from './refusal.ts';

const { dataDirs, initialCluster, token, maxFetchers, bumpRevision, quotaBackendBytes, onlyPrefix } =
  restoreOptionsShape;

/** At most one of these fields; none means the latest state. `beforeDelete` with `prefix: true` is the same as `beforeDeletePrefix`. */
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
  /** Chosen by a client that may repeat the request, so that it is done once; default: a new one. */
  id: z.uuid().exactOptional(),
  ...momentShape,
  pool: nameSchema.exactOptional(),
  /** Maximum wait for a restorer to become available; default 15m. */
  startWithin: typedDurationSchema.exactOptional(),
  /** The reply waits for the end of the job. */
  wait: z.boolean().exactOptional(),
  /** Restores every member, with start files and a new token. Without `initialCluster`, they are those that the backups record. */
  allMembers: z.boolean().exactOptional(),
  /** The member to restore; default: the only one in `initialCluster`, or `default`. */
  name: nameSchema.exactOptional(),
  /** With `allMembers` or `name`, `{name}` stands for the member, as for the command. */
  dataDir: pathSchema.exactOptional(),
  walDir: pathSchema.exactOptional(),
  initialAdvertisePeerUrls: z.string().min(1).max(65_536).exactOptional(),
  ...restoreOptionsShape,
  dataDirs: dataDirs.exactOptional(),
  initialCluster: initialCluster.exactOptional(),
  token: token.unwrap().exactOptional(),
  /** The same as `token`, under the name of the flag. */
  initialClusterToken: token.unwrap().exactOptional(),
  maxFetchers: typedNumber(maxFetchers.unwrap()).exactOptional(),
  bumpRevision: typedNumber(bumpRevision.unwrap()).exactOptional(),
  quotaBackendBytes: typedNumber(quotaBackendBytes.unwrap(), parseQuota).exactOptional(),
  onlyPrefix: z
    .preprocess((given) => (typeof given === 'string' ? [given] : given), onlyPrefix.unwrap())
    .exactOptional(),
  /** The same as `leaseUnknownTtlSeconds`, in the syntax of the flag. */
  leaseUnknownTtl: typedDurationSchema.exactOptional(),
};

/**
 * `etcdops.restore`, and `etcdops.plan`, which returns what the same request would do. Fields are named like the flags of `etcd-ops
 * restore`. An unknown field is refused, because a mistyped `revison` must not restore something else.
 */
export const restoreRequestSchema = z.strictObject(requestShape, {
  error(issue) {
    const name =
      issue.code === 'unrecognized_keys' ? issue.keys.find((key) => COMMAND_ONLY_OPTIONS.has(key)) : undefined;
    return name && `"${name}" exists only for the command: ${COMMAND_ONLY_OPTIONS.get(name)}`;
  },
});
export type RestoreRequest = z.infer<typeof restoreRequestSchema>;

/** Progress and result follow under this id. Restorers of 0.5 and before send only the first three fields. */
export const restoreAnswerSchema = z.object({
  id: nameSchema,
  target: restoreTargetSchema,
  /** The restore counts as failed if no restorer of its pool has become available by then. */
  startBefore: isoTimeSchema.exactOptional(),
  /** The instant that `time` was read as. */
  time: isoTimeSchema.exactOptional(),
  /** As in `etcdops.job`. Only `done` means that the data is there. */
  state: z.string().exactOptional(),
  /** As in `etcdops.job`. */
  host: z.string().exactOptional(),
  /** Why the state is `failed`, in the form of every error of the API. */
  error: refusalSchema.exactOptional(),
  /** Those of the plan. Once the job is done, `summary` has them all, and only that of missing changes is repeated here. */
  warnings: z.array(z.string()).exactOptional(),
  /** Names another restore of the cluster from the last hour, whose reply may have come too late. */
  earlier: z.string().exactOptional(),
  /** The command that shows the job. */
  follow: z.string().exactOptional(),
  summary: z.record(z.string(), z.unknown()).exactOptional(),
});
export type RestoreAnswer = z.infer<typeof restoreAnswerSchema>;
