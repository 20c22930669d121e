import type { ClusterState, FleetCluster } from '@etcd-ops/http-api';
import { grouped } from '../base/grouped.ts';
import type { Language } from '../base/preferences.ts';
import { shortTime } from '../base/times.ts';
import type { FleetTexts } from './fleet-texts.ts';

type Told = Pick<FleetCluster, 'state' | 'since' | 'counts' | 'failure'>;

/** Returns the sentence that explains the state of a cluster; undefined when there is nothing to explain. */
export function reasonOf(cluster: Told, texts: FleetTexts, language: Language): string | undefined {
  const { state, since, counts: [some, all] = [0, 0], failure } = cluster;
  const time = since === undefined ? '' : shortTime(Date.parse(since), language);
  const reasons: Record<ClusterState, () => string | undefined> = {
    'no-quorum': () => texts.membersAnswer(some, all),
    corrupt: () => texts.membersDiffer,
    'refuses-writes': () => texts.quotaReached,
    'keys-lost': () => texts.keysLeft(grouped(some), grouped(all)),
    'not-captured': () => failure?.title ?? texts.noWatcher,
    'not-stored': () => failure?.title ?? texts.waitsForStore,
    'backup-fails': () => failure?.title,
    'quorum-unknown': () => texts.membersAnswer(some, all),
    'no-answer': () => texts.shownOf(time),
    'proof-failed': () => texts.proofDiffers,
    'member-down': () => texts.membersAnswer(some, all),
    'almost-full': () => texts.shareOfQuota(Math.floor((some / Math.max(1, all)) * 100)),
    'task-fails': () => failure?.title,
    'not-proven': () => texts.noProofSince(time),
    'first-backup': () => texts.noFullYet,
    fine: () => undefined,
  };
  return reasons[state]();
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
