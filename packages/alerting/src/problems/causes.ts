import { failureClassOf, OUTAGE_IDS, ruleOf, type HealthProblem, type JudgedProblem } from '@etcd-ops/health';
import type { LoggedAlert } from '@etcd-ops/bus';
import type { Finding } from './observation.ts';

export { OUTAGE_IDS };

/** For each alert group, the groups of more severe problems that replace it. A replaced alert is not reported as resolved. */
const WORSE_FORMS: Readonly<Record<string, readonly string[]>> = {
  'near-default-quota': ['almost-full', 'refuses-writes'],
  'almost-full': ['refuses-writes'],
  'member-behind': ['member-down'],
  'member-address': ['member-down'],
  'member-joining': ['member-returned', 'corrupt'],
  'member-removed': ['member-returned'],
  'not-captured': ['no-answer'],
  'first-backup': ['storing', 'no-backup'],
  'newest-not-restorable': ['no-backup'],
  damaged: ['no-backup'],
  gap: ['no-backup'],
  'proof-failed': ['no-backup'],
  'not-proven': ['proof-failed', 'nothing-proven', 'no-backup'],
  'copy-late': ['task-fails/copy'],
  'retention-stands': ['task-fails/gc'],
} satisfies Partial<Record<HealthProblem['id'], readonly string[]>>;

/** Returns whether an alert's problem may be absent only because it has turned into one of these more severe problems. */
export function hasWorsened(
  { cluster, id }: Pick<LoggedAlert, 'cluster' | 'id'>,
  findings: readonly Finding[],
): boolean {
  const keys = findings.filter((finding) => finding.cluster === cluster).map(alertKey);
  return (WORSE_FORMS[id] ?? []).some((group) => keys.some((key) => key.startsWith(causeKey(cluster, group))));
}

export function isOutage(problem: HealthProblem): boolean {
  return failureClassOf(problem) === 'outage';
}

/** Returns how long an alert is pending before it fires, like `for` in a rule of Prometheus. */
export function pendingMs(problem: JudgedProblem): number {
  return problem.isOverdue === true ? 0 : ruleOf(problem).delayMs;
}

export function causeKey(cluster: string | undefined, cause: string): string {
  return `${cluster ?? ''}/${cause}`;
}

/**
 * Returns the key that identifies an alert, as `<cluster>/<group>` or `<cluster>/<group>/<subject>`. The group and the subject come from
 * the rule for this kind of problem. The rule's `group` joins related kinds of problem into one alert. The rule's `per` names a field of
 * the problem, such as `destination`. The value of that field is the subject, so each value gets a separate alert.
 */
export function alertKey({ cluster, problem }: { cluster?: string | undefined; problem: HealthProblem }): string {
  const { group = problem.id, per } = ruleOf(problem);
  const facts = problem.facts as Record<string, string | undefined> & { failure?: { of?: string } };
  // With `per: 'task'`, the subject is the kind of task that failed.
  const subject = per === 'task' ? facts.failure?.of : per && facts[per];
  return causeKey(cluster, subject === undefined ? group : `${group}/${subject}`);
}

/** Returns what a problem affects. Its alert is sent again when the problem spreads, for example to a second member. */
export function extentOf(problem: HealthProblem): string[] {
  const { extent } = ruleOf(problem);
  if (extent === undefined) return [];
  // The rule's `extent` names a field of the problem, whose value is one item or a list.
  const facts = { ...problem.facts, since: problem.since } as Record<string, unknown>;
  return [facts[extent] ?? []].flat().map(String);
}

/** Returns whether the alert of a cause may stand in for that of its consequence. A warning never mutes a page. */
export function inhibits(
  cause: Pick<JudgedProblem, 'severity'>,
  consequence: Pick<JudgedProblem, 'severity'>,
): boolean {
  return cause.severity === 'critical' || consequence.severity === 'warning';
}

/** Returns the keys of the alerts that inhibit the alert for this problem. Each of them reports a possible cause of this problem. */
export function inhibitingKeys({ cluster, problem, isOfStandby }: Finding): string[] {
  // Standby daemons may reach different members, and so report the same outage as different kinds of problem. The kinds of outage therefore
  // inhibit each other.
  const isOutageOfStandby = isOfStandby === true && OUTAGE_IDS.includes(problem.id);
  const causes = isOutageOfStandby ? OUTAGE_IDS.filter((id) => id !== problem.id) : (ruleOf(problem).causes ?? []);
  // A cause with a leading slash is already the key of a fleet-wide alert.
  return causes.map((cause) => (cause.startsWith('/') ? cause : causeKey(cluster, cause)));
}
