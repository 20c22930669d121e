import { basename } from 'node:path';
import { fakeDisk, fakeHost } from '@etcd-ops/core/testing';
import { serveMemberPages } from '@etcd-ops/etcd-client/testing';
import { expect, test } from 'vitest';
import { judgeMemberDisks } from './member-disks.ts';
import { sampleCluster } from './testing/sample-members.ts';

const MB = 1e6;

test.for<[string, { ssd: number; wal?: number; state?: string; data?: string }, string[]]>([
  ['has space', { ssd: 164 }, []],
  ['lacks space for a copy and the log', { ssd: 163 }, ['ssd needs 164']],
  ['has a roomy disk for its log', { ssd: 100, wal: 64 }, []],
  ['has two full disks', { ssd: 99, wal: 63 }, ['ssd needs 100', 'wal needs 64']],
  ["shares the daemon's disk, which is judged elsewhere", { ssd: 1, state: 'ssd/state' }, []],
  ['is not found', { ssd: 1, data: 'gone' }, ['The disk of m1 cannot be measured']],
])('a member that %s', async ([, { ssd, wal, state = 'state', data = 'ssd' }, expected]) => {
  await using pages = await serveMemberPages();
  using host = fakeHost({ mounts: { ssd: '8:2', wal: '8:3' }, etcd: { data: '8:2', wal: wal ? '8:3' : '8:2' } });
  using _disk = fakeDisk((path) => (basename(path) === 'wal' ? wal! : ssd) * MB);
  pages.flags = ['--data-dir', host.path(data), '--wal-dir', host.path(wal ? 'wal' : data)];
  const member = sampleCluster([{}]).members[0]!;
  const members = [{ ...member, endpoint: pages.endpoint, status: { ...member.status!, dbInUseBytes: 90 * MB } }];
  const { problems, notes, isKnown } = await judgeMemberDisks(
    { members },
    {},
    { path: host.path(state), reserveBytes: 1 },
  );
  const needs = problems.map(
    ({ id, facts }) => id === 'etcd-disk-low' && `${basename(facts.path)} needs ${facts.neededBytes / MB}`,
  );
  expect([...needs, ...notes.map(({ en }) => en.split(',')[0])]).toEqual(expected);
  expect(isKnown).toBe(data === 'ssd');
});

test('a member that has stopped ends no alert', async () => {
  const judged = await judgeMemberDisks(sampleCluster([{ answers: false }]), {}, { path: '/', reserveBytes: 1 });
  expect(judged).toEqual({ problems: [], notes: [], isKnown: false });
});
