import { EtcdOpsError } from '@etcd-ops/core';
import { failureLine } from '@etcd-ops/texts/failures';
import { expect, test } from 'vitest';
import { nameThisMachine, onThisMachine } from './local-failure.ts';
import { errorBody } from './services/api-error.ts';
import { failureOf } from './tasks/failure-of.ts';

test('in a fleet, records and replies name the machine of a local failure once, and that of no other', () => {
  const missing = new EtcdOpsError('ETCD_TLS', { message: { en: 'No file', zh: '没有文件' } });
  expect(failureOf(missing).message).toBe('No file');
  using _named = nameThisMachine('two');
  expect(failureOf(missing)).toMatchObject({ message: 'On two: No file', facts: { machine: 'two' } });
  expect(errorBody(missing).error.message).toBe('On two: No file');
  expect(failureLine(onThisMachine(onThisMachine(missing)))).toEqual({
    en: 'On two: No file',
    zh: '在 two 上：没有文件',
  });
  expect(failureOf(new EtcdOpsError('SPOOL_FULL', { message: 'No room' })).message).toBe('On two: No room');
  expect(failureOf(new EtcdOpsError('ETCD_NO_LEADER', { message: 'No leader' })).message).toBe('No leader');
});
