import { hostname } from 'node:os';
import { EtcdOpsError, type FailureFacts, type SpecificCode } from '@etcd-ops/core';
import { expect, test } from 'vitest';
import type { Lease } from './absent-daemon.ts';
import { judgeAccess, type EtcdAttempt } from './missing-access.ts';

const failed = (code: SpecificCode, message: string, facts: FailureFacts = {}) =>
  new EtcdOpsError(code, { message, facts });
const NO_CERTIFICATES = failed('ETCD_TLS', 'unknown CA', { lacks: 'certificates' });
const NO_PASSWORD = failed('ETCD_AUTH', 'user name is empty', { lacks: 'password' });
const EXPIRED = failed('ETCD_TLS', 'the server certificate has expired');
const DROPPED = failed('ETCD_TIMEOUT', 'no answer in time');
const REFUSED = failed('ETCD_UNREACHABLE', 'connect ECONNREFUSED');
const HELD: Lease = { state: 'held', host: 'another-host', holders: [] };
const CUT_OFF: Lease = { state: 'cut-off', host: 'another-host', since: '' };

interface Scene extends Partial<Omit<EtcdAttempt, 'endpoints'>> {
  at?: string;
  lease?: Lease;
  hasReportedOutage?: boolean;
}

function judge(failures: (EtcdOpsError | undefined)[], scene: Scene) {
  const { at = 'https://10.0.0.1', lease = HELD, hasReportedOutage = false, ...attempt } = scene;
  const endpoints = failures.map((failure, index) => ({ endpoint: `${at}:${2379 + index}`, failure }));
  return judgeAccess({ endpoints, isBorrowed: true, hasCredentials: false, ...attempt }, { lease, hasReportedOutage });
}

test.for<[string, (EtcdOpsError | undefined)[], Scene, RegExp]>([
  ['no certificates', [NO_CERTIFICATES], {}, /no certificates for etcd/],
  ['no certificates, and a stopped member', [REFUSED, NO_CERTIFICATES], {}, /no certificates/],
  ['no certificates, and no daemon', [NO_CERTIFICATES], { lease: { state: 'unused' } }, /no certificates/],
  ['no password', [NO_PASSWORD], {}, /no password/],
  ['a firewall that drops', [DROPPED, DROPPED], { at: 'http://10.0.0.1' }, /although the daemon on another-host could/],
  ['a firewall that rejects', [REFUSED], {}, /cannot reach etcd/],
  ['a loopback address', [REFUSED], { at: 'http://127.0.0.1', lease: CUT_OFF }, /works only on another-host/],
  ['its own etcd', [undefined], { at: 'http://127.0.0.1', isOtherCluster: true }, /loopback/],
  ['an unreadable store', [REFUSED], { at: '127.0.0.1', lease: { state: 'unknown' } }, /store .* cannot be read/],
])('a workstation with %s does not know the state of etcd', ([, failures, scene, says]) => {
  expect(judge(failures, scene)).toMatchObject({ isExpected: true, error: { message: expect.stringMatching(says) } });
});

test.for<[string, EtcdOpsError, Scene]>([
  ['named endpoints without certificates', NO_CERTIFICATES, { isBorrowed: false }],
  ['a silent etcd for which there are credentials', DROPPED, { hasCredentials: true }],
  ['a refusal by an etcd that needs no certificates', REFUSED, { at: 'http://10.0.0.1' }],
])('%s: the attempt fails, but no recovery is advised', ([, failure, scene]) => {
  const missing = judge([failure], scene);
  expect(missing?.isExpected).toBe(false);
  expect(missing?.error.remedy).not.toContain('recover');
});

test.for<[string, (EtcdOpsError | undefined)[], Scene]>([
  ['an expired certificate', [NO_CERTIFICATES, EXPIRED], {}],
  ['one member that responds', [DROPPED, undefined], {}],
  ['another cluster at the recorded addresses', [undefined], { isOtherCluster: true }],
  ['silence at named endpoints', [DROPPED], { isBorrowed: false }],
  ["silence on the daemon's host", [REFUSED], { at: 'http://127.0.0.1', lease: { ...HELD, host: hostname() } }],
  ['silence that the daemon sees too', [DROPPED], { lease: CUT_OFF }],
  ['silence that the daemon has reported', [DROPPED], { hasReportedOutage: true }],
])('%s is evidence about etcd', ([, failures, scene]) => {
  expect(judge(failures, scene)).toBeUndefined();
});
