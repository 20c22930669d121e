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
    const count = /^([\d,_]+(?: +[\d,_]+)*)\s*(?:revs?|revisions?)?$/.exec(word)?.[1];
    const wanted: WantedHistory =
      count === undefined
        ? { kind: 'duration', ms: parseDuration(text.trim()) }
        : { kind: 'revisions', count: parseCount(count) };
    return ('ms' in wanted ? wanted.ms : wanted.count) === 0 ? { kind: 'none' } : wanted;
  } catch (error) {
    if (!(error instanceof ValueError)) throw error;
    throw new ValueError({
      en: 'It is cluster, all, none, a duration such as 2h, or a number of revisions.',
      zh: '只能是 cluster、all、none、时长（如 2h）或 revision 个数。',
    });
  }
}

/**
 * Returns the history that etcd's own flags of these names would keep, in the syntax of `parseHistory`. In mode periodic a bare number
 * means hours, and 0 turns compaction off (etcd: server/embed/etcd.go, parseCompactionRetention).
 */
export function historyOfAutoCompaction(mode: 'periodic' | 'revision', retention: string): string {
  const isNumber = /^\d+$/.test(retention);
  if (isNumber && Number(retention) === 0) return 'all';
  if (mode === 'revision') return String(parseCount(retention));
  if (isNumber) return `${retention}h`;
  return parseDuration(retention) === 0 ? 'all' : retention;
}

/** Parses a size, or a negative number, with which etcd turns its quota off. 0 is etcd's default quota. */
export function parseQuota(text: string): number {
  return /^-\d+$/.test(text) ? -1 : parseBytes(text);
}
