import { EtcdOpsError } from '@etcd-ops/core';
import { expect, test } from 'vitest';
import { failureSchema } from '../messages/failure.ts';
import { errorBody } from '../services/api-error.ts';
import { failureOf } from './failure-of.ts';

test('a failure carries the facts that JSON can hold', () => {
  const facts = { key: 'k'.repeat(2_000), minutes: 3, share: Number.NaN, host: undefined };
  const sent: unknown = JSON.parse(
    JSON.stringify(failureOf(new EtcdOpsError('STORE_FAILED', { message: 'no', facts }))),
  );
  expect(failureSchema.parse(sent).facts).toEqual({ key: 'k'.repeat(1_024), minutes: 3 });
  expect(failureOf(new EtcdOpsError('STORE_FAILED', { message: 'no' }))).toEqual({
    code: 'STORE_FAILED',
    message: 'no',
  });
});

test('a record and a reply have the failure of the work, and only the codes of its clean-up', () => {
  const readOnly = Object.assign(new Error('read-only'), { code: 'EROFS', syscall: 'rmdir' });
  const work = new EtcdOpsError('STORE_FAILED', { message: 'no' });
  const thrown = new SuppressedError(new TypeError('a secret'), new SuppressedError(readOnly, work));
  const expected = { code: 'STORE_FAILED', message: 'no (the clean-up failed, too: EROFS, TypeError)' };
  expect(failureOf(thrown)).toEqual(expected);
  expect(errorBody(thrown).error).toMatchObject(expected);
});
