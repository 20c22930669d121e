import type { ClusterReport } from '@etcd-ops/bus';
import type { StoreSpec } from '@etcd-ops/core';
import { expect, test } from 'vitest';
import { problemInOneLine } from './describe-problem.ts';
import { groupOf } from './group-problems.ts';
import { judgeCluster } from './judge-cluster.ts';
import { locateStore, withStoreOutages } from './report/store-outages.ts';

const nowMs = Date.parse('2026-11-20T12:00:00Z');
const ago = (seconds: number): string => new Date(nowMs - seconds * 1_000).toISOString();
const s3 = (bucket: string, endpoint: string, prefix = 'etcd'): StoreSpec => ({
  provider: 'S3',
  bucket,
  endpoint,
  prefix,
});

const LAST = { full: { at: ago(900), ok: true }, gc: { at: ago(30), ok: true } };

/** A cluster whose changes have waited for ten minutes, with the codes of its failed tasks. */
function late(cluster: string, store: StoreSpec, codes: Record<string, string> = {}): ClusterReport {
  return {
    cluster,
    store: locateStore(store),
    destinations: [{ name: 'far', periodMs: 60_000, store: locateStore(s3('copies', 'far.example')) }],
    capture: { at: ago(1), watching: true, timeline: 1, revision: 90, headRevision: 90 },
    durable: { timeline: 1, revision: 50, at: ago(600) },
    last: LAST,
    schedules: { timezone: 'UTC', full: '@daily', deltaPeriodMs: 10_000, gcPeriodMs: 60_000 },
    failures: Object.entries(codes).map(([of, code]) => ({ of, code, at: ago(20), message: `${cluster} failed` })),
  };
}

function clustersByStore(reports: ClusterReport[]): Record<string, string> {
  const all = withStoreOutages(reports).flatMap((report) =>
    judgeCluster({ report }, { nowMs }).problems.map((problem) => ({
      ...groupOf(problem, report),
      name: report.cluster,
    })),
  );
  const groups = [...Map.groupBy(all, ({ key }) => key).values()];
  return Object.fromEntries(groups.map((group) => [group[0]!.store ?? 'none', group.map(({ name }) => name).join('')]));
}

test('an outage joins all buckets, folders and tasks of a server, but no other server or failure', () => {
  expect(
    clustersByStore([
      late('a', s3('one', 'https://eu.example/', 'a'), { delta: 'STORE_UNREACHABLE', 'copy.far': 'STORE_UNREACHABLE' }),
      late('b', s3('two', 'eu.example'), { full: 'STORE_BUSY' }),
      late('c', s3('one', 'https://user:secret@eu.example')),
      late('d', s3('one', 'eu.example'), { delta: 'STORE_CREDENTIALS' }),
      late('e', s3('one', 'us.example'), { 'copy far': 'STORE_UNREACHABLE' }),
    ]),
  ).toEqual({ 'eu.example': 'aabc', 's3://one (eu.example)': 'd', 'far.example': 'e', none: 'e' });
});

test('a failure explains no other cluster once the store has taken a backup', () => {
  const store = s3('one', 'eu.example');
  const stored = {
    ...late('b', store),
    last: { ...LAST, delta: { at: ago(5), ok: true, bytes: 9 } },
    destinations: [],
  };
  expect(clustersByStore([late('a', store, { full: 'STORE_BUSY' }), stored])).toEqual({ 'eu.example': 'a', none: 'b' });
});

test('NATS is suspected only while it is not seen to take changes', () => {
  const adviceFor = (report: ClusterReport) =>
    problemInOneLine(judgeCluster({ report }, { nowMs }).problems[0]!, { language: 'en' });
  const queued = late('a', s3('one', 'eu.example'));
  expect(adviceFor(queued)).not.toContain('restart nats-server');
  expect(adviceFor({ ...queued, capture: { ...queued.capture!, lagMs: 500_000 } })).toContain('restart nats-server');
});
