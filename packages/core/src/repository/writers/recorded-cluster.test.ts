import { expect, test } from 'vitest';
import {
  DEFAULT_CLUSTER_ID,
  fallbackRecord,
  membersBeforeSplit,
  membershipFields,
  nextMembership,
  recordedCluster,
  votersAt,
  type RecordedMember,
} from './recorded-cluster.ts';
import type { WriterRecord } from './writer-record.ts';

function member(host: number, changes: Partial<RecordedMember> = {}): RecordedMember {
  const urls = { peerUrls: [`https://10.0.0.${host}:2380`], clientUrls: [`https://10.0.0.${host}:2379`] };
  return { id: BigInt(host), name: `m${host}`, ...urls, isLearner: false, ...changes };
}

function writer(members: RecordedMember[], changes: Partial<WriterRecord> = {}): { record: WriterRecord } {
  const facts = {
    state: 'ended',
    clusterId: 'ab',
    timeline: 1,
    endpoints: ['localhost:2379'],
    seenAt: '2026-01-02T00:00:00.000Z',
  };
  return { record: { ...facts, ...membershipFields({ members, former: [] }), ...changes } as WriterRecord };
}

const later = { seenAt: '2026-01-03T00:00:00.000Z' };

test.each<[string, Partial<WriterRecord>]>([
  ['was seen earlier', { seenAt: '2026-01-01T00:00:00.000Z' }],
  ['is of an earlier timeline', { ...later, timeline: 1 }],
  ['only claims the repository', { ...later, state: 'claims' }],
  ['has no members', { ...later, members: [] }],
  ['was renewed by version 0.4', { ...later, members: [{ id: '1', name: 'm1', peerUrls: [] }] }],
])('a record that %s does not hide the current members', (_, changes) => {
  const members = [member(1), member(2)];
  const writers = [writer(members, { timeline: 2 }), writer([member(1)], { timeline: 2, ...changes })];
  for (const order of [writers, writers.toReversed()]) {
    expect(recordedCluster(order)).toMatchObject({ clusterId: 0xabn, members });
  }
});

test('a removed member is remembered until another one has started at its address', () => {
  const removed = nextMembership({ members: [member(1), member(2)], former: [] }, [member(1)]);
  const added = nextMembership(removed, [member(1), member(2, { id: 9n, name: '', isLearner: true })]);
  expect(added.former).toEqual([member(2)]);
  expect(nextMembership(added, [member(1), member(2, { id: 9n })]).former).toEqual([]);
});

test.for<[string, RecordedMember[], RecordedMember[], RecordedMember[] | undefined]>([
  ['has two voters', [member(1), member(2)], [member(3)], [member(3)]],
  ['has shrunk to one voter', [member(1)], [member(3)], []],
  ['has shrunk to a voter and a learner', [member(1), member(2, { isLearner: true })], [member(3)], []],
  ['was always alone', [member(1)], [], undefined],
])('the fallback record of a cluster that %s', ([, members, former, expectedFormer]) => {
  const recorded = recordedCluster([writer(members, membershipFields({ members, former }))]);
  expect(fallbackRecord(recorded)).toEqual(expectedFormer && { ...recorded, former: expectedFormer });
});

test('there is no fallback without a record', () => {
  expect(fallbackRecord(undefined)).toBeUndefined();
});

test('after a restore of the default member, exactly the members before it are known', () => {
  const voters = [member(2), member(3), member(4)];
  const alone = member(2, { id: 9n, peerUrls: ['http://localhost:2380'] });
  const before = { members: [...voters, member(5, { isLearner: true })], former: [member(1)] };
  const facts = { clusterId: 0xabn, timeline: 2, endpoints: [], localEndpoints: [] };
  const split = { ...facts, ...nextMembership(before, [alone]) };
  expect(membersBeforeSplit(split)).toEqual(voters);
  expect([votersAt(1, split), votersAt(2, split)]).toEqual([voters, [alone]]);
  const again = { ...facts, ...nextMembership(split, [{ ...alone, id: 10n, peerUrls: ['http://other:2380'] }]) };
  expect(again.former).toEqual(expect.arrayContaining(voters));

  const corrected = { ...facts, ...nextMembership(split, [member(2, { id: 9n })]) };
  const names = membersBeforeSplit({ ...corrected, clusterId: DEFAULT_CLUSTER_ID })?.map(({ name }) => name);
  expect(names).toEqual(['m3', 'm4', 'm2']);
  // A cluster that has shrunk, or has grown from the default member, is not split.
  expect(membersBeforeSplit(corrected)).toBeUndefined();
  expect(membersBeforeSplit({ ...facts, ...before, clusterId: DEFAULT_CLUSTER_ID })).toBeUndefined();
  expect(nextMembership(before, [member(2)]).former).toContainEqual(member(1));
});
