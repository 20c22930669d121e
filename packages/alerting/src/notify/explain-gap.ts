import { lastDone, lastDoneKey, readSummary, type Bus } from '@etcd-ops/bus';
import type { Origin } from '@etcd-ops/core';
import type { Clock } from '@etcd-ops/service-kit';
import type { LocalizedEvent } from './notified-events.ts';

/** How long to wait for a full snapshot. If none arrives, a jump in the revisions is reported as a gap. */
const FULL_WAIT_MS = 600_000;
const POLL_MS = 1_000;

/**
 * Decides whether a jump in etcd's revisions is reported as lost revisions (`gap`) or as a restore (`fork`). The watcher service cannot
 * tell whether etcd was restored with a revision bump, or has compacted revisions that were never captured. This function therefore waits
 * for the next full snapshot. The `origins` of that snapshot list the detected restores, each with the restored `revision` and the bumped
 * revision `startsAt`.
 */
export async function explainGap(
  event: LocalizedEvent,
  { bus, clock, signal }: { bus: Bus; clock: Clock; signal: AbortSignal },
): Promise<LocalizedEvent> {
  const { problem, cluster = '', at } = event;
  if (problem?.id !== 'gap') return event;
  // The missing revisions lie between `after` and `before`.
  const { after, before = after } = problem.facts;
  do {
    const full = await lastDone(bus)
      .get(lastDoneKey('full', cluster))
      .catch(() => undefined);
    const { revision = 0, origins = [] } = readSummary('full', full?.value.summary);
    // The newest full snapshot was taken after the jump, so its origins would include the restore.
    if (revision > after) {
      const bump = findBump(origins, { after, before });
      return bump === undefined ? event : eventOfRestore(event, bump);
    }
    await clock.sleep(POLL_MS, signal).catch(() => undefined);
  } while (!signal.aborted && clock.now() - Date.parse(at) < FULL_WAIT_MS);
  return event;
}

/** Returns the restore whose revision bump explains a jump from `after` to `before`. If there is one, no revision was lost. */
function findBump(
  origins: readonly Origin[],
  { after, before }: { after: number; before: number },
): Origin | undefined {
  // The restored revision must not be above `after`. A restore from a surviving member's data can include later revisions that were never
  // captured, and those revisions are still a gap in the backups.
  return origins.find(({ revision, startsAt }) => revision <= after && after < startsAt && startsAt <= before);
}

function eventOfRestore(gap: LocalizedEvent, origin: Origin): LocalizedEvent {
  const { startsAt, source } = origin;
  // `source` is set if the cluster was restored from another timeline. The revision 0 means that the data matches no backup.
  const { revision, isLowerBound } = source ?? origin;
  const { problem: _, ...event } = gap;
  const { cluster } = event;
  const restoredTo =
    revision === 0 && !isLowerBound
      ? { en: 'from data that is not in its backups', zh: '自身备份之外的数据' }
      : {
          en: `to revision ${revision}${isLowerBound ? ' or a later one' : ''}${source ? ` of timeline ${source.timeline}` : ''}`,
          zh: `${source ? `时间线 ${source.timeline} 的` : ''} revision ${revision}${isLowerBound ? ' 或更新的状态' : ''}`,
        };
  const text = {
    en: `The cluster ${cluster} was restored ${restoredTo.en}, and its revision was bumped to ${startsAt}. The backups continue.`,
    zh: `集群 ${cluster} 已恢复到${restoredTo.zh}，其 revision 被提升至 ${startsAt}。备份继续进行。`,
  };
  return { ...event, id: event.id.replace(/^gap/, 'fork'), what: 'fork', text };
}
