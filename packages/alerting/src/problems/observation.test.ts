import type { CaptureFacts, ClusterReport } from '@etcd-ops/bus';
import { expect, test } from 'vitest';
import { judgeClusters } from './observation.ts';

const at = '2026-11-20T06:00:00Z';
const etcd = { at, members: [{ name: 'm1', version: '3.6.0' }], alarms: [] };
const started: CaptureFacts = { at, watching: true };
const unread: ClusterReport = {
  cluster: 'prod',
  watcher: 'w',
  capture: { ...started, etcd },
  last: { full: { at, ok: true } },
  schedules: { timezone: 'UTC', full: '@daily', deltaPeriodMs: 10_000, gcPeriodMs: 60_000 },
  failures: [],
};
const well: ClusterReport = { ...unread, repository: { at, invariants: { chain: 'yes' }, problems: [] } };
const IDS = ['member-down', 'backup-fails', 'gap'];

test.each<[string, ClusterReport[], string[], boolean]>([
  ['all is known', [well], IDS, true],
  ['the repository is not read yet', [unread], ['member-down', 'backup-fails'], false],
  ['the members are not asked yet', [{ ...well, capture: started }], ['backup-fails'], true],
  ['the capture only begins', [{ ...well, capture: { at, watching: false } }], [], false],
  [
    'etcd is frozen behind an open watch',
    [{ ...well, capture: { ...started, etcd: { ...etcd, silentSince: at } } }],
    [],
    false,
  ],
  ['a delta fails', [{ ...well, failures: [{ of: 'delta', at, code: 'STORE_FAILED', message: 'No' }] }], IDS, false],
  ['the cluster was removed', [{ ...well, cluster: 'other' }], IDS, true],
  ['no cluster is known', [], [], false],
])('which problems can end, and whether the heartbeat is called, when %s', (_, lines, ending, isCurrent) => {
  const observation = judgeClusters(
    lines.map((report) => ({ report })),
    undefined,
    Date.parse(at),
  );
  expect(IDS.filter((id) => observation.wouldShow({ cluster: 'prod', id }))).toEqual(ending);
  expect(observation.isCurrent).toBe(isCurrent);
});

test('a failure is shared only if it is of a store that another cluster uses', () => {
  const buckets = Object.entries({ a: 's3://eu', b: 's3://eu', c: 's3://us' });
  const clusters = buckets.map(([cluster, bucket]) => ({ report: { ...well, cluster, store: { bucket } } }));
  const { isShared } = judgeClusters(clusters, undefined, Date.parse(at));
  const fails = (cluster: string, code: string) =>
    isShared!({ cluster, problem: { id: 'backup-fails', facts: { failure: { of: 'full', code, message: 'No' } } } });
  expect([fails('a', 'STORE_DENIED'), fails('c', 'STORE_DENIED'), fails('a', 'ETCD_DENIED')]).toEqual([
    true,
    false,
    false,
  ]);
});

test.for(['webhook', 'heartbeat'])(
  'a refused %s is one finding of the fleet, and stops no calls of its own',
  (channel) => {
    const undelivered = [{ channel, since: at, reason: 'It answers 410' }];
    const clusters = ['a', 'b'].map((cluster) => ({ report: { ...well, cluster, undelivered } }));
    const { findings, isCurrent } = judgeClusters(clusters, undefined, Date.parse(at));
    expect(findings.map(({ cluster, problem }) => [cluster, problem.id])).toEqual([[undefined, 'alerts-undelivered']]);
    expect(isCurrent).toBe(channel === 'heartbeat');
  },
);
