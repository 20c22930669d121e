import type { DeletionWatch } from '@etcd-ops/bus';
import type { TrackedAlarm } from './accident.ts';
import type { ClusterReads } from './cluster-reads.ts';
import { awaitContent, checkDisksAndNodes, noteUndeleted } from './end-alarms.ts';
import { IgnoredNames } from './ignored-names.ts';
import { raiseAlarms, type RaiseContext } from './raise-alarms.ts';
import type { Review, ReviewedDelta } from './review-changes.ts';

/**
 * Updates a cluster's deletion alarms after a delta. It raises alarms for `accidents`, and records which deleted objects each alarm waits
 * for. It also resolves the alarms whose objects, disks and nodes exist again. `watch` is the detection state, which contains the earlier
 * alarms.
 */
export async function updateAlarms(
  { watch, accidents, deletions }: Review,
  delta: ReviewedDelta,
  context: RaiseContext & { reads: ClusterReads },
): Promise<Pick<DeletionWatch, 'alarms' | 'unreported'>> {
  const { reads: cluster, settings } = context;
  const raised = await raiseAlarms(watch, accidents, context);
  const awaiting = await awaitContent(raised.alarms, deletions, {
    cluster,
    ignored: new IgnoredNames(settings.ignore),
  });
  const alarms: TrackedAlarm[] = [];
  // Check the newest alarm first, because all requests to etcd share one timeout, and the volumes of the newest alarm are the most urgent.
  for (const one of noteUndeleted(awaiting, delta).toReversed()) {
    alarms.unshift(await checkDisksAndNodes(one, cluster, delta.observedMs));
  }
  return { ...raised, alarms };
}
