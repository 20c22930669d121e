import { ValueError } from '../../usage-error.ts';
import { parseTime, type TimeContext, type TypedTime } from './parse-time.ts';
import { TimeError } from './time-error.ts';
import { DAY_MS } from './zones.ts';

/** A point in time as the user gives it, in one word or phrase. */
export type MomentWord =
  | { kind: 'live' }
  | { kind: 'latest' }
  /** The name or id of a pin, or the name of a state in diverged histories. Whether it exists is checked later, in the repository. */
  | { kind: 'snapshot'; key: string }
  | ({ kind: 'time' } & TypedTime)
  | {
      kind: 'revision';
      revision: number;
      timeline?: number;
      /** Set if the number is also a plausible Unix time. `withNewestRevision` decides which meaning applies. */
      unixTime?: TypedTime;
    };

/** Matches `184467` or `184,467`, optionally with a timeline, as in `184467@2` or `184467@t2`. */
const REVISION = /^(\d+|\d{1,3}(?:,\d{3})+)(?:@t?(\d{1,8}))?$/;
const PIN_NAME = /^\p{L}[\p{L}\p{M}\p{N}._-]*$/u;
const PIN_NAME_LENGTH_MAX = 63;
/** Matches the id of a pin: eight hex digits, optionally after a timestamp in milliseconds. */
const PIN_ID = /^(?:\d{13}-)?[0-9a-f]{8}$/i;
/** Matches the name of a state in diverged histories, such as `rev55@52-61-1799428151253`. */
const STATE_NAME = /^rev\d+@[\d-]+$/;
/** The earliest plausible Unix time. No backup of etcd 3 is older. */
const UNIX_MS_MIN = Date.UTC(2016, 0, 1);

/**
 * Parses `live`, `latest`, a revision, a revision in a timeline (`184467@2` is in timeline 2), or a time. Any other text is taken as the
 * name of a pin.
 */
export function parseMomentWord(typed: string, context: TimeContext): MomentWord {
  const word = typed.normalize('NFKC').trim();
  const lower = word.toLowerCase();
  if (lower === 'live' || lower === 'latest') return { kind: lower };
  if (STATE_NAME.test(word)) return { kind: 'snapshot', key: word };
  const [, digits, timeline] = REVISION.exec(word) ?? [];
  const revision = Number(digits?.replaceAll(',', ''));
  // Without a match, `revision` is NaN.
  if (!Number.isSafeInteger(revision)) return timeOrPin(word, context);
  if (timeline !== undefined) return { kind: 'revision', revision, timeline: Number(timeline) };
  const unixTime = plausibleTime(word, context);
  return unixTime === undefined ? { kind: 'revision', revision } : { kind: 'revision', revision, unixTime };
}

function timeOrPin(word: string, context: TimeContext): MomentWord {
  try {
    return { kind: 'time', ...parseTime(word, context) };
  } catch (error) {
    // A text that looks like a mistyped time is reported as such, instead of being taken as a pin's name.
    const isPin = error instanceof TimeError && (PIN_ID.test(word) || (!error.isTimeLike && isName(word)));
    if (isPin) return { kind: 'snapshot', key: word };
    throw error;
  }
}

function isName(word: string): boolean {
  return word.length <= PIN_NAME_LENGTH_MAX && PIN_NAME.test(word);
}

/**
 * Parses the name of a new pin. It rejects a name that would also parse as a point in time, such as a date or a revision. Creating a pin
 * therefore never changes the meaning of an existing command line.
 */
export function parsePinName(typed: string): string {
  const name = typed.normalize('NFKC').trim();
  if (!isName(name)) {
    throw new ValueError({
      en: `A name begins with a letter, and has up to ${PIN_NAME_LENGTH_MAX} letters, digits, dots, dashes and underscores. An example is before-3.6.`,
      zh: `名称以字母或汉字开头，最多 ${PIN_NAME_LENGTH_MAX} 个字母、汉字、数字、点、横线或下划线，如 before-3.6。`,
    });
  }
  try {
    if (!PIN_ID.test(name) && parseMomentWord(name, { nowMs: Date.now() }).kind === 'snapshot') return name;
  } catch (error) {
    if (!(error instanceof TimeError)) throw error;
  }
  throw new ValueError({
    en: 'This name cannot be used, because it would be read as a time, an id, or one of the keywords latest and live. Choose another name, such as before-upgrade.',
    zh: '它会被理解为时间、id、latest 或 live。请换一个名称，如 before-upgrade。',
  });
}

/** Resolves an ambiguous number: it is a revision if the cluster has reached it, and a Unix time otherwise. */
export function withNewestRevision(word: MomentWord, newestRevision: number): MomentWord {
  if (word.kind !== 'revision' || word.unixTime === undefined) return word;
  const { revision, unixTime } = word;
  return revision > newestRevision ? { kind: 'time', ...unixTime } : { kind: 'revision', revision };
}

/** Reads a number as a Unix time, if it has at least 10 digits and lies between 2016 and a day from now. */
function plausibleTime(digits: string, context: TimeContext): TypedTime | undefined {
  if (!/^\d{10,}$/.test(digits)) return undefined;
  try {
    const time = parseTime(digits, context);
    return time.timeMs >= UNIX_MS_MIN && time.timeMs - context.nowMs <= DAY_MS ? time : undefined;
  } catch (error) {
    if (error instanceof TimeError) return undefined;
    throw error;
  }
}
