import { fetchAll } from '@etcd-ops/core';
import { toBusError } from './bus-error.ts';
import type { Bus } from './connection.ts';
import { streamFactsIfAny } from './events/stream-facts.ts';
import {
  bucketStream,
  clusterKey,
  clusterToken,
  doneSubject,
  HISTORY_STREAM,
  mirrorsPrefix,
  positionKey,
  STATE_BUCKET,
  stateSubject,
  TASK_KINDS,
  TASKS_STREAM,
} from './names.ts';
import { BUS_READS } from './retry-read.ts';
import { clusterSpecs } from './state.ts';

/**
 * Deletes what NATS remembers about a removed cluster, just before a cluster with its name is added. The new cluster may be a different
 * etcd with an empty repository. If the backups are still there, the services continue them as they do after a loss of NATS.
 *
 * Nothing is deleted if the cluster was only suspended, or if its event stream was not released. That stream may hold a backlog, and only
 * the last task results keep it from being uploaded to an unmounted disk.
 */
export async function forgetRemovedCluster(bus: Bus, cluster: string): Promise<void> {
  const [specs, key] = [clusterSpecs(bus), clusterKey(cluster)];
  if (!(await specs.wasDeleted(key)) || (await specs.isSuspended(key))) return;
  if (((await streamFactsIfAny(bus, cluster))?.messages ?? 0) > 0) return;
  const { streams } = await bus.slowJsm();
  // The role `operator` may purge every stream, but may not write to the state bucket.
  await fetchAll(recordsOf(cluster), ([stream, filter]) => streams.purge(stream, { filter }), BUS_READS).catch(
    (error: unknown) => {
      throw toBusError(error, `Deleting the records of the removed cluster ${cluster}`);
    },
  );
}

/** Returns the streams and subjects of a cluster's state, queued tasks and task results. Restores that users have requested are kept. */
function recordsOf(cluster: string): (readonly [stream: string, subject: string])[] {
  const token = clusterToken(cluster);
  const withChildren = (subject: string): string[] => [subject, `${subject}.>`];
  const kinds = TASK_KINDS.filter((kind) => kind !== 'restore');
  const keys = [
    ...withChildren(`last.*.${token}`),
    ...withChildren(`attempt.*.${token}`),
    `${mirrorsPrefix(cluster)}>`,
    ...withChildren(positionKey(cluster)),
  ];
  return [
    ...kinds
      .flatMap((kind) => withChildren(`etcdops.task.${kind}.*.${token}`))
      .map((subject) => [TASKS_STREAM, subject] as const),
    ...keys.map((key) => [bucketStream(STATE_BUCKET), stateSubject(key)] as const),
    ...kinds.map((kind) => [HISTORY_STREAM, doneSubject(kind, cluster)] as const),
  ];
}
