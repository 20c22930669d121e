import { DEFAULT_CLUSTER_ID, type RecordedCluster, type RecordedMember } from '@etcd-ops/core';
import { expect, test } from 'vitest';
import type { RebuildRequest } from './hosts-request.ts';
import { refuseOtherCluster, type KnownBackups } from './known-backups.ts';
import type { MemberHost } from './member-host.ts';
import { beforeSplit, ownClusterIds, refuseSplitQuorum } from './split-cluster.ts';

const [ORIGINAL, WITH_TOKEN, FOREIGN] = [1n, 2n, 3n];
const member = (name: string) => ({ name, peerUrls: [`http://${name}.invalid:2380`] }) as RecordedMember;
const MEMBERS = ['m1', 'm2', 'm3'].map(member);
const DEFAULT = { name: 'default', peerUrls: ['http://localhost:2380'] } as RecordedMember;

function host(configured: RecordedMember, clusterId: bigint, listed?: RecordedMember[]): MemberHost {
  const running = listed && { clusterId, members: listed };
  return { ...configured, shell: {}, disk: { identity: { clusterId } }, running } as unknown as MemberHost;
}

function backups(clusterIds: bigint[], members: RecordedMember[], former: RecordedMember[] = []): KnownBackups {
  const recorded = { clusterId: clusterIds.at(-1)!, members, former } as RecordedCluster;
  return { clusterIds, recorded } as KnownBackups;
}

const BEFORE = backups([ORIGINAL], MEMBERS);
const AFTER = backups([ORIGINAL, DEFAULT_CLUSTER_ID], [DEFAULT], MEMBERS);
const AFTER_TOKEN = backups([ORIGINAL, WITH_TOKEN], [DEFAULT], MEMBERS);
const FIRST = host(MEMBERS[0]!, DEFAULT_CLUSTER_ID, [DEFAULT]);

test.each<[string, KnownBackups, MemberHost, boolean]>([
  ['a stopped split member', BEFORE, host(MEMBERS[1]!, DEFAULT_CLUSTER_ID), true],
  ['a member that was split with a token', BEFORE, host(MEMBERS[1]!, WITH_TOKEN, [DEFAULT]), true],
  ['a member that still has its old data', AFTER, host(MEMBERS[1]!, ORIGINAL, MEMBERS), true],
  ['an unrecorded member of the old cluster', AFTER, host(member('m4'), ORIGINAL), true],
  [
    'an unrecorded member of a grown cluster',
    backups([DEFAULT_CLUSTER_ID], MEMBERS),
    host(member('m4'), DEFAULT_CLUSTER_ID),
    true,
  ],
  ['a stopped member of another cluster', AFTER, host(MEMBERS[1]!, FOREIGN), false],
  ['another cluster at the address of a member', AFTER, host(MEMBERS[1]!, FOREIGN, [MEMBERS[1]!]), false],
  ['a larger cluster that has the default member', BEFORE, host(MEMBERS[1]!, FOREIGN, [DEFAULT, MEMBERS[1]!]), false],
  ['a split host of another cluster', AFTER, host(member('x1'), DEFAULT_CLUSTER_ID, [DEFAULT]), false],
  ['such a host with the same token', AFTER_TOKEN, host(member('x1'), WITH_TOKEN, [DEFAULT]), false],
  ['an etcd with default settings', AFTER, host(DEFAULT, DEFAULT_CLUSTER_ID, [DEFAULT]), false],
  [
    'that etcd once the old backups are gone',
    { ...AFTER, clusterIds: [DEFAULT_CLUSTER_ID] },
    host(DEFAULT, DEFAULT_CLUSTER_ID),
    false,
  ],
  ['that etcd after the repair', backups([DEFAULT_CLUSTER_ID, 9n], MEMBERS), host(DEFAULT, DEFAULT_CLUSTER_ID), false],
])('whether the data may be replaced on %s', (_, stored, other, isAccepted) => {
  const known = beforeSplit(stored, [FIRST, other]);
  expect(known.recorded?.members).toEqual(MEMBERS);
  const check = expect(() => refuseOtherCluster([other], ownClusterIds(other, known), undefined));
  if (isAccepted) check.not.toThrow();
  else check.toThrow('belongs to the cluster');
});

test('the hosts decide whether a single default member is the result of a split', () => {
  expect(beforeSplit(AFTER, [host(DEFAULT, DEFAULT_CLUSTER_ID, [DEFAULT])])).toBe(AFTER);
  expect(beforeSplit(AFTER, [host(MEMBERS[0]!, ORIGINAL)]).recorded?.members).toEqual(MEMBERS);
  // Without earlier members, the settings of the hosts have to name them.
  expect(beforeSplit(backups([DEFAULT_CLUSTER_ID], [DEFAULT]), [FIRST]).recorded).toBeUndefined();
});

test('backups without ids or members, and a host without data, change no ids', () => {
  expect(ownClusterIds(FIRST, { ...BEFORE, clusterIds: [] })).toEqual([]);
  const unrecorded = beforeSplit({ ...BEFORE, recorded: undefined }, [FIRST]);
  expect(ownClusterIds(FIRST, unrecorded)).toEqual([ORIGINAL]);
  expect(ownClusterIds({ ...FIRST, running: undefined, disk: {} } as MemberHost, BEFORE)).toEqual([ORIGINAL]);
});

test('only recover quorum is refused, and only if a running etcd shows the split', () => {
  const refusal = (action: string, ...hosts: MemberHost[]) =>
    expect(() => refuseSplitQuorum(hosts, { action, ssh: ['m1'] } as unknown as RebuildRequest));
  const [stopped, sound] = [host(MEMBERS[1]!, DEFAULT_CLUSTER_ID), host(MEMBERS[2]!, ORIGINAL, MEMBERS)];
  refusal('quorum', FIRST, sound).toThrow(/^On m1, etcd runs as a separate cluster/);
  refusal('cluster', FIRST, sound).not.toThrow();
  refusal('quorum', stopped, sound).not.toThrow();
  refusal('quorum', FIRST).not.toThrow();
});
