import { judgeCluster, type HealthProblem, type LastStored } from '@etcd-ops/health';
import type { TaskResult } from '@etcd-ops/bus';
import { createMetrics } from '@etcd-ops/service-kit';
import { expect, test } from 'vitest';
import { soundReport } from '../testing/surveys.ts';
import { noteResult } from './history-metrics.ts';
import { createHistoryMetrics } from './alert-metrics.ts';
import { forgetLastStored, noteLastStored, noteLosses } from './repository-metrics.ts';

const FULL = { cluster: 'prod', kind: 'full' } as const;
const STORED: LastStored = { full: { timeMs: 20_000, revision: 7, bytes: 100 }, provenMs: 30_000, beganMs: 10_000 };

function fixture() {
  const metrics = createMetrics('test');
  metrics.addCluster('prod');
  const series = async (): Promise<string[]> =>
    [...(await metrics.text()).matchAll(/^etcdops_last_(success|revision|proof|start)\w*\{.*="(\w+)"\} (\d+)$/gm)]
      .filter(([, , label]) => ['full', 'delta', 'ok', 'failed', 'first'].includes(label!))
      .map((match) => match.slice(1).join(' '));
  return { gauges: createHistoryMetrics(metrics), series };
}

test('what is unknown has no series, and 0 means that the repository has none', async () => {
  const { gauges, series } = fixture();
  expect(await series()).toEqual([]);
  noteLastStored(gauges, 'prod', { ...STORED, proofFailedMs: 0 });
  expect(await series()).toEqual([
    'success full 20',
    'revision full 7',
    'start first 10',
    'proof ok 30',
    'proof failed 0',
  ]);
  forgetLastStored(gauges);
  expect(await series()).toEqual([]);
});

test.for([
  ['a task that ended after the reading', 21, ['success full 21', 'revision full 900']],
  ['the backup of another host, also with a lower revision', 19, ['success full 20', 'revision full 7']],
] as const)('the later one counts: %s', async ([, taskSeconds, expected]) => {
  const { gauges, series } = fixture();
  gauges.success.set(FULL, taskSeconds);
  gauges.revision.set(FULL, 900);
  noteLastStored(gauges, 'prod', STORED);
  expect((await series()).slice(0, 2)).toEqual(expected);
});

test('a failed task has a success to be compared with, until the repository shows the true one', async () => {
  const { gauges, series } = fixture();
  noteResult(gauges, { ...FULL, ok: false, summary: {}, finishedAt: new Date(40_000).toISOString() } as TaskResult);
  expect(await series()).toEqual(['success full 0']);
  noteLastStored(gauges, 'prod', STORED);
  expect(await series()).toContain('success full 20');
});

test('the times of a gap and of a loss follow the problems, and an unread repository ends no loss', () => {
  const { gauges } = fixture();
  const [cluster, nowMs, at] = ['prod', 90_000, (seconds: number) => new Date(seconds * 1_000).toISOString()];
  const timesWith = (facts: Parameters<typeof judgeCluster>[0]) => {
    noteLosses(gauges, cluster, judgeCluster(facts, { nowMs }));
    return [gauges.lost.value({ cluster, what: 'keys' }), gauges.started.value({ cluster, cause: 'gap' })];
  };
  const found: HealthProblem[] = [
    { id: 'keys-lost', since: at(10), facts: { keys: 1, keysBefore: 90, foundAt: at(20) } },
    { id: 'gap', since: at(30), facts: { count: 1, after: 5, endedAt: at(40) } },
  ];
  const report = soundReport(nowMs);
  expect([{ report }, { report, found }, {}, { report }].map(timesWith)).toEqual([
    [undefined, undefined],
    [20, 40],
    [20, 40],
    [0, 40],
  ]);
});
