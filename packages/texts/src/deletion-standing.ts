import type { LocalizedText } from './language.ts';
import { formatCount, formatNumberOf } from './table.ts';

/** How the keys of a deletion compare with their values before it. The numbers count keys. */
interface ValueComparison {
  outcome: 'restored' | 'missing' | 'different' | 'unknown';
  missing: number;
  different: number;
}

/** What the summaries of deletions show without any value: how many of the `lasting` keys exist again (`back`). */
interface KeyCounts {
  state: 'deleting' | 'deleted' | 'partly-back' | 'back' | 'unknown';
  back: number;
  lasting: number;
}

/** Whether a deletion is restored. Every answer but `yes` comes with an offer to undelete. */
export interface DeletionStanding {
  answer: 'yes' | 'no' | 'deleting' | 'unknown';
  reason?: LocalizedText;
}

/** Returns whether only a comparison of the values can show if the deletion is restored. */
export function needsComparison({ state }: Pick<KeyCounts, 'state'>): boolean {
  return state !== 'deleted' && state !== 'deleting';
}

/** Says whether a deletion is restored. Keys that exist again are not enough, because an application may have written default values. */
export function deletionStanding(counts: KeyCounts, comparison: ValueComparison | undefined): DeletionStanding {
  const { state, back, lasting } = counts;
  if (!needsComparison(counts)) return { answer: state === 'deleting' ? 'deleting' : 'no' };
  if (comparison?.outcome === 'restored') return { answer: 'yes' };
  if (comparison !== undefined && comparison.outcome !== 'unknown') {
    return { answer: 'no', reason: describeDifference(comparison) };
  }
  if (state === 'unknown') return { answer: 'unknown' };
  if (state === 'partly-back') {
    const [some, all] = [formatCount(back), formatCount(lasting)];
    return {
      answer: 'no',
      reason: { en: `${some} of ${all} keys exist again`, zh: `${all} 个 key 中有 ${some} 个已重新存在` },
    };
  }
  const reason =
    comparison === undefined
      ? { en: 'the keys exist again, but their values were not compared', zh: 'key 已重新存在，但尚未比较它们的值' }
      : { en: 'the keys exist again, but their values cannot be compared', zh: 'key 已重新存在，但无法比较它们的值' };
  return { answer: 'unknown', reason };
}

function describeDifference({ missing, different }: ValueComparison): LocalizedText {
  const parts = [
    missing > 0 && {
      en: `${formatNumberOf(missing, 'key')} ${missing === 1 ? 'is' : 'are'} missing`,
      zh: `仍缺少 ${formatCount(missing)} 个 key`,
    },
    different > 0 && {
      en: `${formatNumberOf(different, 'key')} ${different === 1 ? 'exists again with another value' : 'exist again with other values'}`,
      zh: `${formatCount(different)} 个 key 已重新存在，但值与删除前不同`,
    },
  ].filter((part) => part !== false);
  return { en: parts.map(({ en }) => en).join(', and '), zh: parts.map(({ zh }) => zh).join('；') };
}
