import { parseTime, type TimeContext, type TypedTime } from './parse-time.ts';
import { TimeError } from './time-error.ts';
import { DAY_MS } from './zones.ts';

/** A point in the history of a cluster, as one word or phrase. */
export type MomentWord =
  | { kind: 'live' }
  | { kind: 'latest' }
  | ({ kind: 'time' } & TypedTime)
  | {
      kind: 'revision';
      revision: number;
      timeline?: number;
      /** Set when the number is also a plausible Unix time; `withNewestRevision` decides. */
      unixTime?: TypedTime;
    };

const REVISION = /^(\d+|\d{1,3}(?:,\d{3})+)(?:@t?(\d{1,8}))?$/;
/** No backup of etcd 3 is older. */
const UNIX_MS_MIN = Date.UTC(2016, 0, 1);

/**
 * Parses `live`, `latest`, a revision, a revision with its timeline (`184467@2`), or a time.
 * @throws TimeError
 */
export function parseMomentWord(typed: string, context: TimeContext): MomentWord {
  const word = typed.normalize('NFKC').trim();
  const lower = word.toLowerCase();
  if (lower === 'live' || lower === 'latest') return { kind: lower };
  const [, digits, timeline] = REVISION.exec(word) ?? [];
  const revision = Number(digits?.replaceAll(',', ''));
  if (!Number.isSafeInteger(revision)) return { kind: 'time', ...parseTime(word, context) };
  if (timeline !== undefined) return { kind: 'revision', revision, timeline: Number(timeline) };
  const unixTime = plausibleTime(word, context);
  return unixTime === undefined ? { kind: 'revision', revision } : { kind: 'revision', revision, unixTime };
}

/** Resolves an ambiguous number: it is a revision if the cluster has reached it, and a Unix time otherwise. */
export function withNewestRevision(word: MomentWord, newestRevision: number): MomentWord {
  if (word.kind !== 'revision' || word.unixTime === undefined) return word;
  const { revision, unixTime } = word;
  return revision > newestRevision ? { kind: 'time', ...unixTime } : { kind: 'revision', revision };
}

function plausibleTime(digits: string, context: TimeContext): TypedTime | undefined {
  if (!/^\d{10,}$/.test(digits)) return undefined;
  try {
    const time = parseTime(digits, context);
    return time.timeMs >= UNIX_MS_MIN && time.timeMs <= context.nowMs + DAY_MS ? time : undefined;
  } catch (error) {
    if (error instanceof TimeError) return undefined;
    throw error;
  }
}
