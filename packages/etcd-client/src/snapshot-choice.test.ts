import { expect, test } from 'vitest';
import type { EtcdMember, HashKv, MemberStatus } from './etcd-member.ts';
import {
  alarmsInStatus,
  isAnyoneCorrupt,
  membersInMajority,
  orderForSnapshot,
  whyNoneMayServe,
  type SnapshotCandidate,
} from './snapshot-choice.ts';
import type { EtcdAlarm } from './wire/responses.ts';

function candidate(memberId: bigint, facts: Partial<MemberStatus> = {}, hash?: Partial<HashKv>): SnapshotCandidate {
  const status = {
    memberId,
    isLeader: false,
    isLearner: false,
    raftAppliedIndex: 10n,
    errors: [],
    ...facts,
  } as MemberStatus;
  const hashKV = async (): Promise<HashKv> => {
    if (hash === undefined) throw new Error('no answer');
    return await Promise.resolve({ hash: 1, revision: 5, compactRevision: -1, memberId, ...hash });
  };
  return { member: { endpoint: `member-${memberId}`, hashKV } as unknown as EtcdMember, status };
}

const idsOf = (candidates: readonly SnapshotCandidate[]): bigint[] => candidates.map(({ status }) => status.memberId);
const order = (candidates: readonly SnapshotCandidate[], ...alarms: EtcdAlarm[]): bigint[] =>
  idsOf(orderForSnapshot(candidates, alarms));

test('followers come before the leader, the most up-to-date first, and never a learner', () => {
  const all = [
    candidate(1n, { isLeader: true, raftAppliedIndex: 12n }),
    candidate(2n),
    candidate(3n, { raftAppliedIndex: 11n }),
    candidate(4n, { isLearner: true, raftAppliedIndex: 99n }),
  ];
  expect(order(all)).toEqual([3n, 2n, 1n]);
});

test('an alarm applies to the member that it names', () => {
  const all = [candidate(1n, { isLeader: true }), candidate(2n), candidate(3n)];
  expect(order(all, { memberId: 2n, kind: 'CORRUPT' })).toEqual([3n, 1n]);
  expect(order(all, { memberId: 2n, kind: 'NOSPACE' }, { memberId: 3n, kind: 'NOSPACE' })).toEqual([1n, 2n, 3n]);
  expect(order([candidate(2n)], { memberId: 2n, kind: 'CORRUPT' })).toEqual([]);
});

test.each([
  ['memberID:8211 alarm:CORRUPT ', [{ memberId: 8_211n, kind: 'CORRUPT' }]],
  ['memberID:18446744073709551615  alarm:NOSPACE', [{ memberId: 18_446_744_073_709_551_615n, kind: 'NOSPACE' }]],
  ['alarm:CORRUPT ', [{ memberId: 0n, kind: 'CORRUPT' }]],
  ['alarm:CORRUPT', [{ memberId: 0n, kind: 'CORRUPT' }]],
  ['etcdserver: no leader', []],
])('the error %j of a Status answer', (error, alarms) => {
  // Each member reports the alarms of all.
  const statuses = [1n, 2n].map((id) => candidate(id, { errors: [error] }).status);
  expect(alarmsInStatus(statuses)).toEqual(alarms);
});

test("an alarm without a member excludes members whose rows differ from the majority's", async () => {
  const sound = [candidate(1n, {}, {}), candidate(2n, {}, {})];
  const damaged = candidate(3n, {}, { hash: 2 });
  expect(isAnyoneCorrupt([{ memberId: 0n, kind: 'CORRUPT' }])).toBe(true);
  expect(isAnyoneCorrupt([{ memberId: 3n, kind: 'CORRUPT' }])).toBe(false);
  const majority = async (candidates: SnapshotCandidate[], voters: number): Promise<bigint[]> =>
    idsOf(await membersInMajority(candidates, voters, {}));
  expect(await majority([damaged, ...sound], 3)).toEqual([1n, 2n]);
  // Two of five are not a majority, a single member cannot be compared, and an unresponsive member does not count.
  expect(await majority([damaged, ...sound], 5)).toEqual([]);
  expect(await majority([candidate(1n, {}, {})], 1)).toEqual([]);
  expect(await majority([candidate(1n, {}, {}), candidate(2n)], 3)).toEqual([]);
  expect(await majority([candidate(1n, {}, {}), candidate(2n, {}, { compactRevision: 4 })], 2)).toEqual([]);
});

test('explains why no member may serve', () => {
  const learner = candidate(4n, { isLearner: true });
  expect(whyNoneMayServe([learner], [])).toMatchObject({ code: 'ETCD_LEARNER', facts: { endpoint: 'member-4' } });
  expect(whyNoneMayServe([candidate(1n), learner], [{ memberId: 0n, kind: 'CORRUPT' }])).toMatchObject({
    code: 'ETCD_CORRUPT',
    message: expect.stringContaining('does not say which member is corrupt'),
  });
  expect(whyNoneMayServe([candidate(1n)], [{ memberId: 1n, kind: 'CORRUPT' }])).toMatchObject({ code: 'ETCD_CORRUPT' });
  expect(whyNoneMayServe([candidate(1n)], [{ memberId: 2n, kind: 'NOSPACE' }])).toBeUndefined();
  expect(whyNoneMayServe([], [])).toBeUndefined();
});
