import { decodeClusterName, encodeClusterName } from '@etcd-ops/core';

/** All subjects, streams, buckets and durable consumers of etcd-ops are named in this file only (docs/internals/MESSAGES.md). */

export const TASK_KINDS = ['full', 'delta', 'gc', 'merge', 'verify', 'witness', 'defrag', 'restore', 'copy'] as const;
export type TaskKind = (typeof TASK_KINDS)[number];

/** Kinds with several waiting tasks per cluster: their subject ends in the task's id. */
const KINDS_WITH_ID: readonly TaskKind[] = ['restore', 'verify'];

/** The pool that every worker of a kind serves; other pools are host labels. */
export const ANY_POOL = 'any';

export const TASKS_STREAM = 'ETCDOPS_TASKS';
export const DEAD_STREAM = 'ETCDOPS_DEAD';
export const HISTORY_STREAM = 'ETCDOPS_HISTORY';
const EVENTS_STREAM_PREFIX = 'ETCDOPS_EVENTS_';

export const CLUSTERS_BUCKET = 'etcdops_clusters';
export const OWNERS_BUCKET = 'etcdops_owners';
export const STATE_BUCKET = 'etcdops_state';
/** Requests made over the API, by id. */
export const JOBS_BUCKET = 'etcdops_jobs';

/** Users who sign in to the console with a password. */
export const USERS_BUCKET = 'etcdops_users';
/** Sessions of the console that ended before they expired. */
export const ENDED_BUCKET = 'etcdops_ended';
/** Actions of users of the console. */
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
  /** For a copy: one task may wait for each destination of a cluster. */
  destination?: string;
}

/** `etcdops.task.<kind>.<pool>.<cluster>[.<id>|.<destination>]`: the work queue holds one message per subject. */
export function taskSubject(task: TaskAddress): string {
  return `etcdops.task.${task.kind}.${clusterToken(task.pool)}.${clusterToken(task.cluster)}${subjectSuffix(task)}`;
}

/** Matches the tasks of a kind for one cluster, and for one destination, whatever their ids are. */
export function laneFilter(lane: Omit<TaskAddress, 'id'>): string {
  const subject = taskSubject({ ...lane, id: 'id' });
  return KINDS_WITH_ID.includes(lane.kind) ? subject.replace(/(?<![^.])[^.]+$/, '*') : subject;
}

/** Last part of the subject, which separates tasks of one kind and cluster that may wait at the same time. */
function subjectSuffix({ kind, id, destination }: Omit<TaskAddress, 'pool' | 'cluster'>): string {
  // A restore may name a destination as well, as its source.
  if (KINDS_WITH_ID.includes(kind)) return `.${clusterToken(id)}`;
  return destination === undefined ? '' : `.${clusterToken(destination)}`;
}

/** Returns the cluster of a subject of the queue, the history or the dead letters. */
export function clusterOfTask(subject: string): string | undefined {
  const tokens = subject.split('.');
  return decodeClusterName(tokens[tokens[1] === 'task' ? 4 : 3] ?? '');
}

/** Filter for the workers of a kind and pool. Filters on one work queue must not overlap; these never do. */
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
 * `etcdops.page.<reader>.<read>.<page>`: the next page of an answer. The restorer that began the read has it in memory, so each has a
 * subject of its own.
 */
export function pageSubject(reader: string, read: string, page: number): string {
  return apiSubject(`page.${reader}.${read}.${page}`);
}

/** Durable consumer of the history and of the dead letters, for notifications. */
export const NOTIFY_DURABLE = 'notify';

/** The keys of the state bucket that schedulers write: who sends notifications, and which problems were sent. */
export const SENDER_KEY = 'notify.sender';
export const NOTICES_PREFIX = 'notify.sent.';
export function noticesKey(cluster: string | undefined): string {
  return `${NOTICES_PREFIX}${cluster === undefined ? 'fleet' : `cluster.${clusterToken(cluster)}`}`;
}

/** Returns the KV key of a cluster. */
export function clusterKey(cluster: string): string {
  return clusterToken(cluster);
}

/** Prefix of watcher keys in the owners' bucket. They cannot collide with cluster keys, because a cluster's token contains no dot. */
export const WATCHERS_PREFIX = 'watcher.';

/** Key of a watcher's heartbeat. */
export function watcherKey(watcher: string): string {
  return `${WATCHERS_PREFIX}${clusterToken(watcher)}`;
}

/** Prefix of the records of instances in the owners' bucket: those of one service, or of all. */
export function instancesPrefix(service?: string): string {
  return service === undefined ? 'instance.' : `instance.${service}.`;
}

/** Returns the NATS subject behind a key of the state bucket, for operations that the client's KV API lacks. */
export function stateSubject(key: string): string {
  return `$KV.${STATE_BUCKET}.${key}`;
}

/** Written by a daemon to see whether its private server takes writes. */
export const PROBE_KEY = 'probe';

export function positionKey(cluster: string): string {
  return `position.${clusterToken(cluster)}`;
}

/** This key lies below the position's key, because the NATS rights of every version let uploaders write there. */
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

/** Each destination of a cluster has its own copies and ticks. */
export function lastDoneKey(kind: TaskKind, cluster: string, destination?: string): string {
  const key = `last.${kind}.${clusterToken(cluster)}`;
  return destination === undefined ? key : `${key}.${clusterToken(destination)}`;
}

/** Attempts are counted per task for kinds with several waiting tasks per cluster, and per destination for copies. */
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
