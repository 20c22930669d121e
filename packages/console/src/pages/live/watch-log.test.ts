import type { LiveChanges } from '@etcd-ops/http-api';
import { expect, test } from 'vitest';
import { EMPTY_LOG, LOG_MAX, withChanges, withWaiting } from './watch-log.ts';

const changesOf = (revision: number, count = 1): LiveChanges => ({
  revision,
  lost: 0,
  isGap: false,
  changes: Array.from({ length: count }, () => ({ revision, key: 'a', action: 'changed', bytes: 1 })),
});

test('shows the newest change first, and keeps what comes during a pause', () => {
  const log = withChanges(withChanges(EMPTY_LOG, changesOf(2)), changesOf(3));
  expect(log.shown.map((entry) => 'change' in entry && entry.change.revision)).toEqual([3, 2]);
  const paused = withChanges({ ...log, isPaused: true }, changesOf(4));
  expect(paused.shown).toEqual(log.shown);
  expect(paused.waiting).toHaveLength(1);
  expect(withWaiting(paused).shown.map((entry) => 'change' in entry && entry.change.revision)).toEqual([4, 3, 2]);
});

test('counts the rows that a long pause or a long log pushes out', () => {
  const full = withChanges(EMPTY_LOG, changesOf(2, LOG_MAX));
  expect([full.dropped, withChanges(full, changesOf(3, 7)).dropped]).toEqual([0, 7]);
  const paused = withChanges({ ...full, isPaused: true }, changesOf(3, LOG_MAX + 5));
  expect([paused.waiting.length, paused.dropped]).toEqual([LOG_MAX, 0]);
  expect(withWaiting(paused).dropped).toBe(LOG_MAX + 5);
});

test('marks missing changes where they belong', () => {
  const compacted = withChanges(withChanges(EMPTY_LOG, changesOf(2)), { ...changesOf(9, 0), isGap: true });
  expect(withChanges(compacted, { ...changesOf(10), revision: 12, lost: 7 }).shown).toMatchObject([
    { gap: { after: 9, upTo: 12, lost: 7 } },
    { change: { revision: 10 } },
    { gap: { after: 2, upTo: 9, lost: undefined } },
    { change: { revision: 2 } },
  ]);
});
