import type { BackupWord } from '@etcd-ops/actions/reads';
import { EtcdOpsError, type LocalizedText } from '@etcd-ops/core';
import { parseMomentWord, TimeError, type MomentWord } from '@etcd-ops/texts/parse';

/**
 * Parses `latest`, a time, a revision, or a revision with its timeline (`184467@2`), as `etcd-ops diff` does. A time without a zone is in
 * this host's zone.
 * @throws EtcdOpsError USAGE
 */
export function parseBackupMoment(typed: string): BackupWord {
  const word = parseWord(typed);
  if (word.kind === 'live') throw noMoment(typed);
  return word;
}

function parseWord(typed: string): MomentWord {
  try {
    return parseMomentWord(typed, { nowMs: Date.now() });
  } catch (error) {
    if (!(error instanceof TimeError)) throw error;
    throw noMoment(typed, error.isTimeLike ? error.said : undefined);
  }
}

function noMoment(
  typed: string,
  why = {
    en: 'write a time, a revision, one of a timeline (184467@2), or latest',
    zh: '请写时间、revision、某条时间线的 revision（184467@2）或 latest',
  },
): Error {
  return wrongRequest({
    en: `${JSON.stringify(typed)} is no moment: ${why.en}`,
    zh: `${JSON.stringify(typed)} 不是时刻：${why.zh}`,
  });
}

export function wrongRequest(message: LocalizedText): EtcdOpsError {
  return new EtcdOpsError('USAGE', {
    message,
    remedy: {
      en: 'docs/internals/MESSAGES.md lists the fields of each request.',
      zh: 'docs/internals/MESSAGES.md 列出了各请求的字段。',
    },
  });
}
