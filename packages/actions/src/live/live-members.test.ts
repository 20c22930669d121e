import { expect, test } from 'vitest';
import { sampleCluster } from '@etcd-ops/health/testing';
import { describeMembers } from './live-members.ts';

test('tells a lost member from one whose address is not known, and says what to do', () => {
  const late = { status: { raftAppliedIndex: 45n } };
  const cluster = sampleCluster([{}, late, { answers: false }, { answers: false, isConnected: true, peer: 'silent' }]);
  delete cluster.members[3]!.endpoint;
  const { members, unasked, advice } = describeMembers(cluster);
  expect(members.map(({ name, state, isLeader, raftLag }) => [name, state, isLeader, raftLag])).toEqual([
    ['m1', 'healthy', true, 0],
    ['m2', 'healthy', false, 5],
    ['m3', 'lost', false, undefined],
  ]);
  expect(unasked).toEqual(['m4']);
  expect(advice?.[0]?.en).toContain('`etcd-ops recover member m3`');
  const flags = ['--endpoints', 'https://a:2379', '--cacert', '/ca.pem'];
  expect(describeMembers(cluster, flags).advice?.[0]?.en).toContain(
    '`etcd-ops recover member m3 --endpoints https://a:2379 --cacert /ca.pem`',
  );
});
