import {
  assessCluster,
  describeAdvice,
  lowestQuota,
  readMembers,
  verdictResult,
  type Assessment,
  type VerdictResult,
} from '@etcd-ops/actions/health';
import type { ClusterSpec } from '@etcd-ops/bus';
import { etcdAccess } from '@etcd-ops/service-kit';
import type { Language } from '@etcd-ops/texts';

/** The assessment of a cluster, as far as `status` shows it. */
export interface EtcdHealth extends Partial<VerdictResult> {
  alarms: { kind: string; member: string }[];
  /** Size of the largest member database. */
  databaseBytes: number;
  /** The lowest quota of the members; missing when none reports it. */
  quotaBytes?: number;
  /** A sentence for each problem that is not one of alarms or space. */
  notes?: string[];
}

/** Short, because `status` is interactive: an etcd that does not respond in time is reported in the rows about capture. */
const TIMEOUT_MS = 3_000;
const SHOWN_ELSEWHERE = ['no-space', 'almost-full', 'corrupt-alarm'];

/** Queries the cluster itself; returns undefined when it does not respond in time. */
export async function readEtcdHealth(spec: ClusterSpec, language: Language = 'en'): Promise<EtcdHealth | undefined> {
  const look = { hash: 'never', timeoutMs: TIMEOUT_MS, electionMs: 0, isGivenOnly: true, split: 'writes' } as const;
  const facts = await readMembers(etcdAccess(spec), look).catch(() => undefined);
  return facts && describeHealth(assessCluster(facts), language);
}

function describeHealth(cluster: Assessment, language: Language): EtcdHealth {
  const { alarms, facts, advice } = cluster;
  // Members whose endpoints the daemon was not given are not asked.
  const isAllAnswered = facts.endpoints.every(({ failure }) => failure === undefined);
  const told = advice.filter(({ problem }) => problem !== 'member-unreachable' || !isAllAnswered);
  return {
    alarms: alarms.map(({ kind, member = { en: 'one of the members', zh: '某个成员' }[language] }) => ({
      kind,
      member,
    })),
    databaseBytes: Math.max(0, ...facts.endpoints.map(({ status }) => status?.dbBytes ?? 0)),
    ...lowestQuota(cluster),
    ...verdictResult({ ...cluster, advice: told }, { nowMs: Date.now(), language }),
    notes: told.filter(({ problem }) => !SHOWN_ELSEWHERE.includes(problem)).map((one) => describeAdvice(one)[language]),
  };
}
