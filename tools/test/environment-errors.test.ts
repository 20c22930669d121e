// oxlint-disable vitest/no-standalone-expect -- the errors of these assertions are the inputs of the tests
import { deepStrictEqual } from 'node:assert';
import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import { expect, test } from 'vitest';
import { eventually } from '../../packages/local-servers/src/eventually.ts';
import { freePorts } from '../../packages/local-servers/src/free-port.ts';
import { ServerStartError } from '../../packages/local-servers/src/server-start-error.ts';
import { isEnvironmentError } from './environment-errors.ts';
import { wholeError } from './test-errors.ts';

async function errorFrom(work: () => unknown): Promise<Error> {
  try {
    await work();
  } catch (error) {
    return error as Error;
  }
  throw new Error('It has not failed.');
}

const [port] = (await freePorts(1)) as [number];
const connectInVain = () => once(connect(port, '127.0.0.1'), 'connect');
const refused = await errorFrom(connectInVain);
const assertion = await errorFrom(() => expect(['a']).toEqual(['a', 'b']));
const timedOut = await errorFrom(() => eventually(() => false, { timeoutMs: 0 }));

async function listenTwice(): Promise<void> {
  await using first = createServer().listen(port, '127.0.0.1');
  await once(first, 'listening');
  await once(createServer().listen(port, '127.0.0.1'), 'listening');
}

test.for<[string, unknown]>([
  ['a refused connection', refused],
  ['a refused request', await errorFrom(() => fetch(`http://127.0.0.1:${port}`))],
  ['a busy port', await errorFrom(listenTwice)],
  ['a server that did not start', new ServerStartError('MinIO did not start', { cause: timedOut })],
  ['a refused connection in a test and in its clean-up', new SuppressedError(refused, refused)],
])('%s is an error of the environment', ([, error]) => {
  expect(isEnvironmentError(error)).toBe(true);
});

test.for<[string, unknown]>([
  ['a failed comparison', assertion],
  ['an assertion of Node', await errorFrom(() => deepStrictEqual([1], []))],
  ['an assertion that quotes a refused connection', await errorFrom(() => expect(1, refused.message).toBe(0))],
  ['a crash that quotes one', new Error(`etcd-ops copy has ended with 1:\n${refused.message}`)],
  ['a bug that one has caused', new TypeError('rows is undefined', { cause: refused })],
  ['a wait that timed out', timedOut],
  ['a wait that ended with a refused connection', await errorFrom(() => eventually(connectInVain, { timeoutMs: 0 }))],
  ['the timeout of a test', new Error('Test timed out in 360000ms.')],
  ['damage that the product reports', Object.assign(new Error('It cannot be read'), { code: 'DELTA_DAMAGED' })],
  ['a comparison behind a failed clean-up', new SuppressedError(refused, assertion)],
  ['a comparison in a clean-up', new SuppressedError(assertion, refused)],
  ['a comparison among other errors', new AggregateError([refused, assertion])],
  ['a thrown text', 'ECONNREFUSED'],
])('%s is not', ([, error]) => {
  expect(isEnvironmentError(error)).toBe(false);
});

test('a poll that ended with a refused connection is not', async () => {
  const error = await errorFrom(async () => await expect.poll(connectInVain, { timeout: 200 }).toBeDefined());
  expect(isEnvironmentError(error)).toBe(false);
});

test('a whole error has all lines, the difference and each cause once', () => {
  const inner = { name: 'AssertionError', message: 'unequal', diff: '- 1\n+ 2', cause: {} };
  inner.cause = inner;
  const stack = 'Error\n    at run (/a.ts:1:2)\n    at file:///node_modules/b.js:3:4';
  expect(wholeError({ message: 'first\nsecond', stack, cause: inner })).toBe(
    'Error: first\nsecond\n    at run (/a.ts:1:2)\nCaused by AssertionError: unequal\n- 1\n+ 2',
  );
});
