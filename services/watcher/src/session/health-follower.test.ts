import type { MemberStatus } from '@etcd-ops/etcd-client';
import { expect, test } from 'vitest';
import { describeEtcd } from './health-follower.ts';

const info = (id: bigint, name: string) => ({
  id,
  name,
  peerUrls: [`http://${name}:2380`],
  clientUrls: [],
  isLearner: false,
});
const status = (id: bigint, fields: Partial<MemberStatus> = {}): MemberStatus => ({
  clusterId: 9n,
  memberId: id,
  version: '3.5.21',
  dbBytes: 20,
  dbInUseBytes: 10,
  leaderId: 1n,
  isLeader: id === 1n,
  isLearner: false,
  raftIndex: 50n,
  raftAppliedIndex: 50n,
  raftTerm: 2n,
  revision: 7,
  errors: [],
  ...fields,
});

test('names the members that answer, those that are down, and their alarms', () => {
  const list = [info(1n, 'a'), info(2n, 'b'), info(3n, 'c')];
  const late = status(2n, { raftAppliedIndex: 44n, errors: ['memberID:3 alarm:NOSPACE '] });
  const asked = [{ status: status(1n), latencyMs: 2 }, { status: late }, {}];
  expect(describeEtcd(list, asked)).toEqual({
    members: [
      {
        name: 'a',
        version: '3.5.21',
        databaseBytes: 20,
        inUseBytes: 10,
        raftLag: 0,
        leader: true,
        latencyMs: 2,
        peerUrl: 'http://a:2380',
      },
      { name: 'b', version: '3.5.21', databaseBytes: 20, inUseBytes: 10, raftLag: 6, peerUrl: 'http://b:2380' },
      { name: 'c', peerUrl: 'http://c:2380' },
    ],
    alarms: [{ kind: 'NOSPACE', member: 'c' }],
  });
});

test('members of one name are told apart by their ids', () => {
  // Restarted without --name.
  const list = [info(10n, 'default'), info(11n, 'default'), info(12n, 'c')];
  const errors = ['memberID:10 alarm:NOSPACE ', 'memberID:11 alarm:NOSPACE '];
  const asked = [10n, 11n, 12n].map((id) => ({ status: status(id, { errors }) }));
  const { members, alarms } = describeEtcd(list, asked);
  expect(members.map(({ name }) => name)).toEqual(['a', 'b', 'c']);
  expect(alarms).toEqual([
    { kind: 'NOSPACE', member: 'a' },
    { kind: 'NOSPACE', member: 'b' },
  ]);
});

test('leaves out members whose address it does not have', () => {
  const list = [info(1n, 'a'), info(2n, 'b')];
  expect(describeEtcd(list, [{ status: status(1n) }]).members.map(({ name }) => name)).toEqual(['a']);
});
