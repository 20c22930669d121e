import { TaskOutcome, type ClusterSpec, type DestinationSpec, type TaskContext } from '@etcd-ops/bus';
import { copyRepository, otherObject, replicate, retentionPolicyOf, type ObjectStore } from '@etcd-ops/core';
import type { Clock, Logger } from '@etcd-ops/service-kit';
import { summarizeCollection, type CollectReport } from './collect.ts';

export interface CopyTaskOptions {
  spec: ClusterSpec;
  destination: DestinationSpec;
  source: ObjectStore;
  target: ObjectStore;
  /** Applies the destination's retention policy to the destination store. */
  collect: () => Promise<CollectReport>;
  clock: Clock;
  logger: Logger;
  context: Pick<TaskContext, 'signal' | 'progress'>;
}

/** Maximum number of keys in an entry of the task history. */
const KEYS_MAX = 8;

/**
 * Copies missing backups to a destination, and then applies the destination's retention policy. Objects that this policy would remove are
 * not copied.
 *
 * A copied pin can make the destination keep a lot of data. Pins are therefore copied only if the destination is a replica.
 * @throws EtcdOpsError from `copyRepository` or `collectGarbage`. Objects that were copied before the error stay in the destination.
 */
export async function runCopyTask(options: CopyTaskOptions): Promise<TaskOutcome<'copy'>> {
  const { spec, destination, source, target, collect, clock, logger, context } = options;
  const { name: cluster, timezone: timeZone } = spec;
  const { name, replica = false } = destination;
  const { planned, copied, present, damaged, differing, gone } = await (replica ? replicate : copyRepository)({
    source,
    target,
    cluster,
    clock,
    destination: name,
    pins: replica,
    signal: context.signal,
    policy: retentionPolicyOf({ ...destination.retention, timeZone }),
    onProgress: ({ bytes, bytesTotal }) => context.progress({ phase: 'copy', bytesDone: bytes, bytesTotal }),
  });
  if (damaged.length > 0) {
    logger.error('copy-incomplete', { cluster, destination: name, damaged });
  }
  const retention = summarizeCollection(await collect());
  // Fail the task if the destination has a different object under the same key, so that `status` and the notifications report that object.
  // Everything else has already been copied and garbage-collected.
  if (differing[0] !== undefined) throw otherObject(differing[0], target.description);
  return TaskOutcome.of('copy', {
    destination: name,
    planned,
    copied,
    present,
    gone: gone.length,
    damaged: { count: damaged.length, keys: damaged.slice(0, KEYS_MAX).map(({ key }) => key) },
    retention,
  });
}
