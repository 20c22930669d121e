import { ALLOW_VERSIONS } from '../versions/explain-by-versions.ts';
import { describeChanges } from '../versions/describe-changes.ts';
import type { ProtectedRange, Protection, VersionsView, Remedy } from '@etcd-ops/core';
import { formatCount, formatTime, type LocalizedText } from '@etcd-ops/texts';
import { fail, ok, skip, warn, type CheckFinding } from './check-finding.ts';

/** Checks whether another program has deleted or replaced backups. Only a versioned bucket records that, so others get no finding. */
export function judgeChanges(view: VersionsView): CheckFinding[] {
  const about = { id: 'backup.changes', what: { en: 'outside changes', zh: '外部改动' } };
  if (view.kind === 'unversioned') return [];
  if (view.kind === 'unreadable') {
    const { message, code } = view.error;
    const advice = code === 'STORE_DENIED' ? ALLOW_VERSIONS : undefined;
    const why = {
      // `slice` removes the final full stop.
      en: `unknown: ${message}${advice === undefined ? '' : `. ${advice.en.slice(0, -1)}`}`,
      zh: `未知：无法读取版本（${message}）${advice === undefined ? '' : `。${advice.zh.slice(0, -1)}`}`,
    };
    return [skip({ ...about, why })];
  }
  const described = describeChanges(view);
  if (described === undefined) {
    return [ok({ ...about, why: { en: "none found in the bucket's object versions", zh: 'bucket 的历史版本中没有' } })];
  }
  return [fail({ ...about, why: described.what, remedy: described.remedy, code: 'OBJECT_DAMAGED' })];
}

/**
 * Reports how long the bucket's object locks protect the backups. A revision is protected only while its full snapshot and all deltas up to
 * that revision are locked. Warns if the newest revision is unprotected. Also warns if the lock of the newest delta is of little use,
 * because an earlier file that a restore needs is unlocked much sooner.
 */
export function judgeProtection(protection: Protection, nowMs: number): CheckFinding[] {
  const about = { id: 'backup.protection', what: { en: 'protected by locks', zh: '锁定保护' } };
  if (protection.kind === 'unlocked') return [];
  if (protection.kind === 'unknown') {
    return [skip({ ...about, why: { en: `unknown: ${protection.reason}`, zh: `未知（${protection.reason}）` } })];
  }
  const { ranges, isLiftable } = protection;
  const newest = ranges.at(-1)!;
  const revision = formatCount(newest.to);
  if (newest.untilMs === undefined) {
    const why = {
      en: `restoring the newest revision, ${revision}, needs backup files that are not locked against deletion`,
      zh: `最新的 revision ${revision} 所需的部分对象未被锁定`,
    };
    return [warn({ ...about, why, remedy: EXTEND, code: 'BACKUP_STALE' })];
  }
  const until = formatMs(newest.untilMs);
  const older = describeOlderRanges(ranges);
  const why = {
    en: `revision ${revision} is protected until ${until}${older.en}${isLiftable ? '; a user with a special permission can remove these locks' : ''}`,
    zh: `revision ${revision} 保护至 ${until}${older.zh}${isLiftable ? '；拥有特殊权限者可解除这些锁定' : ''}`,
  };
  // Unless locks are extended, a full snapshot's lock expires before the locks of the deltas that follow it. The deltas are locked until
  // `couldBeMs`. Warn if the snapshot's expiry cuts the remaining protection time by more than half.
  const isShort = newest.couldBeMs !== undefined && newest.untilMs - nowMs < (newest.couldBeMs - nowMs) / 2;
  if (!isShort) return [ok({ ...about, why })];
  const deltasUntil = formatMs(newest.couldBeMs!);
  const whyShort = {
    en: `${why.en}; only the incremental backups for revision ${revision} are locked longer, until ${deltasUntil}`,
    zh: `${why.zh}；而其增量备份锁定至 ${deltasUntil}`,
  };
  return [warn({ ...about, why: whyShort, remedy: EXTEND, code: 'BACKUP_STALE' })];
}

const EXTEND: Remedy = (say) => ({
  en: `Run ${say.command('protect')}, or give the daemon --extend-locks.`,
  zh: `请执行 ${say.command('protect')}，或为守护进程加上 --extend-locks。`,
});

/** Describes the unbroken run of protected revisions that ends with the newest one. */
function describeOlderRanges(ranges: readonly ProtectedRange[]): LocalizedText {
  const { timeline, untilMs: newestMs } = ranges.at(-1)!;
  // A range is not part of the run if it is unprotected, is on another timeline, or is followed by a gap.
  const interruptsRun = (range: ProtectedRange, at: number): boolean =>
    range.untilMs === undefined ||
    range.timeline !== timeline ||
    (ranges[at + 1]?.from ?? range.to + 1) !== range.to + 1;
  const unbroken = ranges.slice(ranges.findLastIndex(interruptsRun) + 1);
  const earliestMs = Math.min(...unbroken.map(({ untilMs }) => untilMs!));
  const [from, until] = [formatCount(unbroken[0]!.from), formatMs(earliestMs)];
  if (formatMs(newestMs!) === until) {
    return { en: `, as are all revisions from ${from} on`, zh: `，自 ${from} 起的 revision 均如此` };
  }
  return {
    en: `; all revisions from ${from} on are protected at least until ${until}`,
    zh: `；自 ${from} 起的 revision 至少保护至 ${until}`,
  };
}

function formatMs(timeMs: number): string {
  return formatTime(new Date(timeMs).toISOString());
}
