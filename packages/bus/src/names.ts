import { decodeClusterName, encodeClusterName } from '@etcd-ops/core';

/** Defines the names of all NATS subjects, streams, buckets and durable consumers of etcd-ops (see docs/internals/MESSAGES.md). */

export const TASK_KINDS = ['full', 'delta', 'gc', 'merge', 'verify', 'witness', 'defrag', 'restore', 'copy'] as const;
export type TaskKind = (typeof TASK_KINDS)[number];

/** The task kinds that a scheduler requests. Restores are requested only by users. */
export const DISPATCHED_KINDS = ['full', 'delta', 'gc', 'defrag', 'verify', 'merge', 'witness', 'copy'] as const;
export type DispatchedKind = (typeof DISPATCHED_KINDS)[number];

/** A cluster can have several tasks of these kinds in the queue at a time. Their NATS subjects end with the task's ID. */
const KINDS_WITH_ID: readonly TaskKind[] = ['restore', 'verify'];

/** The default worker pool, for tasks that name no pool. Every other pool is a label that routes tasks to certain hosts. */
export const ANY_POOL = 'any';

export const TASKS_STREAM = 'ETCDOPS_TASKS';
export const DEAD_STREAM = 'ETCDOPS_DEAD';
export const HISTORY_STREAM = 'ETCDOPS_HISTORY';
const EVENTS_STREAM_PREFIX = 'ETCDOPS_EVENTS_';

export const CLUSTERS_BUCKET = 'etcdops_clusters';
export const OWNERS_BUCKET = 'etcdops_owners';
export const STATE_BUCKET = 'etcdops_state';
/** The bucket of API requests, keyed by id. */
export const JOBS_BUCKET = 'etcdops_jobs';

/** Users who sign in to the console with a password. */
export const USERS_BUCKET = 'etcdops_users';
/** The bucket of web console sessions that were revoked before they expired. */
export const ENDED_BUCKET = 'etcdops_ended';
export const AUDIT_STREAM = 'ETCDOPS_AUDIT';
export const AUDIT_SUBJECTS = 'etcdops.audit.>';

export const TASK_SUBJECTS = 'etcdops.task.>';
export const DEAD_SUBJECTS = 'etcdops.dead.>';
export const DONE_SUBJECTS = 'etcdops.done.>';
export const PROGRESS_SUBJECTS = 'etcdops.progress.>';

/** Encodes a name as one token that is valid in subjects, stream names and KV keys, and unique for each name. */
export const clusterToken = encodeClusterName;

export function eventsStream(cluster: string): string {
  return `${EVENTS_STREAM_PREFIX}${clusterToken(cluster)}`;
}

export function isEventsStream(stream: string): boolean {
  return stream.startsWith(EVENTS_STREAM_PREFIX);
}

export function clusterOfStream(stream: string): string | undefined {
  return isEventsStream(stream) ? decodeClusterName(stream.slice(EVENTS_STREAM_PREFIX.length)) : undefined;
}

export function eventsSubject(cluster: string): string {
  return `etcdops.events.${clusterToken(cluster)}`;
}

export interface TaskAddress {
  id: string;
  kind: TaskKind;
  pool: string;
  cluster: string;
  /** The secondary store to which a copy task copies backups. The queue holds one copy task for each secondary store of a cluster. */
  destination?: string;
}

/** `etcdops.task.<kind>.<pool>.<cluster>[.<id>|.<destination>]`: the work queue holds one message per subject. */
export function taskSubject(task: TaskAddress): string {
  return `etcdops.task.${task.kind}.${clusterToken(task.pool)}.${clusterToken(task.cluster)}${subjectSuffix(task)}`;
}

/** Returns a subject filter for all tasks of one kind, cluster and destination, regardless of their ids. */
export function laneFilter(lane: Omit<TaskAddress, 'id'>): string {
  // The id is a placeholder. If the subject ends with it, that last token becomes a wildcard.
  const subject = taskSubject({ ...lane, id: 'id' });
  // The pattern matches the last token of the subject.
  return KINDS_WITH_ID.includes(lane.kind) ? subject.replace(/(?<![^.])[^.]+$/, '*') : subject;
}

/** Returns the last part of a task's subject. It distinguishes tasks of the same kind and cluster that may be queued at the same time. */
function subjectSuffix({ kind, id, destination }: Omit<TaskAddress, 'pool' | 'cluster'>): string {
  // Check for task kinds with an ID before looking at the destination. A restore task may name a destination too, but only as the store to
  // read from, and its subject must not include that destination.
  if (KINDS_WITH_ID.includes(kind)) return `.${clusterToken(id)}`;
  return destination === undefined ? '' : `.${clusterToken(destination)}`;
}

/** Returns the cluster name in a subject of the task queue, the task history or the dead letters. */
export function clusterOfTask(subject: string): string | undefined {
  const tokens = subject.split('.');
  // Only the subjects of the task queue have a pool before the cluster.
  return decodeClusterName(tokens[tokens[1] === 'task' ? 4 : 3] ?? '');
}

/**
 * Returns the subject filter with which workers receive the tasks of one kind and worker pool. These filters never overlap, as NATS
 * requires on a work queue.
 */
export function taskFilter(kind: TaskKind, pool: string): string {
  return `etcdops.task.${kind}.${clusterToken(pool)}.>`;
}

/** Name of the durable consumer of a kind; each host pool has its own. */
export function taskDurable(kind: TaskKind, pool: string): string {
  return pool === ANY_POOL ? kind : `${kind}_${clusterToken(pool)}`;
}

export function deadSubject(kind: TaskKind | 'unreadable', cluster: string): string {
  return `etcdops.dead.${kind}.${clusterToken(cluster)}`;
}

/**
 * Returns the subject of task results. `undelete` and `rollback` are not queued as tasks, but their results are recorded in the same way.
 */
export function doneSubject(kind: TaskKind | 'undelete' | 'rollback', cluster: string): string {
  return `etcdops.done.${kind}.${clusterToken(cluster)}`;
}

/** `etcdops.audit.<cluster>`; `_` for actions such as signing in, which concern no cluster. */
export function auditSubject(cluster: string | undefined): string {
  return `etcdops.audit.${cluster === undefined ? '_' : clusterToken(cluster)}`;
}

export function progressSubject(kind: TaskKind, cluster: string, id: string): string {
  return `etcdops.progress.${kind}.${clusterToken(cluster)}.${clusterToken(id)}`;
}

/** `etcdops.restore`, `etcdops.snapshot`, ...: the NATS service API. */
export const API_NAME = 'etcdops';
export function apiSubject(endpoint: string): string {
  return `${API_NAME}.${endpoint}`;
}

/**
 * Returns `etcdops.page.<reader>.<read>.<page>`, the subject for the next page of a reply. Only the service instance that sent the first
 * page has the remaining pages in memory, so each instance has its own subject.
 */
export function pageSubject(reader: string, read: string, page: number): string {
  return apiSubject(`page.${reader}.${read}.${page}`);
}

/** The name of the durable consumer that reads the task history and the dead letters in order to send notifications. */
export const NOTIFY_DURABLE = 'notify';

/** The keys in the state bucket where schedulers record which scheduler sends notifications, and which problems were notified. */
export const SENDER_KEY = 'notify.sender';
export const NOTICES_PREFIX = 'notify.sent.';
export function noticesKey(cluster: string | undefined): string {
  return `${NOTICES_PREFIX}${cluster === undefined ? 'fleet' : `cluster.${clusterToken(cluster)}`}`;
}

export function clusterKey(cluster: string): string {
  return clusterToken(cluster);
}

/**
 * The key prefix for watchers in the NATS bucket that records which watcher owns each cluster. The bucket's other keys are encoded cluster
 * names, which contain no dot, so the keys cannot collide.
 */
export const WATCHERS_PREFIX = 'watcher.';

/** Key of a watcher's heartbeat. */
export function watcherKey(watcher: string): string {
  return `${WATCHERS_PREFIX}${clusterToken(watcher)}`;
}

/** Returns the key prefix under which running service instances register in the NATS bucket of owners, for one service or for all. */
export function instancesPrefix(service?: string): string {
  return service === undefined ? 'instance.' : `instance.${service}.`;
}

/** Returns the NATS subject of a key in the state bucket, for operations that the client's KV API does not offer. */
export function stateSubject(key: string): string {
  return `$KV.${STATE_BUCKET}.${key}`;
}

/** A daemon writes this key to check whether its private nats-server accepts writes. */
export const PROBE_KEY = 'probe';

export function positionKey(cluster: string): string {
  return `position.${clusterToken(cluster)}`;
}

/**
 * Returns the KV key of the state for detecting mass deletions in a cluster. This key begins with the key that records the cluster's upload
 * progress. The reason is that the NATS permissions of every etcd-ops version already let uploaders write keys with that prefix.
 */
export function deletionWatchKey(cluster: string): string {
  return `${positionKey(cluster)}.deletions`;
}

/** Prefix of the reports of a cluster's mirrors. */
export function mirrorsPrefix(cluster: string): string {
  return `mirror.${clusterToken(cluster)}.`;
}

export function mirrorKey(cluster: string, mirror: string): string {
  return `${mirrorsPrefix(cluster)}${clusterToken(mirror)}`;
}

/** Returns the key of the last finished task. Copy tasks have a separate key for each destination of a cluster. */
export function lastDoneKey(kind: TaskKind, cluster: string, destination?: string): string {
  const key = `last.${kind}.${clusterToken(cluster)}`;
  return destination === undefined ? key : `${key}.${clusterToken(destination)}`;
}

/**
 * Returns the key under which a task's attempts are counted. The key includes the task id if a cluster can queue several tasks of that
 * kind. For a copy task, the key includes the destination.
 */
export function attemptKey(task: Omit<TaskAddress, 'pool'>): string {
  return `attempt.${task.kind}.${clusterToken(task.cluster)}${subjectSuffix(task)}`;
}

export function cancellationKey({ kind, id }: { kind: string; id: string }): string {
  return `cancel.${kind}.${clusterToken(id)}`;
}

export function jobKey(id: string): string {
  return clusterToken(id);
}

/** Name of the stream that backs a KV bucket. */
export function bucketStream(bucket: string): string {
  return `KV_${bucket}`;
}
