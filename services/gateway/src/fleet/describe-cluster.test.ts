import type { ClusterReport } from '@etcd-ops/bus';
import { expect, test } from 'vitest';
import { describeDetails } from './describe-cluster.ts';

const NOW = Date.parse('2026-11-20T12:00:00Z');
const iso = (secondsAgo: number): string => new Date(NOW - secondsAgo * 1_000).toISOString();

test('a mirror that has stopped reporting is silent, whatever its last state was', () => {
  const schedules = { timezone: 'UTC', full: '0 * * * *', deltaPeriodMs: 10_000, gcPeriodMs: 60_000 };
  const report = { version: 1, state: 'following', target: 'https://b:2379', behindRevisions: 2, lagMs: 300 } as const;
  const line: ClusterReport = {
    cluster: 'prod',
    last: {},
    schedules,
    failures: [],
    mirrors: [
      { ...report, name: 'live', at: iso(4), compared: { at: iso(600), differences: 1 } },
      { ...report, name: 'lost', at: iso(90) },
    ],
  };
  const describe = (): never => {
    throw new Error('there is no failure');
  };
  const { mirrors } = describeDetails(line, {
    atMs: NOW,
    running: [],
    wording: { describe, language: 'en', flags: [] },
  });
  const shown = { target: 'https://b:2379', behindRevisions: 2, lagMs: 300 };
  expect(mirrors).toEqual([
    { ...shown, name: 'live', state: 'following', at: iso(4), differences: 1, comparedAt: iso(600) },
    { ...shown, name: 'lost', state: 'silent', at: iso(90) },
  ]);
});

test('members are not shown as answering when the answer is old, or the capture has lost them since', () => {
  const schedules = { timezone: 'UTC', full: '0 * * * *', deltaPeriodMs: 10_000, gcPeriodMs: 60_000 };
  const detailsOf = (askedAgo: number, capture: object = {}) => {
    const etcd = { at: iso(askedAgo), members: [{ name: 'a', version: '3.5.21', latencyMs: 13.4 }], alarms: [] };
    const facts = { at: iso(2), watching: true, revision: 5, headRevision: 5, etcd, ...capture };
    const line: ClusterReport = { cluster: 'prod', last: {}, schedules, failures: [], capture: facts };
    const describe = () => ({ message: '', why: '', remedy: '' });
    return describeDetails(line, { atMs: NOW, running: [], wording: { describe, language: 'en', flags: [] } });
  };
  expect(detailsOf(100)).not.toHaveProperty('isSilent');
  expect(detailsOf(480)).toMatchObject({ isSilent: true, seenAt: iso(480) });
  const lost = detailsOf(30, {
    watching: false,
    failure: { code: 'ETCD_UNREACHABLE', message: 'refused', at: iso(5) },
  });
  expect(lost.isSilent).toBe(true);
  expect(lost.cluster).not.toHaveProperty('behind');
});

test.for<[string, object | undefined, number, boolean | undefined]>([
  ['a watcher that keeps up', {}, 10_000, true],
  ['a paused watcher', { watching: false }, 10_000, false],
  ['a watcher that lags', { lagMs: 600_000 }, 10_000, false],
  ['a watcher that no longer reports', { at: iso(600) }, 10_000, undefined],
  ['no report', undefined, 10_000, undefined],
  ['no deltas', undefined, 0, false],
])('whether changes are captured, with %s', ([, facts, deltaPeriodMs, isCapturing]) => {
  const schedules = { timezone: 'UTC', full: '0 * * * *', deltaPeriodMs, gcPeriodMs: 60_000 };
  const capture = facts && { capture: { at: iso(2), watching: true, ...facts } };
  const line: ClusterReport = { cluster: 'prod', last: {}, schedules, failures: [], ...capture };
  const describe = () => ({ message: '', why: '', remedy: '' });
  const { cluster } = describeDetails(line, {
    atMs: NOW,
    running: [],
    wording: { describe, language: 'en', flags: [] },
  });
  expect(cluster.isCapturing).toBe(isCapturing);
});
