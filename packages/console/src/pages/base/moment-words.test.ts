import { expect, test } from 'vitest';
import { parseMoment } from './moment-words.ts';
import { exactTime, momentTime } from './times.ts';

const now = new Date(2026, 11, 20, 3, 12, 40).getTime();
const context = { nowMs: now, language: 'en', revision: 48_210_400 } as const;
const at = (...parts: [number, number, number, number?, number?, number?]): object => ({
  kind: 'time',
  timeMs: new Date(...parts).getTime(),
});

test.each([
  ['02:58', at(2026, 11, 20, 2, 58)],
  ['02:58:40', at(2026, 11, 20, 2, 58, 40)],
  ['０２：５８', at(2026, 11, 20, 2, 58)],
  // Later than now, so it was yesterday.
  ['23:05', at(2026, 11, 19, 23, 5)],
  ['2026-12-20 02:58:40', at(2026, 11, 20, 2, 58, 40)],
  ['2026-12-01', at(2026, 11, 1)],
  ['2026-12-20T02:58:40Z', { kind: 'time', timeMs: Date.UTC(2026, 11, 20, 2, 58, 40) }],
  ['15m ago', { kind: 'time', timeMs: now - 900_000 }],
  ['15 分钟前', { kind: 'time', timeMs: now - 900_000 }],
  ['昨天 14:00', at(2026, 11, 19, 14)],
  ['1797735520', { kind: 'time', timeMs: 1_797_735_520_000 }],
  ['48,210,377', { kind: 'revision', revision: 48_210_377 }],
  [' 48210377@2 ', { kind: 'revision', revision: 48_210_377, timeline: 2 }],
  ['before delete /registry/pods/shop/', { kind: 'beforeDelete', prefix: '/registry/pods/shop/' }],
  ['before-upgrade', { kind: 'snapshot', key: 'before-upgrade' }],
  ['删除前/config/', { kind: 'beforeDelete', prefix: '/config/' }],
])('reads %s', (typed, meant) => expect(parseMoment(typed, context)).toEqual({ words: meant }));

test.each(['', 'yesterday evening', '2026-12-32 02:58', '2026-02-30', '25:00', '02:60', '0', 'before delete'])(
  'does not guess what %j means',
  (typed) => expect(parseMoment(typed, context).words).toBeUndefined(),
);

test('says in the language of the page why a time is ambiguous', () => {
  expect(parseMoment('14:00 CST', { ...context, language: 'zh' }).cause).toContain('CST 有歧义');
});

test.each([now - 875, now - 3 * 86_400_000 - 1, now - 400 * 86_400_000 + 40])(
  'reads the shown time of %i exactly',
  (timeMs) => {
    for (const shown of [momentTime(timeMs, now), exactTime(timeMs)]) {
      expect(parseMoment(shown, context)).toEqual({ words: { kind: 'time', timeMs } });
    }
  },
);
