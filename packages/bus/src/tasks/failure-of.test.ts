import { EtcdOpsError } from '@etcd-ops/core';
import { expect, test } from 'vitest';
import { failureSchema } from '../messages/failure.ts';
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
