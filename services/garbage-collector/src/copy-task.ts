import type { ClusterSpec, DestinationSpec, TaskContext, TaskOutcome } from '@etcd-ops/bus';
import { copyRepository, otherObject, replicate, retentionPolicyOf, type ObjectStore } from '@etcd-ops/core';
import type { Clock, Logger } from '@etcd-ops/service-kit';
import type { CollectReport } from './collect.ts';

export interface CopyTaskOptions {
  spec: ClusterSpec;
  destination: DestinationSpec;
  source: ObjectStore;
  target: ObjectStore;
  /** Applies the destination's retention there. */
  collect: () => Promise<CollectReport>;
  clock: Clock;
  logger: Logger;
  context: Pick<TaskContext, 'signal' | 'progress'>;
}

/** Maximum number of keys in an entry of the task history. */
const KEYS_MAX = 8;

/**
 * Copies the backups that are missing in a destination (a secondary store), and then applies the destination's retention policy. Objects
 * that this policy would remove are not copied. Pins are copied only to an off-site copy (`replica`), because the backups that they protect
 * may be large.
 * @throws EtcdOpsError of `copyRepository` and `collectGarbage`; objects copied before the error stay.
 */
export async function runCopyTask(options: CopyTaskOptions): Promise<TaskOutcome> {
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
    logger.error({ cluster, destination: name, damaged }, 'COPY: damaged objects of the source were not copied');
  }
  const { kept, changed: _, ...collected } = await collect();
  // Everything else has been copied and garbage-collected by now. The task fails so that `status` and the notifications report this object.
  if (differing[0] !== undefined) throw otherObject(differing[0], target.description);
  const summary = {
    destination: name,
    planned,
    copied,
    present,
    gone: gone.length,
    damaged: { count: damaged.length, keys: damaged.slice(0, KEYS_MAX).map(({ key }) => key) },
    retention: { ...collected, kept: { count: kept.count, byKind: kept.byKind, byReason: kept.byReason } },
  };
  return { summary };
}
