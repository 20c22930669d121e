import { computeMembership, parseInitialCluster } from '@etcd-ops/core';
import { tempDir } from '@etcd-ops/test-kit';
import { afterAll, afterEach, beforeAll, expect, test, vi } from 'vitest';
import { applyClusterRestore, applyRestoreToFile } from './apply-restore.ts';
import { planClusterRestore } from './plan-restore.ts';
import type { RestoreBackups, WantedRestore } from './restore-request.ts';
import { planBump } from './revision-bump.ts';
import { databaseOf, sampleBackups, sampleDataDir } from './testing/sample-backups.ts';

const THREE = 'm1=http://m1.invalid:2380,m2=http://m2.invalid:2380,m3=http://m3.invalid:2380';
const ONE = 'm1=http://m1.invalid:2380';
const scratch = tempDir();
const sources = {} as Record<'backups' | 'a file' | 'another file', RestoreBackups>;
let count = 0;

beforeAll(async () => {
  sources.backups = await sampleBackups(scratch.file('backups'));
  await using planned = await planClusterRestore({ to: { kind: 'latest' }, bump: false }, { backups: sources.backups });
  await applyRestoreToFile(planned, scratch.file('a.db'));
  sources['a file'] = { kind: 'file', path: scratch.file('a.db') };
  sources['another file'] = { kind: 'file', path: databaseOf(await sampleDataDir(scratch.file('other'), 'abcX')) };
});
afterEach(() => void vi.useRealTimers());
afterAll(() => scratch.remove());

interface Restore {
  source?: keyof typeof sources;
  members?: string[];
  cluster?: string;
  token?: string;
  wanted?: Partial<WantedRestore>;
  /** The time between the plan and the restore. */
  waitMs?: number;
}

async function restore({ source = 'backups', members = ['m1'], cluster = THREE, token = 'old', ...rest }: Restore) {
  vi.useFakeTimers({ toFake: ['Date'], now: Date.parse('2099-01-01T00:00:00Z') });
  const wanted = { to: { kind: 'latest' }, ...rest.wanted } as const;
  await using planned = await planClusterRestore(wanted, { backups: sources[source] });
  vi.setSystemTime(Date.now() + (rest.waitMs ?? 0));
  const dataDirs = members.map((member) => ({ member, dataDir: scratch.file(`data-${count++}`) }));
  const initialCluster = parseInitialCluster(cluster);
  const report = await applyClusterRestore(planned, { dataDirs, initialCluster, token, isDurable: false });
  return { clusterId: report.clusterId, startsAt: report.bumped?.revision ?? report.revision };
}

test.for(['backups', 'a file'] as const)('members restored separately from %s agree, at any time', async (source) => {
  const first = await restore({ source });
  expect(first.startsAt).toBe(10_000_000_000);
  expect(await restore({ source, members: ['m2'], waitMs: 86_400_000 })).toEqual(first);
  expect(await restore({ source, wanted: { keepHistory: 'none' } })).toEqual(first);
  const printed = { to: { kind: 'revision', revision: 5 }, bumpRevision: 1e10 - 5, markCompacted: true } as const;
  expect(await restore({ source, members: ['m3'], wanted: printed })).toEqual(first);
});

test.for<Restore>([{ cluster: ONE }, { members: ['m1', 'm2', 'm3'] }, { cluster: ONE, source: 'a file' }])(
  'a later restore of all members (%j) starts above all that the earlier one can have written',
  async (whole) => {
    const [first, second] = [await restore(whole), await restore({ ...whole, waitMs: 10_000 })];
    expect(first.startsAt).toBeGreaterThan(10_000_000_000);
    expect(second.startsAt - first.startsAt).toBeGreaterThanOrEqual(10 * 50_000);
  },
);

test('the bump leads above a revision that was seen only outside the backups', async () => {
  await using planned = await planClusterRestore({ to: { kind: 'latest' } }, { backups: sources.backups });
  expect(planBump({ ...planned, highestSeen: 1e10 + 7 }, undefined).bumped).toEqual({ by: 2e10 - 5, revision: 2e10 });
});

test('a snapshot file is bumped as separate members are', async () => {
  await using planned = await planClusterRestore({ to: { kind: 'latest' } }, { backups: sources.backups });
  const { report } = await applyRestoreToFile(planned, scratch.file('bumped.db'));
  expect(report).toMatchObject({ bumped: { revision: 10_000_000_000 }, compactRevision: 10_000_000_000 });
});

test('the old cluster, and each different restore, has another cluster ID', async () => {
  const variants: Restore[] = [
    {},
    { token: 'other' },
    { source: 'a file' },
    { source: 'another file', wanted: { skipHashCheck: true } },
    { wanted: { bump: false } },
    { wanted: { bump: false, keepHistory: 'none' } },
    { wanted: { bumpRevision: 7, markCompacted: true } },
    { wanted: { to: { kind: 'revision', revision: 4 } } },
    { wanted: { leases: 'drop' } },
    { wanted: { leaseUnknownTtlSeconds: 5 } },
    { wanted: { onlyPrefix: ['a'] } },
    { wanted: { onlyPrefix: ['b'] } },
  ];
  const ids = [computeMembership(parseInitialCluster(THREE), 'old').clusterId];
  for (const variant of variants) ids.push((await restore(variant)).clusterId);
  expect(new Set(ids).size).toBe(ids.length);
});

test('a single member keeps the ID of its token', async () => {
  const { clusterId } = await restore({ cluster: ONE });
  expect(clusterId).toBe(computeMembership(parseInitialCluster(ONE), 'old').clusterId);
});
