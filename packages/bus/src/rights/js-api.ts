import {
  ANY_POOL,
  bucketStream,
  DEAD_STREAM,
  DEAD_SUBJECTS,
  DONE_SUBJECTS,
  HISTORY_STREAM,
  instancesPrefix,
  JOBS_BUCKET,
  CLUSTERS_BUCKET,
  NOTIFY_DURABLE,
  OWNERS_BUCKET,
  STATE_BUCKET,
  TASK_KINDS,
  taskDurable,
  taskFilter,
  TASKS_STREAM,
  type TaskKind,
  AUDIT_STREAM,
  ENDED_BUCKET,
  USERS_BUCKET,
} from '../names.ts';

/**
 * The JetStream API subjects that etcd-ops uses, grouped into the permissions that roles are granted. A NATS wildcard matches a whole
 * token, so stream names cannot be matched by a prefix. A role that needs all event streams is therefore allowed all streams, and `deny`
 * rules exclude the shared streams.
 */

const API = '$JS.API';

/** The streams that all clusters share. All other streams are event streams. */
const SHARED_STREAMS = [TASKS_STREAM, HISTORY_STREAM, DEAD_STREAM];
const BUCKET_STREAMS = [CLUSTERS_BUCKET, OWNERS_BUCKET, STATE_BUCKET, JOBS_BUCKET].map(bucketStream);

/** Permissions to get, list and watch the entries of a bucket. */
export function readsBucket(bucket: string): string[] {
  const stream = bucketStream(bucket);
  return [
    `${API}.STREAM.INFO.${stream}`,
    `${API}.STREAM.MSG.GET.${stream}`,
    // The client creates unnamed consumers for a bucket, using the older API subject, which contains no filter.
    `${API}.CONSUMER.CREATE.${stream}`,
    `${API}.CONSUMER.CREATE.${stream}.*.$KV.${bucket}.>`,
    `${API}.CONSUMER.INFO.${stream}.*`,
    `${API}.CONSUMER.DELETE.${stream}.*`,
    `$JS.FC.${stream}.>`,
  ];
}

/**
 * Permission to write the keys of a KV bucket that begin with `prefix`, or all keys by default. The prefix must consist of whole subject
 * tokens, such as `position`.
 */
export function writesBucket(bucket: string, prefix?: string): string {
  return prefix === undefined ? `$KV.${bucket}.>` : `$KV.${bucket}.${prefix}.>`;
}

/** Permission to write the records with which the running instances of a service announce themselves. */
export function writesInstances(service: string): string {
  return `$KV.${OWNERS_BUCKET}.${instancesPrefix(service)}*`;
}

/** Permissions to read the records of running service instances, one key at a time. */
export const READS_INSTANCES = ['INFO', 'MSG.GET'].map(
  (verb) => `${API}.STREAM.${verb}.${bucketStream(OWNERS_BUCKET)}`,
);

/**
 * Permissions to pull and acknowledge the tasks of one kind. A worker may also recreate its own consumer if the consumer has lost track of
 * tasks.
 */
export function workerRights(kind: TaskKind): string[] {
  const durable = taskDurable(kind, ANY_POOL);
  return [
    `${API}.STREAM.INFO.${TASKS_STREAM}`,
    `${API}.STREAM.MSG.GET.${TASKS_STREAM}`,
    `${API}.CONSUMER.INFO.${TASKS_STREAM}.${durable}`,
    `${API}.CONSUMER.CREATE.${TASKS_STREAM}.${durable}.${taskFilter(kind, ANY_POOL)}`,
    `${API}.CONSUMER.DELETE.${TASKS_STREAM}.${durable}`,
    `${API}.CONSUMER.MSG.NEXT.${TASKS_STREAM}.${durable}`,
    `$JS.ACK.${TASKS_STREAM}.${durable}.>`,
    // The subjects on which the worker publishes results and progress.
    ...['done', 'dead', 'progress'].map((what) => `etcdops.${what}.${kind}.>`),
    ...['last', 'attempt'].map((what) => writesBucket(STATE_BUCKET, `${what}.${kind}`)),
  ];
}

/** Permission to record and remove the cancellations of jobs of a kind. */
export function cancels(kind: TaskKind): string {
  return writesBucket(STATE_BUCKET, `cancel.${kind}`);
}

/** Permission to queue tasks of a kind for the default pool. */
export function enqueueRight(kind: TaskKind): string {
  return taskFilter(kind, ANY_POOL);
}

/** Permission to read the state of any stream: number of messages, last sequence. */
export const READS_STREAM_INFO = `${API}.STREAM.INFO.*`;

/** Permission to list the consumers of the tasks and the history, which shows whether each service runs. */
export const LISTS_CONSUMERS = [TASKS_STREAM, HISTORY_STREAM].map((stream) => `${API}.CONSUMER.LIST.${stream}`);

/** Permissions to read event streams, both with single-message requests and with the role's own consumers. */
export const READS_EVENTS = [
  READS_STREAM_INFO,
  `${API}.STREAM.MSG.GET.*`,
  `${API}.DIRECT.GET.*`,
  `${API}.DIRECT.GET.*.etcdops.events.*`,
  `${API}.CONSUMER.CREATE.*.*.etcdops.events.*`,
  `${API}.CONSUMER.INFO.*.*`,
  `${API}.CONSUMER.MSG.NEXT.*.*`,
  `${API}.CONSUMER.DELETE.*.*`,
];

export const TRIMS_EVENTS = `${API}.STREAM.PURGE.*`;

/**
 * Permission to delete the event streams of removed clusters. The wildcard matches all streams, so the other streams must be excluded with
 * `deny` rules.
 */
export const REMOVES_EVENTS = `${API}.STREAM.DELETE.*`;
export const REMOVES_FIXED_STREAMS = [
  ...SHARED_STREAMS,
  ...BUCKET_STREAMS,
  AUDIT_STREAM,
  ...[USERS_BUCKET, ENDED_BUCKET].map(bucketStream),
].map((stream) => `${API}.STREAM.DELETE.${stream}`);

/**
 * Returns the subjects to deny to a role that has access to the event streams, so that the role cannot also access the streams that all
 * clusters share. `ownKinds` lists the task kinds that the role processes.
 */
export function keepsOffSharedStreams(ownKinds: readonly TaskKind[]): string[] {
  const foreignConsumers = TASK_KINDS.filter((kind) => !ownKinds.includes(kind)).map((kind) =>
    taskDurable(kind, ANY_POOL),
  );
  const deniedStreams = SHARED_STREAMS.filter((stream) => ownKinds.length === 0 || stream !== TASKS_STREAM);
  return [
    ...deniedStreams.flatMap((stream) => [`${API}.STREAM.MSG.GET.${stream}`, `${API}.CONSUMER.*.${stream}.>`]),
    ...deniedStreams.map((stream) => `${API}.CONSUMER.MSG.NEXT.${stream}.*`),
    ...[...SHARED_STREAMS, ...BUCKET_STREAMS].flatMap((stream) => [
      `${API}.STREAM.PURGE.${stream}`,
      `${API}.DIRECT.GET.${stream}`,
      `${API}.DIRECT.GET.${stream}.>`,
    ]),
    ...BUCKET_STREAMS.map((stream) => `${API}.CONSUMER.MSG.NEXT.${stream}.*`),
    ...(ownKinds.length === 0
      ? []
      : foreignConsumers.flatMap((durable) =>
          ['INFO', 'DELETE', 'MSG.NEXT'].map((verb) => `${API}.CONSUMER.${verb}.${TASKS_STREAM}.${durable}`),
        )),
  ];
}

/** Permissions to read the console's audit stream. */
export const READS_AUDIT = [`${API}.STREAM.INFO.${AUDIT_STREAM}`, `${API}.STREAM.MSG.GET.${AUDIT_STREAM}`];

/** Permissions to follow the task history. */
export const READS_HISTORY = [
  `${API}.STREAM.INFO.${HISTORY_STREAM}`,
  `${API}.STREAM.MSG.GET.${HISTORY_STREAM}`,
  `${API}.CONSUMER.CREATE.${HISTORY_STREAM}.*.etcdops.done.>`,
  `${API}.CONSUMER.INFO.${HISTORY_STREAM}.*`,
  `${API}.CONSUMER.MSG.NEXT.${HISTORY_STREAM}.*`,
  `${API}.CONSUMER.DELETE.${HISTORY_STREAM}.*`,
];

/** Permissions to consume the task history and dead letters for notifications, together with the other replicas of the service. */
export const NOTIFIES = [
  [HISTORY_STREAM, DONE_SUBJECTS],
  [DEAD_STREAM, DEAD_SUBJECTS],
].flatMap(([stream, subjects]) => [
  `${API}.CONSUMER.CREATE.${stream}.${NOTIFY_DURABLE}.${subjects}`,
  `${API}.CONSUMER.MSG.NEXT.${stream}.${NOTIFY_DURABLE}`,
  `$JS.ACK.${stream}.${NOTIFY_DURABLE}.>`,
]);

/**
 * Permissions to create, change and remove streams, buckets and consumers: for administrators and for the service that registers clusters.
 */
export const MANAGES_STREAMS = [`${API}.INFO`, `${API}.STREAM.>`, `${API}.CONSUMER.>`, `${API}.DIRECT.GET.>`];
