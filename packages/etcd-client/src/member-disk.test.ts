import fs, { symlinkSync } from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { relative } from 'node:path';
import { resolveLinks } from '@etcd-ops/core';
import { fakeDisk, fakeHost, type FakeHostOptions } from '@etcd-ops/core/testing';
import { expect, test, vi } from 'vitest';
import { addRoute } from './routes.ts';
import { readMemberDisk } from './member-disk.ts';
import { serveMemberPages } from './testing/member-pages.ts';

const FREE: Record<string, number> = { ssd: 2, closed: 3, full: 0, state: 4, wal: 5, bound: 6, old: 9 };
const MOUNTS = { ssd: '8:2', wal: '8:3', 'closed/db': '8:4' };

interface Scene extends FakeHostOptions {
  flag?: string;
  /** The target of a symbolic link named `link`. */
  link?: string;
  record?: { data: string; wal?: string; name?: string; clientPorts?: string[] };
}

const measured = (freeBytes: number) => ({ kind: 'measured', data: { freeBytes } });
const guessed = (freeBytes: number) => ({ kind: 'not-found', guess: { freeBytes } });
const [onRoot, onClosed] = [{ etcd: { data: '8:1' } }, { etcd: { data: '8:4' }, record: { data: 'closed/db' } }];

/** Lets a folder named `unseen` lie below a closed one, also for root. */
function refuseUnseen(): Disposable {
  const { statSync } = fs;
  const spy = vi.spyOn(fs, 'statSync').mockImplementation((path, options) => {
    if (!resolveLinks(String(path)).includes('/unseen')) return statSync(path, options);
    throw Object.assign(new Error(String(path)), { code: 'EACCES' });
  });
  syncBuiltinESMExports();
  return {
    [Symbol.dispose]() {
      spy.mockRestore();
      syncBuiltinESMExports();
    },
  };
}

test.for<[string, Scene, object]>([
  ['its flag, and not our own directory', { flag: 'ssd' }, measured(2)],
  ['a disk without a free byte', { ...onRoot, flag: 'full' }, measured(0)],
  ['the nearest folder that may be entered', { ...onRoot, flag: 'closed/etcd/m1' }, measured(3)],
  ['the record', { record: { data: 'ssd' } }, measured(2)],
  [
    'a WAL of its own',
    { etcd: { data: '8:2', wal: '8:3' }, record: { data: 'ssd', wal: 'wal' } },
    { wal: { freeBytes: 5 } },
  ],
  ['no folder above its mount', onClosed, { kind: 'unmeasurable' }],
  [
    'no disk of a link into a closed folder',
    { etcd: { data: '8:4' }, flag: 'link', link: 'closed/db/unseen' },
    { kind: 'unmeasurable', path: expect.stringMatching(/link$/) },
  ],
  ['its flag before the record', { ...onRoot, flag: 'full', record: { data: 'old' } }, measured(0)],
  [
    'the record before a flag that may hide a link',
    { ...onRoot, flag: 'closed/unseen', record: { data: 'old' } },
    measured(9),
  ],
  ['the target of a link', { flag: 'link', link: 'ssd' }, measured(2)],
  ['no loop of links', { flag: 'link', link: 'link' }, guessed(2)],
  ['no guess beside the locks of a closed disk', { etcd: { data: '8:4' } }, { ...guessed(4), kind: 'unmeasurable' }],
  ['another mount of that disk', { ...onClosed, mounts: { ...MOUNTS, bound: '8:4' } }, measured(6)],
  ['the locks of a WAL, as a guess', {}, guessed(2)],
  ['our own directory, as a guess', { etcd: { data: '8:3' } }, guessed(4)],
  ['no copy that a move has left', { record: { data: 'old' } }, guessed(2)],
  ["no path of etcd's container", { flag: 'old' }, guessed(2)],
  ['no folder above a missing directory', { ...onRoot, flag: 'full/missing' }, guessed(4)],
  ['no record of another member', { record: { data: 'ssd', name: 'm2' } }, guessed(2)],
  ['no record of another port', { record: { data: 'ssd', clientPorts: ['1'] } }, guessed(2)],
])('the room of a member comes from %s', async ([, { flag, link, record, ...options }, expected]) => {
  await using member = await serveMemberPages();
  using host = fakeHost({ mounts: MOUNTS, etcd: { data: '8:2' }, hidesProcesses: true, ...options });
  for (const folder of ['ssd', 'full', 'old', 'closed/etcd/m1']) host.write(`${folder}/member/wal/0.tmp`, '');
  if (link !== undefined) symlinkSync(link, host.path('link'));
  using _closed = refuseUnseen();
  using _disk = fakeDisk((path) => {
    const name = relative(host.path(''), path === host.path('link') ? host.path(link!) : path);
    if (path === '/') return 7;
    if (name in FREE) return FREE[name]!;
    throw Object.assign(new Error(path), { code: name.startsWith('closed/') ? 'EACCES' : 'ENOENT' });
  });
  member.flags = flag === undefined ? ['--config-file=/etc/etcd.conf'] : ['--data-dir', host.path(flag)];
  if (record !== undefined) {
    const { data, wal = data, name, clientPorts = [new URL(member.endpoint).port] } = record;
    host.record({ members: [{ name, clientPorts, dataDir: host.path(data), walDir: host.path(wal) }] });
  }
  expect(await readMemberDisk(member.endpoint, { name: 'm1', otherwise: host.path('state') })).toMatchObject(expected);
});

test('neither a relative path nor the usual place of another etcd is a guess', async () => {
  await using member = await serveMemberPages();
  using _disk = fakeDisk(() => 1);
  member.flags = ['--data-dir=data'];
  expect(await readMemberDisk(member.endpoint, { name: 'm1' })).toEqual({ kind: 'not-found' });
});

test('the space is unknown behind a tunnel, and on a disk that reports no size', async () => {
  await using member = await serveMemberPages();
  member.flags = ['--data-dir=/', '--wal-dir=/'];
  {
    using _tunnel = addRoute(member.endpoint, { socketPath: '/dev/null/none', probe: async () => 'listens' });
    expect(await readMemberDisk(member.endpoint, { name: 'm1', otherwise: '/' })).toBeUndefined();
  }
  using _disk = fakeDisk(() => 1, { sizeBytes: 0 });
  expect(await readMemberDisk(member.endpoint, { name: 'm1' })).toEqual({ kind: 'unmeasurable', path: '/' });
});
