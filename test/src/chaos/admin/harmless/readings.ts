/** Converts the JSON of `status`, `check` and the console into reports. */
import type { CliResult } from '../../../fixture/index.ts';
import type { Reading, Report } from './judge.ts';
import type { OutcomeId } from './truth.ts';

/** The exit codes for a critical verdict, and for backups that a command cannot see (docs/operations/failures.md). */
const EXIT = { critical: 8, blind: [9, 10] };

export type Level = 'good' | 'unknown' | 'warning' | 'critical';

export interface Listed {
  cluster?: string;
  name?: string;
  verdict?: Level;
  outcomes?: Record<OutcomeId, Level>;
  problems?: { id: string; severity: 'warning' | 'critical'; message: string }[];
  clusters?: Listed[];
  findings?: { id: string; level: string; why: string }[];
}

/** A monitoring system pages for the exit code alone, so an answer whose code contradicts its JSON is unusable. */
export function readCommand({ exitCode, stdout, stderr }: Pick<CliResult, 'exitCode' | 'stdout' | 'stderr'>): Reading {
  const listed = (stdout.startsWith('{') ? JSON.parse(stdout) : {}) as Listed;
  const reports = reportsOf(listed);
  const has = (level: Report['level']): boolean => reports.some((report) => report.level === level);
  if (!has('failure') && EXIT.blind.some((code) => code === exitCode)) {
    return { reports: [...reports, { id: `exit-${exitCode}`, level: 'blind' }] };
  }
  if (listed.verdict === undefined) {
    return { reports, failure: `exit ${exitCode} without a verdict: ${stdout}${stderr}` };
  }
  const isRightCode = has('failure') ? exitCode !== 0 : exitCode === (has('critical') ? EXIT.critical : 0);
  if (isRightCode && has('critical') === (listed.verdict === 'critical')) return { reports };
  return { reports, failure: `exit ${exitCode} with the verdict ${listed.verdict}: ${JSON.stringify(reports)}` };
}

/** A failed test of `check` is reported under its own id, such as `etcd.quorum`, because all have the same problem id. */
export function reportsOf(listed: Listed): Report[] {
  const { name, cluster = name, verdict = 'good', outcomes, problems = [], clusters = [], findings = [] } = listed;
  const reports: Report[] = [
    ...problems
      .filter(({ id, severity }) => severity === 'critical' || !['check-fails', 'check-warns'].includes(id))
      .map(({ id, severity, message }) => ({ id, level: severity, cluster, message })),
    ...findings.flatMap(({ id, level, why }): Report[] =>
      level === 'fail' || (level === 'warn' && problems.some((problem) => problem.id === 'check-warns'))
        ? [{ id, level: level === 'fail' ? 'failure' : 'warning', cluster, message: why }]
        : [],
    ),
    ...clusters.flatMap(reportsOf),
  ];
  const isExplained = (level: Level): boolean =>
    reports.some((one) => one.level === level || (level === 'warning' && one.level === 'failure'));
  for (const [outcome, level] of Object.entries(outcomes ?? {}) as [OutcomeId, Level][]) {
    // A warning is judged by the problem that explains it.
    if (level !== 'good' && !(level === 'warning' && isExplained(level))) {
      reports.push({ id: outcome, level, outcome, cluster });
    }
  }
  return verdict === 'good' || isExplained(verdict)
    ? reports
    : [...reports, { id: 'verdict', level: verdict, cluster }];
}
