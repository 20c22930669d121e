import { isEtcdOpsError, reportUsage, selectedMoment, type Moment, type StoredMoment } from '@etcd-ops/core';
import type { ReadBackups, ReadContext } from './read-context.ts';
import type { BackupWord, UsageReadRequest } from './read-requests.ts';
import type { UsageResult } from './read-results.ts';
import { selectAtMoment } from './select-for-read.ts';

const DEPTH_DEFAULT = 2;
const LIMIT_DEFAULT = 20;

/**
 * Measures the space that the selected keys use, by prefix. With `since`, it also measures them at that earlier point in time.
 * @throws SelectionError; EtcdOpsError of the backups.
 */
export async function readUsage(request: UsageReadRequest, context: ReadContext): Promise<UsageResult> {
  if ('restorers' in context) return await (await import('./ask-for-lists.ts')).askForUsage(request, context);
  const { since, timeline, depth = DEPTH_DEFAULT, limit = LIMIT_DEFAULT } = request;
  const { backups } = context;
  const { moment, selection, explainMissing } = await selectAtMoment(request, backups.open, context);
  const earlier =
    since && (await openEarlier({ ...(timeline !== undefined && { timeline }), ...since }, moment, backups));
  const before = earlier && selectedMoment(earlier, selection);
  const report = await reportUsage(selectedMoment(moment, selection), before, { depth, limit });
  return { report, facts: moment.facts, since: earlier?.facts.revision, explainMissing };
}

/**
 * Opens the earlier state that `since` specifies by time or revision. A revision number can be ambiguous, because a new timeline may reuse
 * numbers. The revision is therefore looked up first in the timeline of the state that is being measured.
 */
async function openEarlier(
  word: BackupWord & { timeline?: number },
  moment: StoredMoment,
  backups: ReadBackups,
): Promise<Moment> {
  if (word.kind === 'snapshot') return await backups.open({ snapshot: word.key });
  const { compactRevision, revision: measured, timeline } = moment.facts;
  const namedTimeline = word.timeline === undefined ? {} : { timeline: word.timeline };
  if (word.kind === 'time') return await backups.open({ ...namedTimeline, time: new Date(word.timeMs).toISOString() });
  const inTimeline = { ...(timeline !== undefined && { timeline }), ...namedTimeline };
  if (word.kind === 'latest') return await backups.open(inTimeline);
  const { revision } = word;
  // The measured state's database still has this revision, so no second restore is needed.
  if (inTimeline.timeline === timeline && compactRevision <= revision && revision <= measured) {
    return moment.at(revision);
  }
  try {
    return await backups.open({ ...inTimeline, revision });
  } catch (error) {
    // The revision may belong to an earlier timeline. Search all timelines, unless the user has named one.
    if (word.timeline !== undefined || !isEtcdOpsError(error, 'REVISION_NOT_RESTORABLE')) throw error;
    return await backups.open({ revision });
  }
}
