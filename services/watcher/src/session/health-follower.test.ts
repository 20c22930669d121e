import { describeEtcd } from '@etcd-ops/health/members';
import { sampleCluster } from '@etcd-ops/health/testing';
import { expect, test } from 'vitest';
import { withLastAnswers } from './health-follower.ts';

test('names the members that answer, those that are down, their alarms, and the verdict', () => {
  const samples = [{ quotaBytes: 9_000_000 }, { status: { raftAppliedIndex: 44n } }, { answers: false }];
  const sizes = { version: '3.5.16', databaseBytes: 2_000_000, inUseBytes: 1_000_000, latencyMs: 1.5 };
  expect(describeEtcd(sampleCluster(samples, [{ memberId: 3n, kind: 'NOSPACE' }]))).toEqual({
    at: '1970-01-01T00:00:00.000Z',
    members: [
      {
        name: 'm1',
        state: 'healthy',
        ...sizes,
        raftLag: 0,
        leader: true,
        peerUrl: 'http://10.0.0.1:2380',
        clientUrl: 'http://10.0.0.1:2379',
      },
      {
        name: 'm2',
        state: 'healthy',
        ...sizes,
        raftLag: 6,
        peerUrl: 'http://10.0.0.2:2380',
        clientUrl: 'http://10.0.0.2:2379',
      },
      { name: 'm3', state: 'lost', peerUrl: 'http://10.0.0.3:2380', clientUrl: 'http://10.0.0.3:2379' },
    ],
    alarms: [{ kind: 'NOSPACE', member: 'm3' }],
    quotaBytes: 9_000_000,
    verdict: { quorum: 'yes', equal: 'unknown', room: 'no', voters: 3 },
  });
});

test('members of one name are told apart by their ids', () => {
  // Restarted without --name.
  const cluster = sampleCluster([{ name: 'default' }, { name: 'default' }, {}], [{ memberId: 2n, kind: 'NOSPACE' }]);
  const { members, alarms } = describeEtcd(cluster);
  expect(members.map(({ name }) => name)).toEqual(['1', '2', 'm3']);
  expect(alarms).toEqual([{ kind: 'NOSPACE', member: '2' }]);
});

test('leaves out a member that was not asked', () => {
  const cluster = sampleCluster([{}, {}, { answers: false, isConnected: true }]);
  delete cluster.members[2]!.endpoint;
  expect(describeEtcd(cluster).members.map(({ name }) => name)).toEqual(['m1', 'm2']);
});

test('a silent member keeps the time of its last answer', () => {
  const poll = (at: string, answers: boolean) => ({
    at,
    alarms: [],
    members: [{ name: 'm1', ...(answers && { version: '3.5.16' }) }],
  });
  const silent = withLastAnswers(poll('later', false), withLastAnswers(poll('next', false), poll('first', true)));
  expect(silent.members).toEqual([{ name: 'm1', answeredAt: 'first' }]);
  expect(withLastAnswers(poll('last', true), silent)).toEqual(poll('last', true));
});
