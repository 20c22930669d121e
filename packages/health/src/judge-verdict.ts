import type { Invariants } from '@etcd-ops/texts';
import type { HealthFacts } from './health-facts.ts';
import { isWell, observedEtcd } from './invariants.ts';

/**
 * The verdict on a cluster without problems. `backups-well`: the state of etcd is unknown. `lacks-newest`: changes are known to be missing
 * from the backups. `ahead` is the number of revisions that etcd has beyond the backups.
 */
export type Verdict =
  | { id: 'well' | 'backups-well' | 'quota-unknown' | 'unchecked' | 'lacks-newest' }
  | { id: 'behind'; ahead: number };

/**
 * Returns the verdict on a cluster without problems, for `status` and the console. It is `well` only if the invariants are known to have
 * passed.
 * @param lacksNewest Whether the writer records show changes that should have been uploaded by now.
 */
export function judgeVerdict(
  facts: HealthFacts,
  invariants: Invariants,
  { nowMs, lacksNewest }: { nowMs: number; lacksNewest: boolean },
): Verdict {
  // With a report, the services judge the delay themselves.
  const ahead = facts.report === undefined ? (facts.compared?.ahead ?? 0) : 0;
  if (lacksNewest) return ahead > 0 ? { id: 'behind', ahead } : { id: 'lacks-newest' };
  if (isWell(invariants)) return { id: 'well' };
  if (invariants.chain !== 'yes') return { id: 'unchecked' };
  if (observedEtcd(facts, nowMs) === undefined) return { id: 'backups-well' };
  // The backups are fine and etcd was observed, so only the check `etcd` is open.
  if (invariants.history === 'yes') return { id: 'quota-unknown' };
  return ahead > 0 ? { id: 'behind', ahead } : { id: 'unchecked' };
}
