import { localize, type Language } from '@etcd-ops/texts';
import { parseMomentWord, TimeError, withNewestRevision } from '@etcd-ops/texts/parse';

/** The point in time that the user typed. `snapshot` is a pin's name. `beforeDelete` is just before the newest deletion under `prefix`. */
export type MomentWords =
  | { kind: 'time'; timeMs: number }
  | { kind: 'revision'; revision: number; timeline?: number }
  | { kind: 'snapshot'; key: string }
  | { kind: 'beforeDelete'; prefix: string };

/** Both fields are absent if the text is not a point in time at all. */
export interface TypedMoment {
  words?: MomentWords;
  /** The reason why a text that looks like a time is not a valid time. */
  cause?: string;
}

const NO_REVISION_0 = {
  en: 'There is no revision 0. Enter a revision from 1 on, or a time such as 14:03.',
  zh: '不存在 revision 0。请输入不小于 1 的 revision，或 14:03 这样的时间。',
};

interface Context {
  nowMs: number;
  language: Language;
  /** A known revision of the cluster, which helps to distinguish Unix times from revisions. */
  revision?: number | undefined;
}

/**
 * Parses a typed point in time. It accepts a time, a revision or a pin name, as the CLI does. It also accepts `before delete` (`删除前`)
 * followed by a key prefix. Times without a time zone are read in the user's zone.
 */
export function parseMoment(typed: string, { nowMs, language, revision = 0 }: Context): TypedMoment {
  const prefix = /^(?:before[ -]delete\s+|删除前\s*)(\S.*)$/i.exec(typed.trim())?.[1];
  if (prefix !== undefined) return { words: { kind: 'beforeDelete', prefix } };
  try {
    // A large number may be a revision or a Unix time. The newest revision is unknown here, so numbers up to twice the known revision are
    // treated as revisions.
    const word = withNewestRevision(parseMomentWord(typed, { nowMs }), 2 * revision);
    if (word.kind === 'revision' && word.revision === 0) return { cause: NO_REVISION_0[language] };
    if (word.kind === 'revision' || word.kind === 'snapshot') return { words: word };
    // `live` is not a point in the backups, and `latest` becomes the current time.
    if (word.kind === 'live') return {};
    return { words: { kind: 'time', timeMs: word.kind === 'time' ? word.timeMs : nowMs } };
  } catch (error) {
    if (!(error instanceof TimeError)) throw error;
    return error.isTimeLike ? { cause: localize(error.said, language) } : {};
  }
}
