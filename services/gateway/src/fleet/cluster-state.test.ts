import type { ClusterReport } from '@etcd-ops/bus';
import { judgeCluster } from '@etcd-ops/health';
import { expect, test } from 'vitest';
import { clusterState } from './cluster-state.ts';

const at = '2026-12-20T03:12:00.000Z';
const stored = { at, timeline: 1, revision: 5 };
const capture = { ...stored, watching: true };
const FINE: ClusterReport = {
  cluster: 'prod',
  watcher: 'w',
  capture,
  durable: stored,
  last: { full: { at, ok: true } },
  schedules: { timezone: 'UTC', full: '@daily', deltaPeriodMs: 10_000, gcPeriodMs: 60_000 },
  failures: [],
};
const failure = (of: string) => ({ of, at, code: 'STORE_DENIED', message: 'no' });
const etcd = { at, members: [{ name: 'a', version: '3.6.0' }, { name: 'b' }, { name: 'c' }], alarms: [] };
const lostKeys = { before: 900, now: 3 };

test.for<[string, Partial<ClusterReport>, object]>([
  ['nothing is wrong', {}, { state: 'fine' }],
  [
    'the quorum is lost, and deltas fail',
    { capture: { ...capture, etcd }, failures: [failure('delta')] },
    { state: 'no-quorum', counts: [1, 3] },
  ],
  [
    'the members have split',
    { capture: { ...capture, etcd: { ...etcd, sides: [['a'], ['b']] } } },
    { state: 'corrupt' },
  ],
  [
    'deltas fail beside another task',
    { failures: [failure('gc'), failure('delta')] },
    { state: 'backup-fails', failure: failure('delta') },
  ],
  [
    'the repository is gone',
    { capture: { ...capture, repositoryGoneSince: at } },
    { state: 'backup-fails', since: at },
  ],
  [
    'a snapshot has lost most keys',
    { last: { full: { at, ok: true, lostKeys } } },
    { state: 'keys-lost', counts: [3, 900] },
  ],
  [
    'only the repository shows a loss',
    { repository: { at, problems: [{ id: 'keys-lost', facts: {} }] } },
    { state: 'fine' },
  ],
])('the state of a cluster when %s', ([, fields, expected]) => {
  const [report, nowMs] = [{ ...FINE, ...fields }, Date.parse(at)];
  expect(clusterState(judgeCluster({ report }, { nowMs }).problems, report, nowMs)).toMatchObject(expected);
});
