import { expect, test } from 'vitest';
import { ValueError } from '../usage-error.ts';
import { historyOfAutoCompaction, parseHistory, parseQuota } from './history.ts';

test.each([
  ['ALL', { kind: 'all' }],
  ['cluster', { kind: 'cluster' }],
  ['0', { kind: 'none' }],
  ['0s', { kind: 'none' }],
  ['1h30m', { kind: 'duration', ms: 5_400_000 }],
  ['5 minutes', { kind: 'duration', ms: 300_000 }],
  ['10,000', { kind: 'revisions', count: 10_000 }],
  ['500 revisions', { kind: 'revisions', count: 500 }],
])('reads the history %s', (text, wanted) => {
  expect(parseHistory(text)).toEqual(wanted);
});

test.each(['', 'some', '-5', '1.5', '10MB'])('refuses the history "%s"', (text) => {
  expect(() => parseHistory(text)).toThrow(/cluster, all, none/);
});

test("etcd's auto compaction settings mean what they mean to etcd", () => {
  expect(historyOfAutoCompaction('periodic', '8')).toBe('8h');
  expect(historyOfAutoCompaction('periodic', '30m')).toBe('30m');
  expect(historyOfAutoCompaction('revision', '1000')).toBe('1000');
  expect(historyOfAutoCompaction('revision', '0')).toBe('all');
  expect(historyOfAutoCompaction('periodic', '0s')).toBe('all');
  expect(() => historyOfAutoCompaction('revision', '30m')).toThrow(ValueError);
});

test('a negative quota turns it off', () => {
  expect(['8Gi', '0', '-1'].map(parseQuota)).toEqual([8 * 2 ** 30, 0, -1]);
});

test.for([' ', '1'])('a long run of %j in a duration or a number is refused in linear time', (run) => {
  expect(() => parseHistory(`1${run.repeat(1_000_000)}!`)).toThrow(ValueError);
});
