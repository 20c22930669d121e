import { expect, test } from 'vitest';
import { describeError, EtcdOpsError, orError } from './errors.ts';
import { retry } from './retry.ts';

async function fail(work: unknown, ...cleanUps: Error[]): Promise<never> {
  await using owned = new AsyncDisposableStack();
  for (const error of cleanUps.toReversed()) owned.defer(() => Promise.reject(error));
  throw work;
}

const outage = () => new EtcdOpsError('STORE_FAILED', { message: 'no store' });

test('the failure of the work is the result, and its text has every clean-up once', async () => {
  const work = outage();
  expect(await orError(() => fail(work, new Error('close'), new Error('remove')))).toBe(work);
  expect(describeError(work)).toBe('no store; the clean-up failed, too: close; the clean-up failed, too: remove');
});

test('an error that wraps both failures has that of the work as its cause', async () => {
  const work = new Error('write');
  const cause = await fail(work, new Error('remove')).catch((error: unknown) => error);
  const wrapped = new EtcdOpsError('DISK_FAILED', { message: 'no file', cause });
  expect(wrapped.cause).toBe(work);
  expect(describeError(wrapped)).toBe('no file: write; the clean-up failed, too: remove');
});

test('a clean-up that repeats the error of the work adds nothing', async () => {
  const work = outage();
  expect(await fail(work, work).catch(describeError)).toBe('no store');
});

test('the work decides about a retry, and its clean-up does not', async () => {
  const failingOnce = (work: Error, cleanUp: Error) =>
    retry(async (_, attempt) => (attempt === 1 ? await fail(work, cleanUp) : attempt), { delayMs: 0 });
  expect(await failingOnce(outage(), new Error('remove'))).toBe(2);
  await expect(failingOnce(new TypeError('a bug'), outage())).rejects.toThrow('a bug');
});
