import { eventually } from '@etcd-ops/test-kit';
import { expect } from 'vitest';
import type { Prometheus } from './prometheus.ts';
import { queriesOfAlerts, queriesOfDashboards, selectorsOf, variablesOfDashboards, type Query } from './queries.ts';

const WAIT = { timeoutMs: 60_000, intervalMs: 500 };

/** Series that do not exist in a new, healthy fleet. */
const NEVER_HAPPENED = /^etcdops_(?:defrag_duration_seconds_|host_files_|last_deletion_alarm_|problem\b)/;
/** Series that need several members, or TLS, which the etcd of these fleets has not. */
const NOT_OF_A_LONE_MEMBER = /\betcdops_cluster_(?:members_differ|certificate_expiry_days)/;

/** Panels that are empty in such a fleet although their series exist; each with the reason. */
const EMPTY_WHILE_WELL: Readonly<Record<string, string>> = {
  'etcd-ops: cluster: Blocked by defragmentation': 'no member was defragmented',
  'etcd-ops: fleet: Outcomes that are not good': 'all are good',
  'etcd-ops: fleet: Failed task attempts': 'none failed',
  'etcd-ops: fleet: Gaps and diverged histories in the last day': 'the first one is neither a gap nor a fork',
  'etcd-ops: fleet: Failed verifications': 'none failed',
};

interface Target {
  scrapeUrl: string;
  health: string;
  lastError: string;
}
interface Rule {
  name: string;
  health: string;
  lastError?: string;
  /** A recording rule has no state. */
  state?: string;
}

/**
 * Checks that all targets are scraped, all rules are accepted and none is pending, and every query of rules and dashboards has a result.
 */
export async function prometheusSees(
  prometheus: Prometheus,
  targets: readonly string[],
  /** Metrics of features that this fleet does not use. */
  without = /^$/,
): Promise<void> {
  await eventually(async () => {
    const { activeTargets } = await prometheus.ask<{ activeTargets: Target[] }>('targets', { state: 'active' });
    const seen = activeTargets.map(({ scrapeUrl, health, lastError }) => `${scrapeUrl} ${health} ${lastError}`);
    expect(seen.toSorted()).toEqual(targets.map((target) => `http://${target}/metrics up `).toSorted());
  }, WAIT);

  const panels = queriesOfDashboards();
  const selectors = [...queriesOfAlerts(), ...panels].flatMap((query) =>
    selectorsOf(query).map((expr): Query => ({ who: query.who, expr, labels: [] })),
  );
  // One result per query is enough: on a slow machine a scrape may fail, and its series are then missing for a while.
  let open = [
    ...selectors.filter(
      ({ expr }) => ![NEVER_HAPPENED, NOT_OF_A_LONE_MEMBER, without].some((absent) => absent.test(expr)),
    ),
    ...panels.filter(
      ({ who, expr }) => !(who in EMPTY_WHILE_WELL) && !NOT_OF_A_LONE_MEMBER.test(expr) && !without.test(expr),
    ),
  ];
  await eventually(async () => {
    open = await unanswered(prometheus, open);
    if (open.length > 0) throw new Error(`No result for ${open.map(({ who, expr }) => `${who}: ${expr}`).join('; ')}`);
  }, WAIT);
  // Queries that may be empty must at least be valid.
  await unanswered(prometheus, [...queriesOfAlerts(), ...panels]);
  for (const { metric, label } of variablesOfDashboards()) {
    const values = await prometheus.ask<string[]>(`label/${label}/values`, { 'match[]': metric });
    expect(values.length, `${metric}, ${label}`).toBeGreaterThan(0);
  }

  await eventually(async () => {
    const { groups } = await prometheus.ask<{ groups: { rules: Rule[] }[] }>('rules');
    const rules = groups.flatMap((group) => group.rules);
    expect(rules.map(({ health, lastError = '' }) => ({ health, lastError }))).toEqual(
      rules.map(() => ({ health: 'ok', lastError: '' })),
    );
    expect(
      rules.filter(({ state = 'inactive' }) => state !== 'inactive').map(({ name, state }) => `${name} ${state}`),
    ).toEqual([]);
  }, WAIT);
}

interface Sample {
  metric: Record<string, string>;
}

/**
 * Returns the queries without a result that has all the labels shown with it.
 * @throws Error when Prometheus rejects a query.
 */
async function unanswered(prometheus: Prometheus, queries: readonly Query[]): Promise<Query[]> {
  const answered = await Promise.all(
    queries.map(async ({ expr, labels }) => {
      const { result } = await prometheus.ask<{ result: Sample[] }>('query', { query: expr });
      return result.length > 0 && result.every(({ metric }) => labels.every((label) => metric[label] !== undefined));
    }),
  );
  return queries.filter((_, index) => !answered[index]);
}
