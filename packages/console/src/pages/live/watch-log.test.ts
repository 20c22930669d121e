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
  expect(log.shown.map(({ revision }) => revision)).toEqual([3, 2]);
  const paused = withChanges({ ...log, isPaused: true }, changesOf(4));
  expect(paused.shown).toEqual(log.shown);
  expect(paused.waiting).toHaveLength(1);
  expect(withWaiting(paused).shown.map(({ revision }) => revision)).toEqual([4, 3, 2]);
});

test('counts what a long pause pushes out, and keeps the marks of the server', () => {
  const paused = withChanges({ ...EMPTY_LOG, isPaused: true }, changesOf(2, LOG_MAX + 5));
  expect([paused.waiting.length, paused.lost]).toEqual([LOG_MAX, 5]);
  const told = withChanges(paused, { ...changesOf(9, 0), lost: 7, isGap: true });
  expect(withWaiting(told)).toMatchObject({ lost: 12, isGap: true, revision: 9 });
});
