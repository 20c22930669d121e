import type { HealthProblem, JudgedProblem } from '@etcd-ops/health';
import type { LoggedAlert } from '@etcd-ops/bus';
import { extentOf } from './causes.ts';

/** How severe a problem is, and what it affects. Two scopes can be compared only if they belong to the same alert. */
export interface Scope {
  severity: JudgedProblem['severity'];
  impact: number;
  /** What is affected, such as the names of the members that are down. */
  extent: string[];
}

/**
 * Ranks the problems that share the alert for failing backups. A higher number is worse. A failed full snapshot has the rank 0, because
 * deltas are still uploaded. At rank 2, changes no longer reach the store (`not-stored`), or are not even read from etcd (`not-captured`).
 */
const IMPACTS: Record<string, number> = {
  'store-unreadable': 1,
  'not-stored': 2,
  'not-captured': 2,
  'repository-gone': 3,
  // `disk-full` belongs to a different alert, which it shares with `disk-low`.
  'disk-full': 1,
} satisfies Partial<Record<HealthProblem['id'], number>>;

export function problemScope(problem: JudgedProblem): Scope {
  const storesNothing = problem.id === 'backup-fails' && problem.facts.failure.of === 'delta';
  const impact = IMPACTS[storesNothing ? 'not-stored' : problem.id] ?? 0;
  return { severity: problem.severity, impact, extent: extentOf(problem) };
}

/** Returns the scope with which an alert was logged. */
export function alertScope({ severity, impact = 0, extent }: LoggedAlert): Scope {
  return { severity, impact, extent };
}

/** Orders two scopes by their severity, and then by their impact. */
export function compareScopes(left: Scope, right: Scope): number {
  return Number(left.severity === 'critical') - Number(right.severity === 'critical') || left.impact - right.impact;
}

/** Returns whether a problem has become worse or has spread, in which case its alert is sent again. */
export function exceeds(scope: Scope, other: Scope): boolean {
  return compareScopes(scope, other) > 0 || scope.extent.some((part) => !other.extent.includes(part));
}
