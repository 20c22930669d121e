import { EtcdOpsError } from '@etcd-ops/core';
import { ManualClock } from '@etcd-ops/core/testing';
import { partialObservation } from '@etcd-ops/alerting';
import { WriterWait } from '@etcd-ops/service-kit';
import { expect, test } from 'vitest';
import { markingExpectedDelay } from './expected-delay.ts';

const OBSERVED = partialObservation([
  { cluster: 'prod', problem: { id: 'not-stored', facts: {} } },
  { cluster: 'prod', problem: { id: 'etcd-unreachable', facts: {} } },
]);

test.for<[string, EtcdOpsError | undefined, number, string[]]>([
  ['at the end of the longest wait', new WriterWait(), 105, ['not-stored']],
  ['when the wait goes on and on', new WriterWait(), 181, []],
  ['while the store itself is busy', new EtcdOpsError('STORE_BUSY', { message: 'HTTP 503' }), 0, []],
  ['without a hold', undefined, 0, []],
])('the expected problems %s', ([, pause, seconds, expected]) => {
  const clock = new ManualClock(0);
  const mark = markingExpectedDelay(() => pause, clock);
  mark(OBSERVED);
  clock.skip(seconds * 1_000);
  const { findings } = mark(OBSERVED);
  expect(findings).toMatchObject(OBSERVED.findings);
  expect(findings.flatMap(({ problem, isExpected }) => (isExpected === true ? problem.id : []))).toEqual(expected);
});

test('the alert of a failed task is not resolved before the tasks run again', () => {
  const resolves = (pause: EtcdOpsError | undefined, id: string): boolean => {
    const mark = markingExpectedDelay(() => pause, new ManualClock(0));
    return mark({ ...OBSERVED, wouldShow: () => true }).wouldShow({ cluster: 'prod', id });
  };
  expect(resolves(new WriterWait(), 'backup-fails')).toBe(false);
  expect(resolves(new WriterWait(), 'etcd-unreachable')).toBe(true);
  expect(resolves(undefined, 'backup-fails')).toBe(true);
});
