import type { StandingAlarms } from '@etcd-ops/bus';
import { deletionInWords, formatTime, shellLine, type Language } from '@etcd-ops/texts';

/** Older ones are counted. */
const ALARMS_MAX = 5;

const EN = {
  open: 'DELETED',
  undone: 'deleted',
  undo: 'to undo',
  back: (what: string, at: string) => `${what}, ${at}; it is back`,
  gone: (what: string, at: string, until: string | undefined) =>
    `${what}, ${at}; the state before is ${until === undefined ? 'NOT pinned' : `pinned until ${until}`}`,
  more: (count: number) => `${count} more within a day: see \`etcd-ops deleted\``,
};

const ZH: typeof EN = {
  open: '已删除！',
  undone: '曾删除',
  undo: '撤销',
  back: (what, at) => `${what}，${at}；已恢复`,
  gone: (what, at, until) => `${what}，${at}；删除前的状态${until === undefined ? '未被固定' : `已固定至 ${until}`}`,
  more: (count) => `一天内另有 ${count} 次，见 \`etcd-ops deleted\``,
};

/**
 * Takes from each alarm a pin that has expired or was released.
 * @param pins The ids of those in the repository; undefined if that was not read.
 */
export function withPinsLeft(
  standing: StandingAlarms,
  pins: readonly string[] | undefined,
  nowMs: number,
): StandingAlarms {
  const alarms = standing.alarms.map((alarm) => {
    const { pin = '', pinnedUntil = '', ...unpinned } = alarm;
    return Date.parse(pinnedUntil) > nowMs && pins?.includes(pin) !== false ? alarm : unpinned;
  });
  return { ...standing, alarms };
}

/** The rows of `status` for the alarms of the last day. */
export function alarmRows(
  standing: StandingAlarms | undefined,
  language: Language,
  at: (time: string) => string,
): [string, string][] {
  const { alarms = [], unreported = 0 } = standing ?? {};
  const texts = language === 'zh' ? ZH : EN;
  const shown = alarms
    .toSorted((left, right) => Number('backAt' in left) - Number('backAt' in right))
    .slice(0, ALARMS_MAX);
  const rows = shown.flatMap((alarm): [string, string][] => {
    const what = deletionInWords(alarm)[language];
    if (alarm.backAt !== undefined) return [[texts.undone, texts.back(what, at(alarm.at))]];
    return [
      [texts.open, texts.gone(what, at(alarm.at), alarm.pinnedUntil && formatTime(alarm.pinnedUntil))],
      [texts.undo, shellLine(alarm.command)],
    ];
  });
  const more = alarms.length - shown.length + unreported;
  return more === 0 ? rows : [...rows, [texts.open, texts.more(more)]];
}
