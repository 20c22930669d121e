import { EtcdOpsError } from '@etcd-ops/core';
import { expect, test } from 'vitest';
import { failureLine } from './describe-failure.ts';

test.each([
  [{ en: 'No answer', zh: '没有响应' }, '没有响应'],
  ['Last error: Error: connect ECONNREFUSED a:1', '无法连接 etcd：a:1，连接被拒绝（ECONNREFUSED）'],
  ['Something else', '无法连接 etcd：a:1（Something else）'],
])('a Chinese line quotes English only where it would lose a detail: %j', (message, zh) => {
  const error = new EtcdOpsError('ETCD_UNREACHABLE', { message, facts: { endpoint: 'a:1' } });
  expect(failureLine(error)).toEqual({ en: error.message, zh });
});
