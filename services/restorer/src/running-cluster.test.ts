import type { CaptureFacts } from '@etcd-ops/bus';
import { expect, test } from 'vitest';
import { clusterLiveness } from './running-cluster.ts';

const at = '2026-01-01T12:00:00.000Z';
const members = [{ name: 'a' }, { name: 'b' }];
/** Returns the report of a watcher whose endpoints fail with these errors. */
const failing = (...codes: string[]) => ({
  watching: false,
  failure: { message: codes.map((code) => `Range at http://a:2379: Error: connect ${code}`).join('; ') },
  etcd: { at, members, silentSince: at },
});

test.for<[string, string, object | undefined]>([
  ['is captured', 'running', { watching: true }],
  ['refuses connections on all members', 'down', failing('ECONNREFUSED', 'ECONNREFUSED')],
  ['has no watcher', 'unknown', undefined],
  ['has no quorum', 'unknown', { watching: true, etcd: { at, members, verdict: { quorum: 'no' } } }],
  ['is cut off from the watcher', 'unknown', failing('EHOSTUNREACH', 'EHOSTUNREACH')],
  ['has a member that times out', 'unknown', failing('ECONNREFUSED', 'ETIMEDOUT')],
  ['has a member that was not asked', 'unknown', failing('ECONNREFUSED')],
  ['has answered since it refused', 'unknown', { ...failing('ECONNREFUSED', 'ECONNREFUSED'), etcd: { at, members } }],
])('a cluster that %s is %s', ([, expected, capture]) => {
  expect(clusterLiveness(capture as CaptureFacts | undefined, Date.parse(at))).toBe(expected);
});
