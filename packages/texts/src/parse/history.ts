import { ValueError } from '../usage-error.ts';
import { parseBytes, parseCount, parseDuration } from './values.ts';

/** How much history a restored database keeps. */
export type WantedHistory =
  | { kind: 'cluster' | 'all' | 'none' }
  | { kind: 'duration'; ms: number }
  | { kind: 'revisions'; count: number };

/** Parses `cluster`, `all`, `none`, a duration such as `2h`, or a number of revisions. */
export function parseHistory(text: string): WantedHistory {
  const word = text.trim().toLowerCase();
  if (word === 'cluster' || word === 'all' || word === 'none') return { kind: word };
  try {
    // Matches a number of revisions, such as `5000`, `5,000` or `5 000 revs`.
    const count = /^([\d,_]+(?: +[\d,_]+)*)\s*(?:revs?|revisions?)?$/.exec(word)?.[1];
    const wanted: WantedHistory =
      count === undefined
        ? { kind: 'duration', ms: parseDuration(text.trim()) }
        : { kind: 'revisions', count: parseCount(count) };
    const amount = 'ms' in wanted ? wanted.ms : wanted.count;
    return amount === 0 ? { kind: 'none' } : wanted;
  } catch (error) {
    if (!(error instanceof ValueError)) throw error;
    throw new ValueError({
      en: 'Expected cluster, all, none, a duration such as 2h, or a number of revisions.',
      zh: '只能是 cluster、all、none、时长（如 2h）或 revision 个数。',
    });
  }
}

/**
 * Converts etcd's auto-compaction mode and retention into the syntax of `parseHistory`. In periodic mode, a bare number means hours, and 0
 * turns compaction off (see parseCompactionRetention in etcd's server/embed/etcd.go).
 */
export function historyOfAutoCompaction(mode: 'periodic' | 'revision', retention: string): string {
  const isNumber = /^\d+$/.test(retention);
  if (isNumber && Number(retention) === 0) return 'all';
  if (mode === 'revision') return String(parseCount(retention));
  if (isNumber) return `${retention}h`;
  return parseDuration(retention) === 0 ? 'all' : retention;
}

/** Parses a quota. As in etcd, a negative number disables the quota, and 0 means the default quota. */
export function parseQuota(text: string): number {
  return /^-\d+$/.test(text) ? -1 : parseBytes(text);
}
