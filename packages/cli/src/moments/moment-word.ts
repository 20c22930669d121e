import type { RestoreTarget } from '@etcd-ops/core';
import { UsageError, ValueError } from '@etcd-ops/messages';
import { parseCount, parseTime } from '@etcd-ops/values';

/** A moment as a single argument, for `diff`. */
export type MomentWord = { kind: 'live' } | Exclude<RestoreTarget, { kind: 'snapshot' }>;

const WITH_TIMELINE = /^([\d,]+)@t?(\d+)$/;

/**
 * Parses `live`, `latest`, a time, a revision, or a revision with its timeline (`184467@2`). A revision alone refers to the newest timeline
 * that has it.
 * @throws UsageError
 */
export function parseMomentWord(word: string): MomentWord {
  if (word === 'live' || word === 'latest') return { kind: word };
  const [, revision, timeline] = WITH_TIMELINE.exec(word) ?? [];
  try {
    if (revision !== undefined && timeline !== undefined) {
      return { kind: 'revision', revision: parseCount(revision), timeline: parseCount(timeline) };
    }
    if (/^[\d,]+$/.test(word)) return { kind: 'revision', revision: parseCount(word) };
    return { kind: 'time', timeMs: parseTime(word) };
  } catch (error) {
    if (!(error instanceof ValueError)) throw error;
    throw new UsageError([
      {
        message: { en: `"${word}" is not a moment`, zh: `"${word}" 不是一个时刻` },
        remedy: {
          en: 'Write a time (2026-11-20T06:00:00Z), a revision (184467), one of a timeline (184467@2), latest or live.',
          zh: '请写时间（2026-11-20T06:00:00Z）、revision（184467）、某时间线的 revision（184467@2）、latest 或 live。',
        },
      },
    ]);
  }
}
