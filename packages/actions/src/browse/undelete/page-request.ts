import type { PlanRequest } from '../schemas/undelete-plan.ts';
import { requestFields, type UndeleteRequest } from '../../undelete/undelete-request.ts';
import type { MomentRef } from '../reads.ts';
import { parseMomentId } from '../sources/cluster-source.ts';

/**
 * Converts a console request into an `UndeleteRequest`. The console sends the point in time in the URL, and the keys in `select`. All other
 * options have the same names in both requests.
 */
export function undeleteRequestAt(momentRef: MomentRef, body: PlanRequest & { plan?: string }): UndeleteRequest {
  const { select, now: _now, plan: _plan, listsAll: _listsAll, ...options } = body;
  const { key, keys = key === undefined ? undefined : [key], kinds, kind = kinds, namespace, ...selection } = select;
  const { revision, timeline } = parseMomentId(momentRef.moment);
  return requestFields({
    ...selection,
    keys,
    kind,
    namespace: typeof namespace === 'string' ? [namespace] : namespace,
    // A deletion's id already implies the revision to restore from. Snapshot files have no timelines, and use timeline 0.
    revision: (selection.deletion ?? selection.since) === undefined ? revision : undefined,
    timeline: timeline === 0 ? undefined : timeline,
    ...options,
  });
}
