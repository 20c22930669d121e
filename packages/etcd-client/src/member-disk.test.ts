import { fakeDisk } from '@etcd-ops/core/testing';
import { expect, test } from 'vitest';
import { addRoute } from './routes.ts';
import { readMemberFreeBytes } from './member-disk.ts';
import { serveMemberPages } from './testing/member-pages.ts';

const FREE: Record<string, number> = {
  '/': 1,
  '/data': 2,
  '/closed': 3,
  '/full': 0,
  '/state': 4,
  '/var/lib/etcd': 5,
  data: 6,
};

function freeAt(path: string): number {
  if (path in FREE) return FREE[path]!;
  throw Object.assign(new Error(path), { code: path.startsWith('/closed/') ? 'EACCES' : 'ENOENT' });
}

test.for<[string, string, number | undefined, string?]>([
  ['its data directory, and not ours', '/data', 2, '/state'],
  ['a disk without a free byte', '/full', 0, '/state'],
  ['the nearest folder that may be entered', '/closed/etcd/m1', 3, '/state'],
  ['no folder above a missing directory', '/data/missing', undefined],
  ['neither a relative path nor the usual place of another etcd', 'data', undefined],
])('the room of a member is that of %s', async ([, dataDir, expected, otherwise]) => {
  await using member = await serveMemberPages();
  using _disk = fakeDisk(freeAt);
  member.flags = ['--data-dir', dataDir];
  expect(await readMemberFreeBytes(member.endpoint, { name: 'm1', otherwise })).toBe(expected);
});

test('the room is unknown behind a tunnel, and on a disk that reports no size', async () => {
  await using member = await serveMemberPages();
  member.flags = ['--data-dir=/data'];
  {
    using _disk = fakeDisk(freeAt);
    using _tunnel = addRoute(member.endpoint, { socketPath: '/dev/null/none', probe: async () => 'listens' });
    expect(await readMemberFreeBytes(member.endpoint, { name: 'm1', otherwise: '/state' })).toBeUndefined();
  }
  using _disk = fakeDisk(freeAt, { sizeBytes: 0 });
  expect(await readMemberFreeBytes(member.endpoint, { name: 'm1' })).toBeUndefined();
});
