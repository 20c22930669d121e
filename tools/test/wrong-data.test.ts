// oxlint-disable vitest/no-standalone-expect -- the errors of these assertions are the inputs of the tests
import { deepStrictEqual } from 'node:assert';
import { expect, test } from 'vitest';
import { wholeError, type ReportedError } from './test-errors.ts';
import { mayBeOfData } from './wrong-data.ts';

const result = { exitCode: 5, stderr: 'no uploader stored the keys', revision: 51, warnings: [], elapsedMs: 9_000 };
const found = ['a'];

function thrownBy(assertion: () => void): unknown {
  try {
    assertion();
  } catch (error) {
    return error;
  }
  throw new Error('The assertion holds.');
}

const ofRevision = thrownBy(() => expect(result.revision).toBe(73));
const ofUnknownSubject = thrownBy(() => expect(found).toEqual(['a', 'b']));
const withPrintedLog = thrownBy(() => expect(found, result.stderr).toEqual([]));
const ofBoth = thrownBy(() =>
  expect(result).toMatchObject({
    warnings: [],
    revision: 73,
  }),
);
const ofNode = thrownBy(() => deepStrictEqual(found, []));
const ofDamage = thrownBy(() => expect(result.exitCode - 1).toBe(0));
const ofExitCode = thrownBy(() => expect(result.exitCode, result.stderr).toBe(0));
const ofLog = thrownBy(() => expect(result.stderr).toContain('all keys are restored'));
const ofTime = thrownBy(() => expect(result.elapsedMs).toBeLessThan(3_000));

test.for<[string, unknown]>([
  ['another revision', ofRevision],
  ['a comparison of anything unknown', ofUnknownSubject],
  ['a comparison that prints a log', withPrintedLog],
  ['a revision beside warnings', ofBoth],
  ['an assertion of Node', ofNode],
  ['an assertion without a stack', { name: 'AssertionError', message: 'expected 1 to be 2' }],
  ['the exit code of damage', ofDamage],
  ['a failed proof', new Error('etcd-ops verify has ended with 11:\n')],
  ['damage that the product reports', Object.assign(new Error('It cannot be read'), { code: 'DELTA_DAMAGED' })],
  ['a write that never arrives', new Error('Not within 60000 ms: the backups of prod end at 51, before 73')],
  ['a comparison inside a wait', new Error('Not within 60000 ms', { cause: ofUnknownSubject })],
  ['a comparison behind a failed clean-up', new SuppressedError(new Error('It timed out'), ofRevision)],
  ['a comparison among other errors', new AggregateError([ofTime, ofRevision])],
])('%s may be wrong or lost data', ([, error]) => {
  expect(mayBeOfData('a.e2e.test.ts', error as ReportedError)).toBe(true);
});

test.for<[string, unknown]>([
  ['a command that gave up', new Error('etcd-ops undelete has ended with 5:\nno uploader stored the keys within 3 s')],
  ['a program that failed', new Error('Command failed: /srv/data/etcdctl get --keys-only')],
  ['the timeout of a test', new Error('Test timed out in 360000ms.')],
  ['a wait in vain', new Error('Not within 60000 ms: it answered false', { cause: new Error('it answered false') })],
  ['another exit code', ofExitCode],
  ['another log', ofLog],
  ['a longer time', ofTime],
])('%s says nothing about data', ([, error]) => {
  expect(mayBeOfData('a.e2e.test.ts', error as ReportedError)).toBe(false);
});

test('in a drill, only a server that did not answer says nothing about data', () => {
  const verdicts = ['delta 7 overlaps delta 8', 'connect ECONNREFUSED'].map((message) =>
    mayBeOfData('storm.chaos.test.ts', { message: 'round 3', cause: { message } }),
  );
  expect(verdicts).toEqual([true, false]);
});

test('a whole error has all lines, the difference and each cause once', () => {
  const inner = { name: 'AssertionError', message: 'unequal', diff: '- 1\n+ 2', cause: {} };
  inner.cause = inner;
  const stack = 'Error\n    at run (/a.ts:1:2)\n    at file:///node_modules/b.js:3:4';
  expect(wholeError({ message: 'first\nsecond', stack, cause: inner })).toBe(
    'Error: first\nsecond\n    at run (/a.ts:1:2)\nCaused by AssertionError: unequal\n- 1\n+ 2',
  );
});
