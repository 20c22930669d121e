import type { LocalizedText } from './language.ts';
import { formatCount } from './table.ts';
import { formatReached, formatSpan, isInFuture } from './times.ts';

interface Freshness {
  backupsEnd: { revision: number; at: string | null };
  etcdLastSeen: { revision: number; at: string } | null;
  copiedAt?: string;
}

/**
 * Returns the line of a restore report that says how current the backups are, without a full stop.
 * @param formatAt Formats a time. The default rounds up to a whole second, as the report does for the time of the restored state.
 * @param nowMs If given, the age of each time is added. Omit it for a text that is stored and read later.
 */
export function describeFreshness(
  { backupsEnd, etcdLastSeen, copiedAt }: Freshness,
  nowMs?: number,
  formatAt = formatReached,
): LocalizedText {
  const last = formatCount(backupsEnd.revision);
  const end = backupsEnd.at === null ? { en: 'time unknown', zh: '时间未知' } : describeTime(backupsEnd.at, formatAt);
  const parts = [
    { en: `The backups end at revision ${last} (${end.en})`, zh: `备份止于 revision ${last}（${end.zh}）` },
  ];
  if (etcdLastSeen === null) {
    parts.push({ en: 'it is unknown when etcd was last seen', zh: '最后一次连上 etcd 的时间未知' });
  } else {
    const [{ en, zh }, revision] = [describeTime(etcdLastSeen.at, formatAt, nowMs), formatCount(etcdLastSeen.revision)];
    parts.push({
      en: `etcd was last seen at ${en}, at revision ${revision}`,
      zh: `最后一次连上 etcd 是在 ${zh}，当时位于 revision ${revision}`,
    });
  }
  if (copiedAt !== undefined) {
    const { en, zh } = describeTime(copiedAt, formatAt, nowMs);
    parts.push({ en: `this copy of the backups was made at ${en}`, zh: `该副本复制于 ${zh}` });
  }
  return { en: parts.map(({ en }) => en).join('; '), zh: parts.map(({ zh }) => zh).join('；') };
}

/** Formats a time and its age. */
function describeTime(time: string, formatAt: (timeMs: number) => string, nowMs?: number): LocalizedText {
  const timeMs = Date.parse(time);
  const shown = formatAt(timeMs);
  if (nowMs === undefined || isInFuture(timeMs, nowMs)) return { en: shown, zh: shown };
  const ageMs = nowMs - timeMs;
  return { en: `${shown} (${formatSpan(ageMs, 'en')} ago)`, zh: `${shown}（${formatSpan(ageMs, 'zh')}前）` };
}
