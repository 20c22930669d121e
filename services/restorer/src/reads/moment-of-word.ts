import type { BackupWord } from '@etcd-ops/actions/reads';
import { parseMomentWord, TimeError, type MomentWord } from '@etcd-ops/texts/parse';
import { usage } from '../request-errors.ts';

/**
 * Parses a point in the backups, as a user types it for `etcd-ops diff`. It can be `latest`, a time, or a revision. `184467@2` means
 * revision 184467 in timeline 2. A time without a zone is in this host's zone. This function refuses `live`, which means the running etcd.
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
    en: 'specify a time, a revision, a revision with the number of its backup history (184467@2), the name of a pinned backup, or the word latest',
    zh: '请指定时间、revision、带时间线的 revision（184467@2）、固定点或 latest',
  },
): Error {
  return usage({
    en: `${JSON.stringify(typed)} is not a valid point in time: ${why.en}`,
    zh: `${JSON.stringify(typed)} 不是有效的时间点：${why.zh}`,
  });
}
