import { expect, test } from 'vitest';
import { etcd3Failure } from './etcd3-failure.ts';

const callSite = { endpoint: '10.0.0.1:2379', call: 'Txn', user: 'reader', needs: 'write access to these keys' };

test.each([
  ['EtcdPermissionDeniedError: 7 PERMISSION_DENIED: etcdserver: permission denied', 'ETCD_AUTH'],
  ['11 OUT_OF_RANGE: etcdserver: mvcc: required revision has been compacted', 'ETCD_COMPACTED'],
  ['14 UNAVAILABLE: No connection established. Last error: connect ECONNREFUSED', 'ETCD_UNREACHABLE'],
  ['Execution prevented because the circuit breaker is open', 'ETCD_UNREACHABLE'],
  ['GRPCFailedPreconditionError: 9 FAILED_PRECONDITION: etcdserver: role name already exists', 'ETCD_FAILED'],
])('understands %s', (message, code) => expect(etcd3Failure(callSite, new Error(message)).code).toBe(code));

test('names the right that a user lacks', () =>
  expect(etcd3Failure(callSite, new Error('7 PERMISSION_DENIED: etcdserver: permission denied')).message).toBe(
    'Txn at 10.0.0.1:2379: the user reader is missing a permission: it needs write access to these keys (etcd: etcdserver: permission denied)',
  ));
