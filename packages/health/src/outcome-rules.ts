// What each kind of problem means for the four outcomes. A kind that is not listed here is always a warning, and affects no outcome.
import type { OutcomeId } from '@etcd-ops/texts';
import type { JudgeOptions } from './health-facts.ts';
import { CERTIFICATE_CRITICAL_MS, GAP_CRITICAL_MS } from './health-limits.ts';
import { ETCD_PROBLEMS } from './problems/etcd-problems.ts';
import type { HealthProblem, ProblemId } from './problems/problem.ts';

/** The problems which mean that etcd serves no requests. They become critical after `OUTAGE_MS`, whichever of them is seen. */
export const OUTAGE_IDS: readonly string[] = ['no-quorum', 'etcd-unreachable', 'quorum-unknown'] satisfies ProblemId[];

/** The problems that make an outcome critical as soon as they are seen. */
const FAILURES: Readonly<Record<OutcomeId, readonly ProblemId[]>> = {
  current: ['cluster-forgotten', 'nats-empty'],
  restorable: [
    'no-backup',
    'repository-gone',
    'damaged',
    'newest-not-restorable',
    'key-wrong',
    'recipients-changed',
    'proof-failed',
  ],
  etcd: ['split', 'corrupt', 'refuses-writes', 'disk-full'],
  intact: ['deletion', 'more-deletions', 'keys-lost', 'cluster-replaced', 'repository-disputed'],
};

/** The problems that make an outcome a warning. Those of `current` also explain it, and are critical while it is. */
const WARNINGS: Readonly<Record<OutcomeId, readonly string[]>> = {
  current: [
    ...OUTAGE_IDS,
    'split',
    'majority-elsewhere',
    'disk-full',
    'no-daemon',
    'daemon-changing',
    'repository-gone',
    'not-captured',
    'not-stored',
    'backup-fails',
    'full-old',
    'no-answer',
    'first-backup',
    'other-cluster',
  ],
  restorable: ['first-backup', 'not-proven', 'record-missing'],
  etcd: [...Object.keys(ETCD_PROBLEMS), 'certificate-expires', 'etcd-disk-low'],
  intact: ['gap', 'backups-lost', 'deletions-unchecked'],
};

/** The services without which no change reaches the store, or nobody can tell whether it does. */
const VITAL_SERVICES = ['watcher', 'scheduler', 'uploader', 'restorer'];

/** Returns whether a problem alone makes an outcome critical. */
export function fails(outcome: OutcomeId, problem: HealthProblem, { nowMs, limits }: JudgeOptions): boolean {
  switch (problem.id) {
    // These have exceeded a limit of their own. Without `since`, a wrong clock has only left their age unknown.
    case 'full-old':
    case 'not-stored':
      return outcome === 'current' && problem.facts.limitMs !== undefined && problem.since !== undefined;
    case 'not-proven':
      return outcome === 'restorable' && limits?.maxProofAgeMs !== undefined;
    case 'invariant-broken':
      return outcome === 'restorable' && problem.facts.invariant === 'chain';
    case 'newest-not-restorable':
      return outcome === 'restorable' || (outcome === 'intact' && problem.facts.isDiverged === true);
    case 'certificate-expires':
      return outcome === 'etcd' && Date.parse(problem.facts.endsAt) - nowMs < CERTIFICATE_CRITICAL_MS;
    case 'gap':
      return outcome === 'intact' && nowMs - Date.parse(problem.facts.endedAt ?? problem.since ?? '') < GAP_CRITICAL_MS;
    default:
      return FAILURES[outcome].includes(problem.id);
  }
}

/** Returns whether a problem makes an outcome at least a warning. */
export function affects(outcome: OutcomeId, problem: HealthProblem): boolean {
  if (problem.id === 'service-missing') return outcome === 'current' && VITAL_SERVICES.includes(problem.facts.service);
  if (problem.id === 'invariant-broken') return outcome === 'current' && problem.facts.invariant === 'history';
  return WARNINGS[outcome].includes(problem.id);
}
