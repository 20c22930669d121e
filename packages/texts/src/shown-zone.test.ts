import { EtcdOpsError, Warning } from '@etcd-ops/core';
import { expect, onTestFinished, test } from 'vitest';
import { describeFailure } from './failures/describe-failure.ts';
import { namedZone, parseTime } from './parse/index.ts';
import { formatExactTime, showTimesIn, withShownTimes } from './shown-zone.ts';
import { formatTime } from './times.ts';
import { warningTexts } from './warnings-zh.ts';

const TIME = '2026-11-19T19:30:00.000Z';

test.each([
  ['Asia/Kolkata', TIME, '2026-11-20T01:00:00+05:30'],
  ['-03:30', '2026-11-20 01:00:00.250Z', '2026-11-19 21:30:00.250-03:30'],
  ['Europe/Berlin', '2026-07-01T12:00:00Z', '2026-07-01T14:00:00+02:00'],
  ['UTC', '2026-11-20T01:00:00+05:30', '2026-11-19T19:30:00Z'],
  ['UTC', TIME, TIME],
])('in %s, %s is shown as %s, which a flag reads as the same instant', (zone, time, shown) => {
  const sentence = (one: string): string => `${one} is after ${one}: see (${one}), 于${one}。${one}.`;
  expect(withShownTimes(sentence(time), namedZone(zone))).toBe(sentence(shown));
  expect(parseTime(shown, { nowMs: 0 }).timeMs).toBe(parseTime(time, { nowMs: 0 }).timeMs);
});

test('a key, a file or a command that holds a time stays as it is', () => {
  const text = `/runs/${TIME} ${TIME}/a ${TIME}.db a-${TIME} "key ${TIME}" \`etcd-ops get ${TIME}\``;
  expect(withShownTimes(text, namedZone('Asia/Kolkata'))).toBe(text);
});

test('tables, failures and warnings follow the zone of the process, in both languages', () => {
  expect(formatTime(TIME)).toBe('2026-11-19 19:30:00Z');
  showTimesIn(namedZone('Asia/Kolkata'));
  onTestFinished(() => showTimesIn(undefined));
  expect(formatTime(TIME)).toBe('2026-11-20 01:00:00+05:30');
  const error = new EtcdOpsError('TIME_NOT_RESTORABLE', { message: `No state of ${TIME}`, facts: { time: TIME } });
  for (const language of ['en', 'zh'] as const) {
    expect(describeFailure(error, language).message).toContain('T01:00:00+05:30');
    expect(warningTexts(new Warning('usersChangedLater', { time: TIME }))[language]).toContain('T01:00:00+05:30');
  }
});

test('an exact time that was just formatted follows a change of the zone', () => {
  expect(formatExactTime(1_500)).toBe('1970-01-01 00:00:01.500Z');
  showTimesIn(namedZone('Asia/Kolkata'));
  onTestFinished(() => showTimesIn(undefined));
  expect(formatExactTime(1_500)).toBe('1970-01-01 05:30:01.500+05:30');
});
