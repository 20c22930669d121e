import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { cronSchedule } from './cron-schedule.ts';

const at = (iso: string): number => Date.parse(iso);
const iso = (ms: number | undefined): string | undefined => (ms === undefined ? undefined : new Date(ms).toISOString());

describe('cronSchedule', () => {
  it.each([
    // expression, zone, moment, last tick, next tick
    ['*/20 * * * *', 'UTC', '2026-11-20T09:03:11.500Z', '2026-11-20T09:00:00.000Z', '2026-11-20T09:20:00.000Z'],
    ['*/20 * * * *', 'UTC', '2026-11-20T09:20:00.000Z', '2026-11-20T09:20:00.000Z', '2026-11-20T09:40:00.000Z'],
    ['*/20 * * * *', 'UTC', '2026-11-20T09:19:59.999Z', '2026-11-20T09:00:00.000Z', '2026-11-20T09:20:00.000Z'],
    ['*/5 * * * * *', 'UTC', '2026-11-20T09:03:11Z', '2026-11-20T09:03:10.000Z', '2026-11-20T09:03:15.000Z'],
    ['0 0 */3 * *', 'UTC', '2026-11-20T09:00:00Z', '2026-11-19T00:00:00.000Z', '2026-11-22T00:00:00.000Z'],
    // A first value with a step.
    ['7/20 * * * * *', 'UTC', '2026-11-20T09:03:50Z', '2026-11-20T09:03:47.000Z', '2026-11-20T09:04:07.000Z'],
    ['0 2,11/6 * * *', 'UTC', '2026-11-20T23:30:00Z', '2026-11-20T23:00:00.000Z', '2026-11-21T02:00:00.000Z'],
    ['0 0 * * mon/2', 'UTC', '2026-11-21T09:00:00Z', '2026-11-20T00:00:00.000Z', '2026-11-23T00:00:00.000Z'],
    ['0 0 29 2 *', 'UTC', '2026-11-20T09:00:00Z', '2024-02-29T00:00:00.000Z', '2028-02-29T00:00:00.000Z'],
    ['30 2 * * *', 'Europe/Berlin', '2026-01-15T12:00:00Z', '2026-01-15T01:30:00.000Z', '2026-01-16T01:30:00.000Z'],
    ['30 2 * * *', 'Europe/Berlin', '2026-07-15T12:00:00Z', '2026-07-15T00:30:00.000Z', '2026-07-16T00:30:00.000Z'],
    ['0 12 * * *', 'Asia/Kathmandu', '2026-01-15T12:00:00Z', '2026-01-15T06:15:00.000Z', '2026-01-16T06:15:00.000Z'],
    ['0 0 */7 2 1', 'UTC', '2027-02-22T00:00:00Z', '2027-02-22T00:00:00.000Z', '2038-02-01T00:00:00.000Z'],
    // Either the 13th or a Friday.
    ['0 0 13 * 5', 'UTC', '2026-11-14T00:00:00Z', '2026-11-13T00:00:00.000Z', '2026-11-20T00:00:00.000Z'],
    ['0 0 13 * 5', 'UTC', '2026-12-12T00:00:00Z', '2026-12-11T00:00:00.000Z', '2026-12-13T00:00:00.000Z'],
    // Forms that cron-parser does not have.
    ['0 22-2/2 * * fri-monday', 'UTC', '2026-11-18T00:00:00Z', '2026-11-16T22:00:00.000Z', '2026-11-20T00:00:00.000Z'],
    ['0 0 15W,L-3 * *', 'UTC', '2026-11-17T00:00:00Z', '2026-11-16T00:00:00.000Z', '2026-11-27T00:00:00.000Z'],
    ['0 0 * * 1#1,5#3', 'UTC', '2026-11-17T00:00:00Z', '2026-11-02T00:00:00.000Z', '2026-11-20T00:00:00.000Z'],
    ['0 0 L-30 2 *', 'UTC', '2026-11-17T00:00:00Z', undefined, undefined],
  ])('%s in %s at %s', (expression, zone, moment, last, next) => {
    const schedule = cronSchedule(expression, zone);
    expect(iso(schedule.last(at(moment)))).toBe(last);
    expect(iso(schedule.next(at(moment)))).toBe(next);
  });

  it.each([
    // Berlin's clocks go from 2:00 to 3:00 on 29 March 2026, and from 3:00 to 2:00 on 25 October.
    ['30 2 * * *', 'Europe/Berlin', ['03-28T01:30', '03-29T01:30', '03-30T00:30']],
    ['30 2,3 * * *', 'Europe/Berlin', ['03-28T02:30', '03-29T01:30', '03-30T00:30']],
    ['30 2 * * *', 'Europe/Berlin', ['10-24T00:30', '10-25T00:30', '10-26T01:30']],
    ['10,40 * * * *', 'Europe/Berlin', ['10-25T00:10', '10-25T00:40', '10-25T01:10', '10-25T01:40', '10-25T02:10']],
    // Lord Howe's clocks go from 2:00 to 1:30 on 5 April 2026, and from 2:00 to 2:30 on 4 October.
    ['0 * * * *', 'Australia/Lord_Howe', ['04-04T14:00', '04-04T15:30', '04-04T16:30']],
    ['20,40 2 * * *', 'Australia/Lord_Howe', ['10-02T16:10', '10-03T15:40', '10-03T15:50', '10-04T15:20']],
  ])('%s in %s has the ticks %j at a clock change, wherever the search starts', (expression, zone, times) => {
    const schedule = cronSchedule(expression, zone);
    const ticks = times.map((time) => at(`2026-${time}Z`));
    for (let atMs = ticks[0]!; atMs < ticks.at(-1)!; atMs += 10 * 60_000) {
      const index = ticks.findLastIndex((tickMs) => tickMs <= atMs);
      expect([schedule.last(atMs), schedule.next(atMs)].map(iso)).toEqual(ticks.slice(index, index + 2).map(iso));
    }
  });

  it.each(['', '* * * *', '61 * * * *', '* * * * * * *', 'hourly please', '0 25 * * *', '0 0 31 2 *', '61/5 * * * *'])(
    'refuses %j with CONFIG_INVALID',
    (expression) => {
      expect(() => cronSchedule(expression)).toThrow(expect.objectContaining({ code: 'CONFIG_INVALID' }));
    },
  );

  it('is consistent: the next tick is later than the last one, and becomes the last one when it is reached', () => {
    const field = (max: number) =>
      fc.oneof(
        fc.constant('*'),
        fc.integer({ min: 0, max }).map(String),
        fc.integer({ min: 2, max: 20 }).map((step) => `*/${step}`),
      );
    const expression = fc
      .tuple(
        field(59),
        field(23),
        fc.constantFrom('*', '1', '15', '*/7'),
        fc.constantFrom('*', '2', '*/3'),
        fc.constantFrom('*', '1', '5', '6'),
      )
      .map((fields) => fields.join(' '));
    const zone = fc.constantFrom('UTC', 'Europe/Berlin', 'America/New_York', 'Asia/Kolkata');
    const moment = fc.integer({ min: at('2024-01-01T00:00:00Z'), max: at('2030-01-01T00:00:00Z') });
    fc.assert(
      fc.property(expression, zone, moment, (text, timezone, momentMs) => {
        const schedule = cronSchedule(text, timezone);
        const next = schedule.next(momentMs);
        const last = schedule.last(momentMs);
        expect(next).toBeDefined();
        expect(next! > momentMs).toBe(true);
        expect(next! % 1_000).toBe(0);
        expect(schedule.last(next!)).toBe(next);
        expect(schedule.last(next! - 1)).toBe(last);
        if (last !== undefined) {
          expect(last <= momentMs).toBe(true);
          expect(schedule.next(last)).toBe(next);
        }
      }),
      { numRuns: 20 },
    );
  });
});
