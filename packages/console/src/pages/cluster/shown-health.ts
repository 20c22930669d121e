// The pages show the server's verdict. They only add that it may be outdated, which turns `good` into `unknown`.
import type { ClusterVerdict, FleetCluster } from '@etcd-ops/http-api';
import { OUTCOME_IDS, type HealthLevel, type OutcomeId, type Outcomes } from '@etcd-ops/texts';

/** The name of each level in the style sheets and in the URL of the list of clusters. */
export const LEVEL_NAMES = { good: 'fine', unknown: 'unknown', warning: 'look', critical: 'bad' } as const;
export type Level = (typeof LEVEL_NAMES)[HealthLevel];

/** The groups of the fleet table, in the order in which they are shown. */
export const LEVELS = ['bad', 'look', 'unknown', 'fine'] as const satisfies readonly Level[];

export type ListedCluster = FleetCluster & { level: Level };

export interface ShownHealth {
  verdict: HealthLevel;
  outcomes: Outcomes;
}

export const UNKNOWN_HEALTH: ShownHealth = {
  verdict: 'unknown',
  outcomes: { current: 'unknown', restorable: 'unknown', etcd: 'unknown', intact: 'unknown' },
};

/** Returns the health to show if some outcomes may be outdated. A known problem stays visible. */
export function withOutdated({ verdict, outcomes }: ShownHealth, outdated: readonly OutcomeId[]): ShownHealth {
  const doubted = outdated.filter((id) => outcomes[id] === 'good');
  return {
    verdict: verdict === 'good' && doubted.length > 0 ? 'unknown' : verdict,
    outcomes: { ...outcomes, ...Object.fromEntries(doubted.map((id) => [id, 'unknown'])) },
  };
}

/** Adds the level by which the fleet page counts, filters and groups a cluster. */
export function toListed(cluster: FleetCluster, isOld: boolean): ListedCluster {
  return { ...cluster, level: LEVEL_NAMES[withOutdated(cluster, isOld ? OUTCOME_IDS : []).verdict] };
}

export function healthOfStatus(answer: ClusterVerdict | undefined): ShownHealth {
  const { verdict = 'unknown', outcomes = UNKNOWN_HEALTH.outcomes } = answer ?? {};
  return { verdict: verdict === 'well' ? 'good' : verdict, outcomes };
}
