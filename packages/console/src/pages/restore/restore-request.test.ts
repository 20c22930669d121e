import type { ClusterMember } from '@etcd-ops/http-api';
import { expect, test } from 'vitest';
import {
  buildHostRestoreRequest,
  buildRestoreRequest,
  directoriesCommand,
  readPeers,
  votersOf,
  writePeers,
} from './restore-request.ts';

const member = (name: string, isLearner = false): ClusterMember => ({
  name,
  answers: true,
  isLeader: false,
  isLearner,
  peerUrl: `https://${name}:2380`,
});
const answers = { moment: undefined, root: '/restored/prod/' } as const;

test('a whole cluster has a directory for each voter', () => {
  expect(
    buildRestoreRequest({ ...answers, wanted: 'all' }, votersOf([member('a'), member('b'), member('l', true)])),
  ).toEqual({
    members: [
      { name: 'a', peerUrl: 'https://a:2380', dataDir: '/restored/prod/a' },
      { name: 'b', peerUrl: 'https://b:2380', dataDir: '/restored/prod/b' },
    ],
  });
});

test('each host restores its member through the pool that was typed, or that has the name of the member', () => {
  const peers = votersOf([member('a'), member('b'), member('constructor')]);
  const request = buildRestoreRequest({ ...answers, wanted: 'hosts', moment: { revision: 7, timeline: 2 } }, peers);
  const typed = new Map([
    ['a', ' '],
    ['b', ' host-b '],
  ]);
  expect(buildHostRestoreRequest(request, typed)).toEqual({
    revision: 7,
    timeline: 2,
    initialCluster: writePeers(peers),
    hosts: [
      { member: 'a', pool: 'a', dataDir: '/restored/prod/a' },
      { member: 'b', pool: 'host-b', dataDir: '/restored/prod/b' },
      { member: 'constructor', pool: 'constructor', dataDir: '/restored/prod/constructor' },
    ],
  });
});

test('one directory has a member of its own, also while the members are not known', () => {
  for (const wanted of ['one', 'all'] as const) {
    const { members } = buildRestoreRequest(
      { ...answers, wanted },
      votersOf(wanted === 'one' ? [member('a'), member('b')] : []),
    );
    expect(members).toEqual([{ name: 'default', peerUrl: 'http://localhost:2380', dataDir: '/restored/prod/default' }]);
  }
});

test('the members can be others than those of the lost cluster', () => {
  const peers = votersOf([member('a'), member('b')]);
  expect(readPeers(writePeers(peers))).toEqual(peers);
  expect(readPeers(' m1=https://10.0.0.1:2380,\n m2=https://10.0.0.2:2380, ')).toEqual([
    { name: 'm1', peerUrl: 'https://10.0.0.1:2380' },
    { name: 'm2', peerUrl: 'https://10.0.0.2:2380' },
  ]);
  const same = 'a=http://a:2380,a=http://b:2380';
  const wrong = ['', 'a', 'a=', 'a=10.0.0.1:2380', '=http://a:2380', same];
  expect(wrong.map(readPeers)).toEqual(wrong.map(() => undefined));
});

test('a snapshot file has a directory of its own', () => {
  const request = buildRestoreRequest(
    { ...answers, wanted: 'file', moment: { revision: 7, timeline: 2 } },
    votersOf([member('a')]),
  );
  expect(request).toMatchObject({ asFile: true, members: [{ name: 'default', dataDir: '/restored/prod/snapshot' }] });
});

test('data directories of one member or all follow the start of the command', () => {
  const start = ['etcd-ops', 'restore', '--bucket', '/b', '--revision', '7'];
  const directory = '/srv/{name}';
  expect(directoriesCommand(start, { members: 'a=http://a:2380', directory, token: 't' })?.join(' ')).toBe(
    'etcd-ops restore --bucket /b --revision 7 --name a --data-dir /srv/a --initial-cluster a=http://a:2380 --initial-cluster-token t',
  );
  const members = 'a=http://a:2380,b=http://b:2380';
  expect(directoriesCommand(start, { members, directory, token: 't' })?.slice(6)).toEqual([
    ...['--all-members', '--data-dir', directory, '--initial-cluster', members, '--initial-cluster-token', 't'],
  ]);
});

test.each([
  ['', '/srv'],
  ['a', '/srv'],
  ['a=http://a:2380,', '/srv'],
  ['a=http://a:2380', ' '],
])('there is no command for the members %j and the directory %j', (members, directory) => {
  expect(directoriesCommand([], { members, directory, token: 't' })).toBeUndefined();
});
