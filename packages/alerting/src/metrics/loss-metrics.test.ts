import type { TaskResult } from '@etcd-ops/bus';
import { createMetrics } from '@etcd-ops/service-kit';
import { expect, test } from 'vitest';
import { LossMetrics } from './loss-metrics.ts';
import { createHistoryMetrics } from './alert-metrics.ts';

const BUMPED = 6_001_000;

function result(kind: string, summary: Record<string, unknown>, { minute = 0, ok = true } = {}): TaskResult {
  const at = new Date(Date.UTC(2026, 10, 20, 6, minute)).toISOString();
  const task = { version: 1, taskId: 'x', cluster: 'prod', attempt: 1, worker: 'w' } as const;
  return { ...task, kind, startedAt: at, finishedAt: at, ok, summary };
}

/** Returns the last label of each metric that is set to a time of these results, in seconds. */
async function alarmsAfter(results: TaskResult[]): Promise<string[]> {
  const metrics = createMetrics('test');
  metrics.addCluster('prod');
  const losses = new LossMetrics(createHistoryMetrics(metrics));
  for (const one of results) losses.note(one);
  const lines = (await metrics.text()).matchAll(/^etcdops_last_(?:start|loss)_.*="(\w+)"\} 17951\d{5}$/gm);
  return [...lines].map(([, label]) => label!).toSorted();
}

const full = (timeline: number, revision: number, more: object = {}) => result('full', { timeline, revision, ...more });
const GAP = { cause: 'gap', timeline: 1, after: 90, revision: BUMPED };
const jump = result('delta', { starts: [GAP] });
const bumpIn = (timeline: number, revision = 90) => ({ origins: [{ timeline, revision, startsAt: BUMPED }] });
const bumpOf = (revision: number) => full(1, BUMPED, bumpIn(1, revision));

test.for<[string, TaskResult[], boolean]>([
  ['that waits for its full', [full(1, 90), jump, result('delta', {}, { minute: 9 })], false],
  ['of a restore', [jump, bumpOf(90)], false],
  ['of a restore whose full came first', [bumpOf(0), jump], false],
  ['of a compaction', [jump, full(1, BUMPED)], true],
  ['of a compaction whose full came first', [full(1, BUMPED), jump], true],
  ['of a member that had more than was captured', [jump, bumpOf(91)], true],
  ['before a fork with the same bump', [jump, full(2, BUMPED, bumpIn(2))], true],
  ['in a timeline without a full', [full(1, 500), result('delta', { starts: [{ ...GAP, timeline: 2 }] })], false],
  ['that was caught up', [result('delta', { starts: [{ ...GAP, cause: 'caught-up' }] }), full(1, BUMPED)], false],
  ['before an older full and a failed delta', [jump, full(1, 90), result('delta', {}, { ok: false })], false],
  ['before a fork', [jump, full(2, 1)], true],
  ['whose full fails', [jump, result('full', {}, { ok: false })], true],
  ['whose full does not come', [jump, result('delta', {}, { minute: 10 })], true],
  ['of a compaction, which a restore follows', [jump, full(1, BUMPED), bumpOf(90)], true],
])('a jump %s', async ([, results, isGap]) => {
  expect(await alarmsAfter(results)).toEqual(isGap ? ['gap'] : []);
});

const lostKeys = { before: 80, now: 0 };
const emptied = [full(1, 90), full(2, 1, { keys: 0, lostKeys, otherCluster: { before: 'a', now: 'b' } })];
const deleted = [full(2, 90), full(2, 91, { keys: 0, lostKeys })];
const inPlace = { timeline: 2, revision: 0, startsAt: BUMPED };
const recovery = [{ ...inPlace, source: { timeline: 1, revision: 90 } }];

test.for<[string, TaskResult[], string[]]>([
  ['an empty etcd', emptied, ['cluster', 'keys']],
  ['clients that fill it again', [...emptied, full(2, 99, { keys: 98 })], ['cluster', 'keys']],
  ['a restore of other data', [...emptied, full(2, BUMPED, { keys: 80, origins: [inPlace] })], ['cluster', 'keys']],
  ['a recovery with a bump', [...emptied, full(2, BUMPED, { keys: 80, origins: recovery })], []],
  ['a recovery of a few keys', [...emptied, full(2, BUMPED, { keys: 9, origins: recovery })], ['keys']],
  ['a recovery that forks', [...emptied, full(3, 90, { keys: 80, origins: [{ ...inPlace, timeline: 1 }] })], []],
  ['a mass deletion', [...deleted, full(2, 92, { keys: 1 })], ['keys']],
  [
    'an undelete, when the history begins with the loss',
    [full(1, 91, { keys: 0, lostKeys }), full(1, 92, { keys: 80 })],
    [],
  ],
  ['a full that counted no keys', [...deleted, full(2, 92)], ['keys']],
  ['an undelete', [...deleted, full(2, 92, { keys: 80 })], []],
])('the alarms of a loss after %s', async ([, results, alarms]) => {
  expect(await alarmsAfter(results)).toEqual(alarms);
});
