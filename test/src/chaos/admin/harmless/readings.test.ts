import { expect, test } from 'vitest';
import { describeReports } from './judge.ts';
import { readCommand, type Listed } from './readings.ts';

const GOOD = { current: 'good', restorable: 'good', etcd: 'good', intact: 'good' } as const;
const LATE = { id: 'not-stored', severity: 'warning', message: 'Late.' } as const;
const WARNING: Listed = { verdict: 'warning', outcomes: { ...GOOD, current: 'warning' }, problems: [LATE] };
const CRITICAL: Listed = { verdict: 'critical', outcomes: { ...GOOD, current: 'critical' } };
const FAILED: Listed = { verdict: 'warning', findings: [{ id: 'store.write', level: 'fail', why: 'Denied.' }] };

function read(exitCode: number, listed: Listed): string {
  const { reports, failure } = readCommand({ exitCode, stdout: JSON.stringify(listed), stderr: '' });
  return failure === undefined ? describeReports(reports) : 'unusable';
}

test.for<[string, Listed, number, number]>([
  ['all is well', { verdict: 'good', outcomes: GOOD }, 0, 8],
  ['unknown etcd', { verdict: 'unknown', outcomes: { ...GOOD, etcd: 'unknown' } }, 0, 8],
  ['warning not-stored', WARNING, 0, 8],
  ['warning verdict', { verdict: 'warning', outcomes: GOOD }, 0, 8],
  ['critical current', CRITICAL, 8, 0],
  ['critical current prod', { verdict: 'critical', clusters: [{ cluster: 'prod', ...CRITICAL }] }, 8, 0],
  ['failure store.write', FAILED, 9, 0],
  ['blind exit-10', {}, 10, 0],
])('"%s" is read only with the exit code that belongs to it', ([said, listed, rightCode, wrongCode]) => {
  expect(read(rightCode, listed)).toBe(said);
  expect(read(wrongCode, listed)).toBe('unusable');
});

test('a critical problem under a milder verdict is unusable', () => {
  expect(read(8, { ...WARNING, problems: [{ ...LATE, severity: 'critical' }] })).toBe('unusable');
});
