import type { ClusterSpec } from '@etcd-ops/bus';
import { assessCluster } from './assess-cluster.ts';
import type { Assessment } from './assessment.ts';
import { lowestQuota, verdictResult, type VerdictResult } from '../health-result.ts';
import { readAccessWithRecord } from './reach-cluster.ts';
import { MemberReader } from './read-members.ts';
import { describeAdvice } from './way-out.ts';

/** The assessment of a cluster, as `status -o json` shows it. */
export interface EtcdHealth extends Partial<VerdictResult> {
  alarms: { kind: string; member: string }[];
  /** Size of the largest member database. */
  databaseBytes: number;
  /** The lowest quota of the members; missing when none reports it. */
  quotaBytes?: number;
  /** One sentence for each problem, except alarms and space problems. */
  notes?: string[];
}

/** The request timeout. It is short, because `status` is interactive. */
const TIMEOUT_MS = 3_000;
const SHOWN_ELSEWHERE = ['no-space', 'almost-full', 'corrupt-alarm'];

/**
 * Assesses all clusters in parallel, and returns the results by name. Unreachable clusters are left out unless `withSilent` is set. A
 * caller sets that option if no watcher service is running to report the outage.
 */
export async function askMembers(
  specs: readonly ClusterSpec[],
  { withSilent = false } = {},
): Promise<Map<string, Assessment>> {
  const found = await Promise.all(
    specs.map(async (spec) => {
      using reader = new MemberReader(await readAccessWithRecord(spec), { timeoutMs: TIMEOUT_MS, electionMs: 0 });
      const facts = await reader.observe({ hash: 'never', split: 'writes' }).catch(() => undefined);
      const isSeen =
        facts !== undefined && (withSilent || facts.failure === undefined || facts.elsewhere !== undefined);
      return isSeen ? [[spec.name, assessCluster(facts)] as const] : [];
    }),
  );
  return new Map(found.flat());
}

/** Converts an assessment to the summary of etcd's health that `status` shows. */
export function describeMembers(cluster: Assessment): EtcdHealth {
  const { alarms, facts, advice } = cluster;
  // Only the configured endpoints must respond, because the daemon uses no others. Other members may be unreachable from this host by
  // design.
  const isAllAnswered = facts.endpoints.every(({ failure }) => failure === undefined);
  const relevant = advice.filter(
    ({ problem }) => !['member-unreachable', 'access'].includes(problem) || !isAllAnswered,
  );
  return {
    alarms: alarms.map(({ kind, member = 'one of the members' }) => ({
      kind,
      member,
    })),
    databaseBytes: Math.max(0, ...[...facts.endpoints, ...facts.members].map(({ status }) => status?.dbBytes ?? 0)),
    ...lowestQuota(cluster),
    ...verdictResult({ ...cluster, advice: relevant }, { nowMs: Date.now() }),
    notes: relevant.filter(({ problem }) => !SHOWN_ELSEWHERE.includes(problem)).map((one) => describeAdvice(one).en),
  };
}
