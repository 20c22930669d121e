import type { HealthProblem, ProblemId } from '@etcd-ops/health';
import type { CheckFinding } from './check-finding.ts';
import { REPORTED_AS } from './judge-backups.ts';

const OUTAGES: readonly ProblemId[] = [
  'split',
  'no-quorum',
  'quorum-unknown',
  'etcd-unreachable',
  'majority-elsewhere',
];

/** Maps the id of a check to the health problems that would explain its failure. The checks of the backups are mapped in `REPORTED_AS`. */
const CAUSES: Readonly<Record<string, readonly ProblemId[]>> = {
  'etcd.endpoint': [...OUTAGES, 'member-down', 'member-returned', 'member-joining'],
  'etcd.quorum': OUTAGES,
  'etcd.lag': [...OUTAGES, 'member-down', 'member-behind'],
  'etcd.members': [...OUTAGES, 'member-down', 'member-removed', 'member-returned', 'member-joining', 'member-address'],
  'etcd.data': ['corrupt'],
  'etcd.space': ['refuses-writes', 'almost-full'],
  'etcd.alarms': ['refuses-writes', 'corrupt'],
  'store.list': ['store-unreadable'],
  'backup.full': [
    'first-backup',
    'etcd-unreachable',
    'not-captured',
    'repository-gone',
    'backup-fails',
    'not-stored',
    'store-unreadable',
  ],
  'backup.deletion': ['deletion'],
};

/**
 * Converts the warnings and failures of `etcd-ops check` (findings) into generic health problems, so that a new check does not need its own
 * problem id. A finding is skipped if an entry of `problems` already explains it. For example, the problem `no-quorum` explains why the
 * check `etcd.quorum` failed.
 */
export function probeProblems(findings: readonly CheckFinding[], problems: readonly HealthProblem[]): HealthProblem[] {
  const hasUnusableEndpoint = findings.some(({ id, level }) => id === 'etcd.endpoint' && level === 'fail');
  return findings.flatMap((finding): HealthProblem[] => {
    const { id: check, level, what, why, remedy } = finding;
    const isExplained = problems.some(({ id }) => REPORTED_AS[id]?.[0] === check || CAUSES[check]?.includes(id));
    // The quorum check fails too if an endpoint is unusable, and the endpoint's finding already gives the cause.
    const isRepeated = check === 'etcd.quorum' && hasUnusableEndpoint;
    // Only warnings and failures have a remedy.
    // A late backup only repeats the outcome, which always has its own problem.
    if (remedy === undefined || isExplained || check === 'backup.end' || isRepeated || isOnlyHint(finding)) return [];
    const message = {
      en: `The check of "${what.en}" found: ${why.en.replace(/\.$/, '')}.`,
      zh: `“${what.zh}”检查发现：${why.zh.replace(/。$/, '')}。`,
    };
    return [{ id: level === 'fail' ? 'check-fails' : 'check-warns', facts: { check, message, remedy } }];
  });
}

/**
 * Returns whether a finding only warns that no test restore has passed yet. Such a finding is not a health problem, because the first test
 * restore may not be due for another day.
 */
export function isOnlyHint({ id, level }: CheckFinding): boolean {
  return id === 'backup.proof' && level === 'warn';
}
