import type { ProtectedRange, Protection } from '@etcd-ops/core';
import { formatCount, formatTime, ownText, renderTable } from '@etcd-ops/texts';
import { TERMINAL } from '../output/reach-flags.ts';

const ROWS_MAX = 12;
const DAY_MS = 86_400_000;

/** Renders a table of how long object locks protect each range of revisions from deletion. Returns no lines if nothing is locked. */
export function protectionLines(protection: Protection): string[] {
  if (protection.kind === 'unlocked') return [];
  if (protection.kind === 'unknown') {
    const { reason } = protection;
    return [
      '',
      ownText({
        en: `It is unknown whether object locks protect the backups from deletion: ${reason}`,
        zh: `无法得知对象锁定是否保护备份不被删除：${reason}`,
      }),
    ];
  }
  const ranges = mergeByExpiryDay(protection.ranges);
  const rows = ranges
    .slice(-ROWS_MAX)
    .map(({ timeline, from, to, untilMs }) => [
      String(timeline),
      formatCount(from),
      formatCount(to),
      untilMs === undefined
        ? ownText({ en: 'not protected', zh: '未受保护' })
        : formatTime(new Date(untilMs).toISOString()),
    ]);
  const isTruncated = protection.isPartial || rows.length < ranges.length;
  const header = [
    { en: 'timeline', zh: '时间线' },
    { en: 'from revision', zh: '起始 revision' },
    { en: 'to revision', zh: '结束 revision' },
    { en: 'at least until', zh: '至少保护至' },
  ];
  const notes = [
    protection.isLiftable && {
      en: 'These locks are in governance mode, so users with a special permission can remove them.',
      zh: '拥有特殊权限者可解除这些锁定（governance 模式）。',
    },
    protection.ranges.some(endsEarly) && {
      en: `Some revisions lose their protection early, because the lock on their full snapshot expires before the locks on their deltas. To extend that lock, run ${TERMINAL.command('protect')}.`,
      zh: `部分 revision 会随其全量备份的锁定到期而提前失去保护：可用 ${TERMINAL.command('protect')} 延长。`,
    },
  ];
  return [
    '',
    ownText(
      isTruncated
        ? { en: 'Protected by locks (only the newest revisions are shown)', zh: '锁定保护（只显示最新的 revision）' }
        : { en: 'Protected by locks', zh: '锁定保护' },
    ),
    renderTable(header.map(ownText), rows),
    ...notes.filter((note) => note !== false).map(ownText),
  ];
}

/**
 * Returns whether the object locks on a range of revisions end unusually early. `couldBeMs` is when the lock on the range's newest object
 * expires. A restore also needs the full snapshot at the start of the range, and that snapshot's lock expires sooner. A few hours between
 * the two expiry times are normal, so only a difference of more than a day counts as early.
 */
function endsEarly({ untilMs = Date.now(), couldBeMs = 0 }: ProtectedRange): boolean {
  return couldBeMs - untilMs > DAY_MS;
}

/** Merges adjacent ranges whose protection ends on the same day, and keeps the earlier end. */
function mergeByExpiryDay(ranges: readonly ProtectedRange[]): ProtectedRange[] {
  const dayOf = ({ untilMs = 0 }: ProtectedRange): number => Math.floor(untilMs / DAY_MS);
  const joined: ProtectedRange[] = [];
  for (const range of ranges) {
    const last = joined.at(-1);
    // Start a new row for another timeline, after a gap, or for another day.
    if (last?.timeline !== range.timeline || last.to + 1 !== range.from || dayOf(last) !== dayOf(range)) {
      joined.push({ ...range });
      continue;
    }
    last.to = range.to;
    if (last.untilMs !== undefined) last.untilMs = Math.min(last.untilMs, range.untilMs!);
  }
  return joined;
}
