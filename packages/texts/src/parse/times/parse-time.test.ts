import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { parseMomentWord, withNewestRevision } from './moment-word.ts';
import { isRelativeTime, describeTime, parseTime } from './parse-time.ts';
import { TimeError } from './time-error.ts';

/** Saturday 26 December 2026, 11:12 in Shanghai. */
const nowMs = Date.parse('2026-12-26T03:12:00Z');
const context = { nowMs, zone: 'Asia/Shanghai' };
const SEED = { seed: 20_261_226, numRuns: 300 };

const SPELLINGS: Readonly<Record<string, readonly string[]>> = {
  '2026-12-26T03:12:00Z': ['now', '现在', '0s'],
  '2026-12-26T03:02:00Z': [
    ...['10m', '-10m', 'now-10m', '10 min', '10m ago', '10 minutes ago', 'Ten Minutes Ago', '600s', 'PT10M', '-PT10M'],
    ...['10分钟前', '10 分钟之前', '十分钟前', '１０分鐘前'],
  ],
  '2026-12-26T02:42:00Z': ['half an hour ago', '半小时前', '半个小时前', '0.5h'],
  '2026-12-26T02:27:00Z': ['forty-five minutes ago', 'forty five min ago'],
  '2026-12-26T01:42:00Z': ['1h30m', '1 hour and 30 minutes ago', '一个半小时前', '1小时30分钟前'],
  '2026-12-26T02:12:00Z': ['an hour ago', '1 hr ago', '一小时前'],
  '2026-12-24T03:12:00Z': ['2d', '2 days ago', '两天前'],
  '2026-12-19T03:12:00Z': ['1w', 'a week ago', '一周前'],
  '2026-11-26T03:12:00Z': ['1 month ago', '1个月前'],
  '2026-12-29T03:12:00Z': ['in 3 days', '+3d', '3天后'],
  '2026-12-25T06:00:00Z': [
    ...['yesterday 14:00', '14:00 yesterday', 'Yesterday at 2pm', 'yesterday, 2:00 p.m.', '14:00', '2 PM'],
    ...['yesterday afternoon at 2', 'yesterday at 2 in the afternoon'],
    ...['Friday 14:00', 'last fri 14:00', '1 day ago 14:00', 'yesterday 06:00 UTC', 'yesterday 07:00 Europe/Berlin'],
    ...['昨天 14:00', '昨天14点', '昨天下午两点', '昨天 １４：００', '周五 14:00', '本周五下午2点', '12月25日 14:00'],
  ],
  '2026-12-25T12:30:00Z': ['last night at 8:30', 'yesterday evening 8:30 pm', '昨晚8点半', '昨天晚上八点三十分'],
  '2026-12-18T06:00:00Z': ['上周五 14:00'],
  '2026-12-24T04:00:00Z': ['the day before yesterday at noon', '前天中午12点', 'thu 12 pm'],
  '2026-12-25T16:00:00Z': ['today', '2026-12-26', '20261226', 'Dec 26', '12am', '2026-12-25 24:00'],
  '2025-12-31T01:00:00Z': ['Dec 31 09:00'],
  '2026-12-26T01:25:00Z': [
    ...[
      '9:25',
      '09:25:00',
      'today 9:25am',
      'this morning at 9:25',
      '2026/12/26 09:25',
      '2026.12.26 9:25',
      '2026-12-26T09:25',
    ],
    ...['2026-12-26T01:25:00Z', '2026-12-26t01:25z', '2026-12-26T09:25:00+08:00', '2026-12-25T20:25:00-05:00'],
    ...['2026-12-26 06:55 +0530', '2026-12-26 09:25 UTC+8', '2026-12-26 02:25 CET', '2026-12-26 10:25 Asia/Tokyo'],
    ...['2026-12-25 20:25 America/New_York', '2026-12-25 22:25 america/argentina/buenos_aires'],
    ...['2026-12-26T02:25:00+01:00[Europe/Paris]', '2026-12-26 09:25 CST Asia/Shanghai', '北京时间 2026-12-26 09:25'],
    ...['Sat Dec 26 01:25:00 UTC 2026', 'Sat Dec 26 01:25:00 AM UTC 2026', 'Sat 26 Dec 2026 02:25:00 AM CET'],
    ...['Fri Dec 25 17:25:00 PST 2026', 'Sat Dec 26 05:25:00 +04 2026', 'Fri Dec 25 22:25:00 -03 2026'],
    ...['Sat, 26 Dec 2026 01:25:00 +0000', 'Sat, 26 Dec 2026 01:25:00 GMT', 'Sat 2026-12-26 01:25:00 UTC'],
    ...['2026-12-26 09:25:00 +0800 CST', 'Sat Dec 26 2026 09:25:00 GMT+0800 (China Standard Time)'],
    ...['Dec 26 09:25:00', 'December 26th, 2026 at 9:25 AM', '26/Dec/2026:01:25:00 +0000', '26.12.2026 09:25'],
    ...['12/26/2026, 9:25:00 AM', '26/12/2026 09:25', '12/26 09:25', '20261226T012500Z', '20261226-092500'],
    ...['2026年12月26日 9点25分', '2026年 12月 26日 星期六 01:25:00 UTC', '二〇二六年十二月二十六日上午九点二十五分'],
    ...['1798248300', '@1798248300', '1798248300000', '1798248300000000000'],
  ],
  '2026-12-26T01:25:00.123Z': ['2026-12-26T01:25:00.123456789Z', '2026-12-26 09:25:00,123', '1798248300.1239'],
};

describe.each(Object.entries(SPELLINGS))('%s', (instant, spellings) => {
  test('is read from each of its spellings', () => {
    for (const text of spellings) expect.soft(new Date(read(text)), text).toEqual(new Date(instant));
  });
});

function read(text: string): number {
  try {
    return parseTime(text, context).timeMs;
  } catch {
    return Number.NaN;
  }
}

test.each([
  ['Sat Dec 26 09:25:00 CST 2026', /CST is ambiguous.*Asia\/Shanghai, America\/Chicago/],
  ['14:00 IST', /IST is ambiguous/],
  ['03/04', /03\/04 is ambiguous/],
  ['03/04/2026 10:00', /03\/04 is ambiguous/],
  ['3.4.2026', /3\.4 is ambiguous/],
  ['10M', /M is ambiguous/],
  ['2026122609', /ambiguous.*@2026122609/],
  ['2026-10-25 02:30 Europe/Berlin', /occurs twice.*\+02:00 for the first occurrence, or \+01:00/],
  ['2026-03-29 02:30 Europe/Berlin', /There is no 2026-03-29 02:30:00 in Europe\/Berlin/],
  ['2026-11-31 10:00', /There is no day 2026-11-31/],
  ['2026-13-01', /There is no day/],
  ['Mon Dec 26 01:25:00 UTC 2026', /another day of the week/],
  ['14:00 Asia/Shangai', /There is no time zone/],
  ['14:00 +01:00 Asia/Tokyo', /has the offset \+09:00/],
  ['14:00-15:00', /time zone offset/],
  ['25:00', /A time of day/],
  ['02:60', /A time of day/],
])('%s is refused with its cause', (text, cause) => {
  expect(() => parseTime(text, context)).toThrow(cause);
});

test('no part of a text is ignored', () => {
  const texts = [
    ...['', '10', '184467', 'UTC', 'ago', '14.03', '26/12/26', '2026-11/05 06:00Z', '2026-12-26-09:25', '2026年'],
    ...['yesterday evening', 'next friday', '14:00 15:00', '14:00 XYZ', '10 fortnights ago', '13 am', '晚上12点'],
    ...[
      'yesterday 2026-12-20',
      '99999999 days ago',
      'constructor',
      'last night',
      'this morning 9 pm',
      'last night at 1',
      'Dec 2026',
    ],
  ];
  for (const text of texts) expect.soft(() => parseTime(text, context), text).toThrow(/A time looks like/);
});

test('a deadline lies ahead', () => {
  const ahead = (text: string): string =>
    new Date(parseTime(text, { ...context, direction: 'future' }).timeMs).toISOString();
  expect(['30d', '09:00', 'Friday', 'Jan 5', '1h ago'].map(ahead)).toEqual([
    '2027-01-25T03:12:00.000Z',
    '2026-12-27T01:00:00.000Z',
    '2026-12-31T16:00:00.000Z',
    '2027-01-04T16:00:00.000Z',
    '2026-12-26T02:12:00.000Z',
  ]);
});

test('PST is ambiguous where `date` prints it for another zone', () => {
  expect(() => parseTime('09:00 PST', { nowMs, zone: 'Asia/Manila' })).toThrow(/PST is ambiguous/);
});

test('the instant is described with its zone', () => {
  expect(['9:25', '01:25Z', '06:55 +0530'].map((text) => describeTime(parseTime(text, context)))).toEqual([
    '2026-12-26 09:25:00 +08:00 (Asia/Shanghai, 2026-12-26T01:25:00Z)',
    '2026-12-26 01:25:00 UTC',
    '2026-12-26 06:55:00 +05:30 (2026-12-26T01:25:00Z)',
  ]);
});

test('what JavaScript prints of any instant is read as that instant', () => {
  const seconds = fc.integer({ min: 1_000_000_000, max: 2_000_000_000 });
  fc.assert(
    fc.property(seconds, (second) => {
      const time = new Date(second * 1_000);
      const american = `${time.toLocaleString('en-US', { dateStyle: 'full', timeStyle: 'medium', timeZone: 'UTC' })} UTC`;
      for (const text of [time.toISOString(), time.toUTCString(), time.toString(), american, String(second)]) {
        expect(read(text), text).toBe(time.getTime());
      }
    }),
    { ...SEED, numRuns: 100 },
  );
});

test('any mixture of parts gives an instant or a TimeError', () => {
  const parts = Object.values(SPELLINGS).flatMap((texts) => texts.flatMap((text) => text.split(/\b/)));
  fc.assert(
    fc.property(fc.array(fc.oneof(fc.constantFrom(...parts), fc.string()), { maxLength: 7 }), (chosen) => {
      try {
        expect(describeTime(parseTime(chosen.join(''), { nowMs }))).toMatch(/^\d{4}-/);
      } catch (error) {
        expect(error).toBeInstanceOf(TimeError);
      }
    }),
    { ...SEED, numRuns: 3_000 },
  );
});

test('a number is a revision, unless it is a Unix time that the cluster has not reached as a revision', () => {
  expect(parseMomentWord('184,467@2', context)).toEqual({ kind: 'revision', revision: 184_467, timeline: 2 });
  expect(parseMomentWord('1000184467', context)).toEqual({ kind: 'revision', revision: 1_000_184_467 });
  const both = parseMomentWord('1798248300', context);
  expect(withNewestRevision(both, 1_800_000_000)).toEqual({ kind: 'revision', revision: 1_798_248_300 });
  expect(withNewestRevision(both, 184_467)).toMatchObject({ kind: 'time', timeMs: 1_798_248_300_000 });
  expect(parseMomentWord('@1798248300', context)).toMatchObject({ kind: 'time', timeMs: 1_798_248_300_000 });
});

test.each([
  ['10m', true],
  ['14:00', true],
  ['yesterday 14:00', true],
  ['now', true],
  ['2026-11-20 14:00', false],
  ['2026-11-20T06:00:00Z', false],
  ['1795154400', false],
])('whether %s is a relative time', (typed, isRelative) => {
  expect(isRelativeTime(typed)).toBe(isRelative);
});
