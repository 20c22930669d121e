import type { MemberInfo, MemberStatus } from '@etcd-ops/etcd-client';
import { expect, test } from 'vitest';
import { describeMembers } from './live-members.ts';

const info = (id: bigint, name: string): MemberInfo => ({
  id,
  name,
  isLearner: false,
  peerUrls: [`http://${name}:2380`],
  clientUrls: [`http://${name}:2379`],
});
const status = (memberId: bigint, applied: bigint): MemberStatus =>
  ({
    memberId,
    version: '3.6.4',
    dbBytes: 9,
    dbInUseBytes: 5,
    isLeader: memberId === 1n,
    raftIndex: applied,
    raftAppliedIndex: applied,
    errors: [],
  }) as unknown as MemberStatus;

test('tells a silent member from one whose address is not known', () => {
  const list = [info(1n, 'a'), info(2n, 'b'), info(3n, 'c'), info(4n, 'd')];
  const asked = [
    { endpoint: 'http://a:2379', status: status(1n, 20n), latencyMs: 2 },
    { endpoint: 'http://b:2379', status: status(2n, 15n) },
    { endpoint: 'http://c:2379' },
  ];
  const { members, unasked, alarms } = describeMembers(list, asked);
  expect(members.map(({ name, answers, isLeader, raftLag }) => [name, answers, isLeader, raftLag])).toEqual([
    ['a', true, true, 0],
    ['b', true, false, 5],
    ['c', false, false, undefined],
  ]);
  expect([unasked, alarms]).toEqual([['d'], []]);
});
