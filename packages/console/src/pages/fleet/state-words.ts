import type { ClusterState, FleetCluster } from '@etcd-ops/http-api';
import { deletionInWords } from '@etcd-ops/texts';
import { grouped } from '../base/grouped.ts';
import type { Language } from '../base/preferences.ts';
import { shortTime } from '../base/times.ts';
import { TASK_NAMES } from '../cluster/task-names.ts';
import { readableKey } from '../keys/readable.ts';
import type { FleetTexts } from './fleet-texts.ts';

type Told = Pick<FleetCluster, 'state' | 'since' | 'counts' | 'failure'>;

/** Returns the sentence that explains the state of a cluster; undefined when there is nothing to explain. */
export function reasonOf(cluster: Told, texts: FleetTexts, language: Language): string | undefined {
  const { state, since, counts: [some, all] = [0, 0], failure } = cluster;
  const time = since === undefined ? '' : shortTime(Date.parse(since), language);
  const cause = failure && causeOf(failure, texts, language);
  const reasons: Record<ClusterState, () => string | undefined> = {
    'no-quorum': () => texts.membersAnswer(some, all),
    corrupt: () => texts.membersDiffer,
    'refuses-writes': () => texts.quotaReached,
    'keys-lost': () => texts.keysLeft(grouped(some), grouped(all)),
    'not-captured': () => cause ?? texts.noWatcher,
    'not-stored': () => cause ?? texts.waitsForStore,
    'backup-fails': () => cause,
    'quorum-unknown': () => texts.membersAnswer(some, all),
    'no-answer': () => texts.shownOf(time),
    'proof-failed': () => texts.proofDiffers,
    'member-down': () => texts.membersAnswer(some, all),
    'almost-full': () => texts.shareOfQuota(Math.floor((some / Math.max(1, all)) * 100)),
    'task-fails': () => cause,
    'not-proven': () => texts.noProofSince(time),
    'first-backup': () => texts.noFullYet,
    fine: () => undefined,
  };
  return reasons[state]();
}

/** These states come before a deletion: keys cannot be undeleted, or most of them are gone. */
const BEFORE_DELETION: ReadonlySet<ClusterState> = new Set([
  'no-quorum',
  'corrupt',
  'refuses-writes',
  'keys-lost',
  'not-captured',
]);

/** Returns the word for a cluster in the list. */
export function wordOf({ state, deletion }: Pick<FleetCluster, 'state' | 'deletion'>, texts: FleetTexts): string {
  return deletion === undefined || BEFORE_DELETION.has(state) ? texts.states[state] : texts.deleted;
}

/** Returns what the list says below the name of a cluster: its deletion, its state, or both. */
export function reasonsOf(
  cluster: Told & Pick<FleetCluster, 'deletion'>,
  texts: FleetTexts,
  language: Language,
): string[] {
  const { state, deletion } = cluster;
  const reason = reasonOf(cluster, texts, language);
  const ofState = reason === undefined ? [] : [reason];
  if (deletion === undefined) return ofState;
  const what = deletionInWords({ ...deletion, name: readableKey(deletion.name) })[language];
  const deleted = texts.deletedAt(what, shortTime(Date.parse(deletion.at), language), deletion.others);
  return BEFORE_DELETION.has(state) ? [...ofState, deleted] : [deleted, ...ofState];
}

/** Returns when a restore was proven. A proof that failed, or had nothing to compare with, has proven nothing. */
export function provenWords(proof: FleetCluster['proof'], texts: FleetTexts, language: Language): string {
  if (proof === undefined) return texts.never;
  if (proof.verdict === 'failed') return texts.proofFailed;
  return proof.verdict === 'ok' || proof.revision !== undefined
    ? shortTime(Date.parse(proof.at), language)
    : texts.proofOpen;
}

/** One short sentence. The page of the cluster has the whole message. */
function causeOf({ code, of, at }: NonNullable<Told['failure']>, texts: FleetTexts, language: Language): string {
  const what = of === 'capture' ? texts.capture : (TASK_NAMES[language][of.split('.')[0]!] ?? of);
  return (
    texts.causes[code] ??
    (code.startsWith('STORE_') ? texts.storeFails : texts.failedAt(what, shortTime(Date.parse(at), language)))
  );
}

/** Whether the cluster serves no clients, and its backups could replace it. */
export function isDown({
  state,
  failure,
  restorableTo,
}: Pick<FleetCluster, 'state' | 'failure' | 'restorableTo'>): boolean {
  const isSilent =
    state === 'not-captured' && ['ETCD_UNREACHABLE', 'ETCD_TIMEOUT', 'ETCD_NO_LEADER'].includes(failure?.code ?? '');
  return restorableTo !== undefined && (state === 'no-quorum' || isSilent);
}

/**
 * Every word must be part of the name, of a label's value, of `name=value`, or of the state.
 * @param state Its name as the reader sees it.
 */
export function matchesWords(
  { name, labels }: Pick<FleetCluster, 'name' | 'labels'>,
  typed: string,
  state = '',
): boolean {
  const texts = [name, state, ...Object.entries(labels).map(([label, value]) => `${label}=${value}`)].map((text) =>
    text.toLowerCase(),
  );
  const words = typed
    .toLowerCase()
    .split(/[\s,]+/)
    .filter((word) => word !== '');
  return words.every((word) => texts.some((text) => text.includes(word)));
}
