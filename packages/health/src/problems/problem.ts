import { APPLY_PROBLEMS } from './apply-problems.ts';
import { DATA_PROBLEMS } from './data-problems.ts';
import { DISK_PROBLEMS } from './disk-problems.ts';
import { ETCD_PROBLEMS } from './etcd-problems.ts';
import { INVARIANT_PROBLEMS } from './invariant-problems.ts';
import { SEVERITIES, type ProblemKind, type Severity } from './problem-kind.ts';
import { RECOVERY_PROBLEMS } from './recovery-problems.ts';
import { REPOSITORY_PROBLEMS } from './repository-problems.ts';
import { SERVICE_PROBLEMS } from './service-problems.ts';
import { UPKEEP_PROBLEMS } from './upkeep-problems.ts';

/** All kinds of problems. Among problems of the same severity, a kind that is listed earlier is more urgent. */
const KINDS = {
  // A full disk is listed first, because it may be the reason why etcd is down.
  'disk-full': DISK_PROBLEMS['disk-full'],
  ...ETCD_PROBLEMS,
  ...RECOVERY_PROBLEMS,
  ...DATA_PROBLEMS,
  ...SERVICE_PROBLEMS,
  ...REPOSITORY_PROBLEMS,
  ...APPLY_PROBLEMS,
  ...INVARIANT_PROBLEMS,
  'etcd-disk-low': DISK_PROBLEMS['etcd-disk-low'],
  'changes-dropped': DISK_PROBLEMS['changes-dropped'],
  'nats-set-aside': DISK_PROBLEMS['nats-set-aside'],
  'disk-low': DISK_PROBLEMS['disk-low'],
  'state-not-moved': DISK_PROBLEMS['state-not-moved'],
  ...UPKEEP_PROBLEMS,
};

export type ProblemId = keyof typeof KINDS;
export const PROBLEM_IDS = Object.keys(KINDS) as ProblemId[];

/** A problem that needs an operator's attention. `since` is when it began or was first seen, and is absent when that is unknown. */
export type HealthProblem = {
  [Id in ProblemId]: {
    id: Id;
    since?: string | undefined;
    facts: (typeof KINDS)[Id] extends ProblemKind<infer Facts> ? Facts : never;
  };
}[ProblemId];

/** A problem with the severity that it carries. `isOverdue` is set if it is critical because the time limit of its outcome has passed. */
export type JudgedProblem = HealthProblem & { severity: Severity; isOverdue?: true };

export function kindOf(id: ProblemId): ProblemKind<HealthProblem['facts']> {
  return KINDS[id] as ProblemKind<HealthProblem['facts']>;
}

export function mostUrgentFirst(problems: readonly JudgedProblem[]): JudgedProblem[] {
  const rank = ({ id, severity }: JudgedProblem): number =>
    SEVERITIES.indexOf(severity) * PROBLEM_IDS.length + PROBLEM_IDS.indexOf(id);
  return problems.toSorted((left, right) => rank(left) - rank(right));
}

/** The name under which the HTTP API and the operator report a problem, most important first. Programs depend on the names and the order. */
export const PROBLEM_STATES = new Map<ProblemId, ProblemId>([
  ['no-quorum', 'no-quorum'],
  ['quorum-unknown', 'quorum-unknown'],
  ['split', 'corrupt'],
  ['corrupt', 'corrupt'],
  ['refuses-writes', 'refuses-writes'],
  ['keys-lost', 'keys-lost'],
  ['no-answer', 'no-answer'],
  ['etcd-unreachable', 'not-captured'],
  ['not-captured', 'not-captured'],
  ['first-backup', 'first-backup'],
  ['not-stored', 'not-stored'],
  ['repository-gone', 'backup-fails'],
  ['backup-fails', 'backup-fails'],
  ['proof-failed', 'proof-failed'],
  ['majority-elsewhere', 'member-down'],
  ['member-down', 'member-down'],
  ['almost-full', 'almost-full'],
  ['task-fails', 'task-fails'],
  ['not-proven', 'not-proven'],
]);
