import type { LocalizedText } from './language.ts';
import { formatCount, formatNumberOf } from './table.ts';

const NOUNS_ZH = {
  full: '全量备份',
  delta: '增量备份',
  object: '对象',
  file: '文件',
  row: '行',
  key: ' key',
  cluster: '集群',
} as const;

/** Returns a count with its noun, such as `2 deltas`. */
export function numberOf(count: number, noun: keyof typeof NOUNS_ZH): LocalizedText {
  const measure = noun === 'row' ? '' : '个';
  return {
    en: formatNumberOf(count, noun === 'full' ? 'full snapshot' : noun),
    zh: `${formatCount(count)} ${measure}${NOUNS_ZH[noun]}`,
  };
}

/** Returns a text such as `1 full snapshot and 2 deltas`. */
export function fullsAndDeltas(fulls: number, deltas: number): LocalizedText {
  const [first, second] = [numberOf(fulls, 'full'), numberOf(deltas, 'delta')];
  return { en: `${first.en} and ${second.en}`, zh: `${first.zh}和 ${second.zh}` };
}

/** Returns a text that names a revision and its timeline, such as `1,200 of timeline 2`. */
export function revisionOfTimeline(revision: number, timeline: number): LocalizedText {
  const count = formatCount(revision);
  return { en: `${count} of timeline ${timeline}`, zh: `${count}（时间线 ${timeline}）` };
}

/** Returns a text such as `5 to 1,200`, or only `5`. */
export function revisionRange(first: number, last: number): LocalizedText {
  if (first === last) return { en: formatCount(first), zh: formatCount(first) };
  return { en: `${formatCount(first)} to ${formatCount(last)}`, zh: `${formatCount(first)} 至 ${formatCount(last)}` };
}

/** Formats a range in Chinese without thousands separators, so that its numbers can be pasted into a command. */
export function plainRangeZh(first: unknown, last: unknown): string {
  return first === last ? String(first) : `${String(first)} 至 ${String(last)}`;
}
