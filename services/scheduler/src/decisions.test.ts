import type { LastDone } from '@etcd-ops/bus';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import {
  chainIsTooLong,
  copyIsDue,
  dueDelta,
  gcIsDue,
  gcPauseMs,
  leavesWork,
  mergeIsDue,
  needsTiebreaker,
  retryTimeOf,
} from './decisions.ts';
import { jitterMs } from './jitter.ts';

const sequence = fc.integer({ min: 0, max: 1_000 });

it("work beyond a pod's limit is requested again after an hour, or soon after a new scheduler has started", () => {
  const failed = (facts: object) => ({
    finishedAt: new Date(0).toISOString(),
    summary: { failure: { code: 'SPOOL_FULL', facts } },
  });
  expect(retryTimeOf(failed({}), 1, -1)).toBe(30_000);
  expect(retryTimeOf(failed({ podLimitBytes: 1 }), 1, -1)).toBe(3_600_000);
  expect(retryTimeOf(failed({ podLimitBytes: 1 }), 1, 5_000)).toBe(65_000);
});

describe('dueDelta', () => {
  it('requests a delta only of existing events, when the period is over or many events wait', () => {
    fc.assert(
      fc.property(sequence, fc.boolean(), sequence, (headSequence, periodIsOver, bytes) => {
        const cause = dueDelta({ headSequence, bytes }, { periodIsOver, bytesMax: 500 });
        expect(cause !== undefined).toBe(headSequence > 0 && (periodIsOver || bytes >= 500));
      }),
    );
  });

  it('gives the period as the cause when both apply', () => {
    const state = { headSequence: 9, bytes: 1_000 };
    expect(dueDelta(state, { periodIsOver: true, bytesMax: 500 })).toBe('period');
    expect(dueDelta(state, { periodIsOver: false, bytesMax: 500 })).toBe('bytes');
  });
});

describe('gcIsDue', () => {
  it('runs after a new full, and checks for leftovers now and then', () => {
    const options = { nowMs: 1_000, sweepEveryMs: 600, retryAfterMs: 300 };
    expect(gcIsDue({ lastFullMs: undefined, lastGcMs: undefined }, options)).toBe(false);
    expect(gcIsDue({ lastFullMs: 10, lastGcMs: undefined }, options)).toBe(true);
    expect(gcIsDue({ lastFullMs: 900, lastGcMs: 800 }, options)).toBe(true);
    expect(gcIsDue({ lastFullMs: 700, lastGcMs: 800 }, options)).toBe(false);
    expect(gcIsDue({ lastFullMs: 100, lastGcMs: 400 }, options)).toBe(true);
  });

  it('runs again for what it had to leave, even without a new full', () => {
    const options = { nowMs: 1_000, sweepEveryMs: 600, retryAfterMs: 300 };
    expect(gcIsDue({ lastFullMs: 100, lastGcMs: 700 }, options)).toBe(false);
    expect(gcIsDue({ lastFullMs: 100, lastGcMs: 700, leftWork: true }, options)).toBe(true);
    expect(gcIsDue({ lastFullMs: 100, lastGcMs: 701, leftWork: true }, options)).toBe(false);
  });

  it.each([
    [{ marked: { count: 2 }, waiting: 0, held: 0 }, true],
    [{ marked: { count: 0 }, waiting: 1, held: 0 }, true],
    [{ marked: { count: 0 }, waiting: 0, held: 1 }, true],
    [{ marked: { count: 0 }, waiting: 0, held: 0 }, false],
    [{ dryRun: true, marked: { count: 2 } }, false],
    [{ failure: { code: 'STORE_DENIED' } }, false],
    [{ marked: 'many', waiting: '1' }, false],
  ])('a collection that ended with %j leaves work: %s', (summary, expected) => {
    expect(leavesWork({ summary })).toBe(expected);
  });
});

describe('chainIsTooLong', () => {
  it('requires that both limits are exceeded, and a base', () => {
    const limits = { deltaBytesMin: 100, deltaRatio: 0.5 };
    expect(chainIsTooLong({ deltaBytes: 99, fullBytes: 10 }, limits)).toBe(false);
    expect(chainIsTooLong({ deltaBytes: 100, fullBytes: 10 }, limits)).toBe(true);
    expect(chainIsTooLong({ deltaBytes: 400, fullBytes: 1_000 }, limits)).toBe(false);
    expect(chainIsTooLong({ deltaBytes: 500, fullBytes: 1_000 }, limits)).toBe(true);
    expect(chainIsTooLong({ deltaBytes: 500, fullBytes: undefined }, limits)).toBe(false);
  });
});

describe('jitterMs', () => {
  it('is zero for a single cluster, and otherwise bounded, stable and spread', () => {
    const options = { clusters: 500, jitterMsMax: 60_000, periodMs: 1_200_000 };
    expect(jitterMs('a', { ...options, clusters: 1 })).toBe(0);
    const jitters = Array.from({ length: 500 }, (_, index) => jitterMs(`cluster-${index}`, options));
    expect(Math.max(...jitters)).toBeLessThan(60_000);
    expect(Math.min(...jitters)).toBeGreaterThanOrEqual(0);
    for (let tenth = 0; tenth < 10; tenth++) {
      const inTenth = jitters.filter((jitter) => Math.floor(jitter / 6_000) === tenth).length;
      expect(inTenth).toBeGreaterThan(25);
    }
    expect(jitterMs('cluster-7', options)).toBe(jitters[7]);
    expect(jitterMs('cluster-7', { ...options, periodMs: 1_000 })).toBeLessThan(500);
  });
});

describe('needsTiebreaker', () => {
  const full = (verdict: string | undefined, changes: object = {}) => ({
    version: 1 as const,
    taskId: 't',
    kind: 'full',
    cluster: 'prod',
    cause: 'schedule',
    attempt: 1,
    ok: true,
    worker: 'w',
    startedAt: '2026-11-20T09:00:00Z',
    finishedAt: '2026-11-20T09:00:01Z',
    summary: verdict === undefined ? {} : { edge: { verdict } },
    ...changes,
  });

  it('requests one after a failed edge, but not for the full that was requested because of it', () => {
    expect(needsTiebreaker(full('failed'))).toBe(true);
    expect(needsTiebreaker(full('failed', { cause: 'proof' }))).toBe(false);
    expect(needsTiebreaker(full('failed', { kind: 'delta' }))).toBe(false);
    for (const verdict of ['ok', 'open', undefined]) expect(needsTiebreaker(full(verdict))).toBe(false);
  });
});

describe('copyIsDue', () => {
  const MINUTE = 60_000;
  const at = (minute: number): string => new Date(minute * MINUTE).toISOString();
  const copy = (minute: number, changes: object = {}) => ({
    version: 1 as const,
    taskId: 'x',
    tick: at(minute),
    finishedAt: at(minute),
    ok: true,
    summary: {},
    ...changes,
  });
  const none = { lastFullMs: undefined, lastDeltaMs: undefined, lastMergeMs: undefined, lastCopy: undefined };
  const due = (state: object, nowMinute: number): boolean =>
    copyIsDue(
      { ...none, ...state },
      { nowMs: nowMinute * MINUTE, sweepEveryMs: 360 * MINUTE, retryAfterMs: 15 * MINUTE },
    );

  it('waits for a first full, and then copies at once', () => {
    expect(due({}, 100)).toBe(false);
    expect(due({ lastFullMs: MINUTE }, 100)).toBe(true);
  });

  it('requests a copy when there are new objects since the last successful one was scheduled, allowing for clock differences', () => {
    const lastFullMs = 10 * MINUTE;
    expect(due({ lastFullMs, lastCopy: copy(11) }, 12)).toBe(false);
    expect(due({ lastFullMs, lastDeltaMs: 12 * MINUTE, lastCopy: copy(11) }, 13)).toBe(true);
    expect(due({ lastFullMs, lastMergeMs: 12 * MINUTE, lastCopy: copy(11) }, 13)).toBe(true);
    expect(due({ lastFullMs, lastDeltaMs: 11 * MINUTE - 10_000, lastCopy: copy(11) }, 13)).toBe(true);
  });

  it('retries after a failure, however old the missing objects are', () => {
    expect(due({ lastFullMs: MINUTE, lastCopy: copy(50, { ok: false }) }, 51)).toBe(true);
  });

  it('runs again for what its retention had to leave, and now and then without a reason', () => {
    const marked = copy(11, { summary: { retention: { marked: { count: 2 }, waiting: 0, held: 0 } } });
    expect(due({ lastFullMs: MINUTE, lastCopy: marked }, 20)).toBe(false);
    expect(due({ lastFullMs: MINUTE, lastCopy: marked }, 26)).toBe(true);
    expect(due({ lastFullMs: MINUTE, lastCopy: copy(11) }, 26)).toBe(false);
    expect(due({ lastFullMs: MINUTE, lastCopy: copy(11) }, 371)).toBe(true);
  });
});

describe('mergeIsDue', () => {
  const at = (time: string): number => Date.parse(`2026-11-20T${time}Z`);
  const windows = { windowsMs: [300_000, 3_600_000], settleMs: 600_000, sweepEveryMs: 6 * 3_600_000 };
  const merged = (time: string, more: Partial<LastDone> = {}): LastDone => ({
    version: 1,
    taskId: 'merge',
    tick: new Date(at(time)).toISOString(),
    finishedAt: new Date(at(time)).toISOString(),
    ok: true,
    summary: {},
    ...more,
  });
  const isDue = (lastStored: string | undefined, lastMerge: LastDone | undefined, now: string): boolean =>
    mergeIsDue(
      { lastStoredMs: lastStored === undefined ? undefined : at(lastStored), lastMerge },
      { nowMs: at(now), ...windows },
    );

  it('is true when a window with deltas ended at least the waiting time ago', () => {
    expect(isDue('09:04:00', merged('09:10:00'), '09:14:59')).toBe(false);
    expect(isDue('09:04:00', merged('09:10:00'), '09:15:00')).toBe(true);
    expect(isDue('09:14:59', merged('09:10:00'), '09:15:00')).toBe(true);
  });

  it('is false once the windows of the last delta are merged, for each length', () => {
    expect(isDue('09:04:00', merged('09:15:00'), '09:20:00')).toBe(false);
    expect(isDue('09:04:00', merged('09:15:00'), '10:09:59')).toBe(false);
    expect(isDue('09:04:00', merged('09:15:00'), '10:10:00')).toBe(true);
    expect(isDue('09:04:00', merged('10:10:00'), '14:00:00')).toBe(false);
  });

  it('is true each time while deltas arrive, but only at the end of each smallest window', () => {
    expect(isDue('10:00:00', merged('09:55:00'), '10:00:00')).toBe(true);
    expect(isDue('10:01:00', merged('10:00:00'), '10:01:00')).toBe(false);
  });

  it('is true without earlier data, after a failure, with windows left over, and now and then', () => {
    expect(isDue(undefined, undefined, '09:00:00')).toBe(true);
    expect(isDue(undefined, merged('08:00:00'), '09:00:00')).toBe(false);
    expect(isDue(undefined, merged('08:00:00', { ok: false }), '09:00:00')).toBe(true);
    expect(isDue(undefined, merged('08:00:00', { summary: { skipped: 1 } }), '09:00:00')).toBe(true);
    expect(isDue(undefined, merged('08:00:00'), '14:00:00')).toBe(true);
  });
});

it.each([
  ['only deltas are marked', {}, 9_000_000],
  ['a full is marked', { marked: { count: 91, byKind: { delta: 90, full: 1 } } }, 0],
  ['earlier marks wait', { waiting: 1 }, 0],
  ['a reader holds objects', { held: 1 }, 0],
  ['the collection has failed', { kept: undefined }, 0],
])('the pause after a collection of 9,000 backups when %s', (_, differences, pauseMs) => {
  const [kept, marked] = [9_000, 90].map((count) => ({ count, byKind: { delta: count } }));
  expect(gcPauseMs({ summary: { kept, marked, waiting: 0, held: 0, ...differences } })).toBe(pauseMs);
});
