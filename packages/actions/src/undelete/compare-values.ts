import type { ValueComparison } from '@etcd-ops/bus';
import { isHarmless, missingKeys } from './missing-keys.ts';
import type { UndeleteResult } from './undelete-result.ts';

/** The reasons for leaving out a key that exists with other content. */
const DIFFERENT = new Set(['changed', 'recreated', 'uninstalled', 'identity', 'volume', 'immutable', 'held']);
/** The reasons that encryption at rest causes. They do not show whether anything is lost. */
const UNREADABLE = new Set(['encrypted', 'owner-unknown', 'release-unknown']);

/**
 * Judges from the plan of an undelete whether the old values are back. The plan compares Kubernetes objects by their content, because their
 * bytes change when they are created again, and it ignores the objects that controllers replace. The new addresses of a Service do not
 * count either, because no undelete can change them.
 */
export function compareValues(plan: UndeleteResult): ValueComparison {
  const { returns, replacedClaims = [] } = plan;
  const leftOut = plan.leftOut.filter(({ hasOnlyMoved }) => hasOnlyMoved !== true);
  const present = plan.present + plan.leftOut.length - leftOut.length;
  const isUnreadable = ({ reason, detail }: UndeleteResult['leftOut'][number]): boolean =>
    UNREADABLE.has(reason) || (reason === 'identity' && detail === 'encrypted');
  const readable = leftOut.filter((one) => !isUnreadable(one));
  const different = new Set(
    [
      ...returns.filter(({ action }) => action !== 'create'),
      ...readable.filter(({ reason }) => DIFFERENT.has(reason)),
      ...replacedClaims,
    ].map(({ key }) => key),
  );
  const missing = [...returns, ...readable.filter((one) => !isHarmless(one))].filter(({ key }) => !different.has(key));
  const counts = { missing: missing.length, different: different.size };
  if (missing.length > 0) return { outcome: 'missing', ...counts };
  if (different.size > 0) return { outcome: 'different', ...counts };
  // What `missingKeys` still names is unreadable, or is a claim whose disk may be lost.
  return { outcome: present === 0 || missingKeys({ ...plan, leftOut }).length > 0 ? 'unknown' : 'restored', ...counts };
}
