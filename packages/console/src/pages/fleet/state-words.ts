import type { ClusterState, FleetCluster } from '@etcd-ops/http-api';
import type { Language } from '../base/preferences.ts';
import { shortTime } from '../base/times.ts';
import type { Level } from '../cluster/shown-health.ts';
import type { FleetTexts } from './fleet-texts.ts';

/**
 * The cluster states that take precedence over a deletion alarm in the fleet table. In these states, either keys cannot be undeleted, or
 * most keys are gone anyway.
 */
const OUTRANKS_DELETION: ReadonlySet<ClusterState> = new Set([
  'no-quorum',
  'corrupt',
  'refuses-writes',
  'keys-lost',
  'not-captured',
]);

/** Returns the state label of a cluster in the fleet table. */
export function wordOf(
  {
    state,
    deletion,
    level = 'fine',
    isUnconfirmed,
  }: Pick<FleetCluster, 'state' | 'deletion' | 'isUnconfirmed'> & { level?: Level },
  texts: FleetTexts,
): string {
  if (isUnconfirmed === true) return texts.unconfirmed;
  if (state === 'fine' && level === 'unknown') return texts.notKnown;
  // Use a general label for a problem of the repository, because no cluster state describes it.
  if (state === 'fine' && deletion === undefined && level !== 'fine') return texts.backupProblem;
  return deletion === undefined || OUTRANKS_DELETION.has(state) ? texts.states[state] : texts.deleted;
}

/** Returns the time of the last successful test restore, or the reason why there is none: never run, failed or inconclusive. */
export function provenWords(proof: FleetCluster['proof'], texts: FleetTexts, language: Language): string {
  if (proof === undefined) return texts.never;
  if (proof.verdict === 'failed') return texts.proofFailed;
  // A result with a `revision` has verified the backups up to that revision, and so counts as passed.
  return proof.verdict === 'ok' || proof.revision !== undefined
    ? shortTime(Date.parse(proof.at), language)
    : texts.proofOpen;
}

/** Returns whether the cluster cannot serve clients, and could be restored from its backups. */
export function isDown({
  state,
  failure,
  restorableTo,
}: Pick<FleetCluster, 'state' | 'failure' | 'restorableTo'>): boolean {
  const isEtcdUnreachable =
    state === 'not-captured' && ['ETCD_UNREACHABLE', 'ETCD_TIMEOUT', 'ETCD_NO_LEADER'].includes(failure?.code ?? '');
  return restorableTo !== undefined && (state === 'no-quorum' || isEtcdUnreachable);
}

/**
 * Returns whether a cluster matches the filter text. Every word must occur in its name, in a `label=value`, or in its state.
 * @param state The translated state label.
 */
export function matchesWords(
  { name, labels }: Pick<FleetCluster, 'name' | 'labels'>,
  typed: string,
  state = '',
): boolean {
  const searchable = [name, state, ...Object.entries(labels).map(([label, value]) => `${label}=${value}`)].map((text) =>
    text.toLowerCase(),
  );
  const words = typed
    .toLowerCase()
    .split(/[\s,]+/)
    .filter((word) => word !== '');
  return words.every((word) => searchable.some((text) => text.includes(word)));
}
