import type { ClusterSpec } from '@etcd-ops/bus';
import { etcdAccess } from '@etcd-ops/service-kit';
import { assessCluster } from './assess-cluster.ts';
import type { Assessment } from './assessment.ts';
import { lowestQuota, verdictResult, type VerdictResult } from './health-result.ts';
import { readMembers } from './read-members.ts';
import { describeAdvice } from './way-out.ts';

/** The assessment of a cluster, as `status -o json` shows it. */
export interface EtcdHealth extends Partial<VerdictResult> {
  alarms: { kind: string; member: string }[];
  /** Size of the largest member database. */
  databaseBytes: number;
  /** The lowest quota of the members; missing when none reports it. */
  quotaBytes?: number;
  /** A sentence for each problem that is not one of alarms or space. */
  notes?: string[];
}

/** The timeout is short, because `status` is interactive. */
const TIMEOUT_MS = 3_000;
const SHOWN_ELSEWHERE = ['no-space', 'almost-full', 'corrupt-alarm'];

/** Asks the members of clusters at once, and returns the assessments by name. A cluster whose files cannot be read has none. */
export async function askMembers(specs: readonly ClusterSpec[]): Promise<Map<string, Assessment>> {
  const options = { hash: 'never', timeoutMs: TIMEOUT_MS, electionMs: 0, isGivenOnly: true, split: 'writes' } as const;
  const found = await Promise.all(
    specs.map(async (spec) => {
      const facts = await readMembers(etcdAccess(spec), options).catch(() => undefined);
      return facts === undefined ? [] : [[spec.name, assessCluster(facts)] as const];
    }),
  );
  return new Map(found.flat());
}

export function describeMembers(cluster: Assessment): EtcdHealth {
  const { alarms, facts, advice } = cluster;
  // Members whose endpoints the daemon was not given are not asked.
  const isAllAnswered = facts.endpoints.every(({ failure }) => failure === undefined);
  const told = advice.filter(({ problem }) => problem !== 'member-unreachable' || !isAllAnswered);
  return {
    alarms: alarms.map(({ kind, member = 'one of the members' }) => ({
      kind,
      member,
    })),
    databaseBytes: Math.max(0, ...facts.endpoints.map(({ status }) => status?.dbBytes ?? 0)),
    ...lowestQuota(cluster),
    ...verdictResult({ ...cluster, advice: told }, { nowMs: Date.now() }),
    notes: told.filter(({ problem }) => !SHOWN_ELSEWHERE.includes(problem)).map((one) => describeAdvice(one).en),
  };
}
