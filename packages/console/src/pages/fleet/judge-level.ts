import type { FleetCluster } from '@etcd-ops/http-api';
import type { Level } from '../cluster/judge-safety.ts';

/** The groups of the fleet table, in the order in which they are shown: critical, warning, unknown and healthy. */
export const LEVELS = ['bad', 'look', 'unknown', 'fine'] as const satisfies readonly Level[];

/** A cluster with its health level (critical, warning, unknown or healthy). The fleet page counts, filters and groups clusters by level. */
export type JudgedCluster = FleetCluster & { level: Level };

/**
 * Returns the health level of a cluster. The API reports the urgency `fine` for every cluster without a known problem, even if the cluster
 * could not be checked. As in `etcd-ops status`, a cluster is healthy only if both its backups and its etcd have passed their checks.
 * @param isOld Whether the list of clusters is stale. With a stale list, known problems are still shown, but no cluster is shown as
 * healthy.
 */
export function judgeLevel(
  { urgency, isUnconfirmed, invariants }: Pick<FleetCluster, 'urgency' | 'isUnconfirmed' | 'invariants'>,
  isOld: boolean,
): Level {
  if (urgency !== 'fine') return urgency;
  return isOld || isUnconfirmed === true || invariants?.['etcd'] !== 'yes' ? 'unknown' : 'fine';
}
