import type { BackupWord } from '@etcd-ops/actions/reads';
import { parseMomentWord, TimeError, type MomentWord } from '@etcd-ops/texts/parse';
import { usage } from '../request-errors.ts';

/**
 * Parses a point in the backups as a user types it for `etcd-ops diff`: `latest`, a time, a revision, or `184467@2` for a revision of
 * timeline 2. A time without a zone is in this host's zone. `live`, the running etcd, is refused here.
 * @throws EtcdOpsError USAGE
 */
export function parseBackupMoment(typed: string): BackupWord {
  const word = parseWord(typed);
  if (word.kind === 'live') throw invalidMomentError(typed);
  return word;
}

function parseWord(typed: string): MomentWord {
  try {
    return parseMomentWord(typed, { nowMs: Date.now() });
  } catch (error) {
    if (!(error instanceof TimeError)) throw error;
    throw invalidMomentError(typed, error.isTimeLike ? error.said : undefined);
  }
}

function invalidMomentError(
  typed: string,
  why = {
    en: 'write a time, a revision, one of a timeline (184467@2), a pin, or latest',
    zh: '请写时间、revision、某条时间线的 revision（184467@2）、固定点或 latest',
  },
): Error {
  return usage({
    en: `${JSON.stringify(typed)} is no moment: ${why.en}`,
    zh: `${JSON.stringify(typed)} 不是时刻：${why.zh}`,
  });
}
