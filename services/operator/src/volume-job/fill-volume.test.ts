import { randomBytes } from 'node:crypto';
import { mkdirSync, readdirSync, readFileSync, rmSync, statSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { swapMember } from '@etcd-ops/actions/restore';
import { BoltFile, BoltWriter, holdLock, openFileMoment, readStoreInfo } from '@etcd-ops/core';
import { fakeDisk, rowsOfHistory, TestRepository, writeModelStore } from '@etcd-ops/core/testing';
import { environmentName } from '@etcd-ops/service-kit';
import { tempDir } from '@etcd-ops/test-kit';
import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest';
import { fillVolume } from './fill-volume.ts';
import { type JobSettings, inPlaceTarget } from './job-settings.ts';
import { runJob } from './run-volume-job.ts';
import { parseReport, VOLUME_FULL } from './volume-report.ts';

const scratch = tempDir();
const backups = new TestRepository(scratch.file('backups'));
const { signal } = new AbortController();
const SETTINGS = {
  jobId: '0123abcd',
  jobDataDir: scratch.file('volume/data'),
  jobWalDir: scratch.file('volume/wal'),
  jobCluster: 'test',
  jobTimeline: 1,
  jobRevision: 3,
  jobBumpRevision: 1_000,
  jobMember: 'etcd-0',
  jobInitialCluster: 'etcd-0=http://etcd-0.etcd:2380',
  jobClusterToken: 'token',
} as JobSettings;
/** The old member, the one that an earlier restore has replaced, and a folder that is not of etcd-ops. */
const KEPT = ['data/member/snap/db', 'wal/0.wal', 'data/before-restore-ffffffff/db', 'data/restore-notes/file'];
const GIVEN_UP = 'data/restore-ffffffff/filled';

const onVolume = (name: string): string => scratch.file(`volume/${name}`);
const expectKept = (): void => expect(KEPT.map((name) => readFileSync(onVolume(name), 'utf8'))).toEqual(KEPT);

beforeAll(async () => {
  for (const timeline of [1, 2]) {
    const path = scratch.file(`full-${timeline}`);
    writeModelStore(path, rowsOfHistory([2, 3, 4].map((revision) => [{ key: `${revision}@${timeline}` }])));
    {
      using writer = BoltWriter.open(path);
      // etcdserverpb.AlarmMember: member 9, CORRUPT.
      writer.replaceBucket('alarm', [{ key: Buffer.from([0x08, 9, 0x10, 2]), value: Buffer.alloc(0) }]);
      writer.commit({ sync: false });
    }
    await backups.addFull(path, { timeline });
  }
});
beforeEach(() => {
  rmSync(onVolume(''), { recursive: true, force: true });
  for (const name of [...KEPT, GIVEN_UP]) {
    mkdirSync(dirname(onVolume(name)), { recursive: true });
    writeFileSync(onVolume(name), name);
  }
});
afterAll(() => scratch.remove());

test('a volume is filled beside its old data, with the named moment at a raised revision', async () => {
  await fillVolume(SETTINGS, backups.store, signal);
  expectKept();
  expect(readdirSync(onVolume('data'))).not.toContain('restore-ffffffff');
  // A Job that is repeated finds its work done.
  await fillVolume({ ...SETTINGS, jobRevision: 99 }, backups.store, signal);

  await swapMember(inPlaceTarget(SETTINGS));
  expect(readdirSync(onVolume('wal'))).toContain('0000000000000000-0000000000000000.wal');
  using file = BoltFile.open(onVolume('data/member/snap/db'));
  expect(readStoreInfo(file)).toMatchObject({ revision: 1_003, compactRevision: 1_003, alarms: [] });
  const cache = { directory: scratch.file('cache'), bytesMax: 0, ageMsMax: 0 };
  await using moment = await openFileMoment(onVolume('data/member/snap/db'), { cache });
  const keys: string[] = [];
  for await (const { key } of moment.keys()) keys.push(key.toString());
  expect(keys).toEqual(['2@1', '3@1']);
});

test('without a folder of its own, the log is restored with the data', async () => {
  const settings = { ...SETTINGS, jobWalDir: undefined };
  await fillVolume(settings, backups.store, signal);
  await swapMember(inPlaceTarget(settings));
  expect([readdirSync(onVolume('data/member')), readdirSync(onVolume('wal'))]).toEqual([
    ['etcd-ops-restored.json', 'snap', 'wal'],
    ['0.wal'],
  ]);
});

test('a fill that fails leaves the old data, and nothing that could be swapped in', async () => {
  const filled = fillVolume({ ...SETTINGS, jobRevision: 99 }, backups.store, signal);
  await expect(filled).rejects.toMatchObject({ code: 'REVISION_NOT_RESTORABLE' });
  await expect(swapMember(inPlaceTarget(SETTINGS))).rejects.toMatchObject({ code: 'DATA_DIR_BROKEN' });
  expectKept();
  expect(['data', 'wal'].flatMap((name) => readdirSync(onVolume(name)))).not.toContain('restore-0123abcd');
});

/** Runs a Job as its pod does, and says with what it has opened the store. */
async function job(changes: Partial<JobSettings>, stop = signal) {
  const settings = { ...SETTINGS, jobSourceUrl: 'url', jobAccessDir: 'access', ...changes };
  const variables = Object.entries(settings).map(([key, value]) => [environmentName(key), String(value)] as const);
  let opened: string | undefined;
  const open = async (...words: string[]) => {
    opened = words.join(' ');
    return backups.store;
  };
  return { ...(await runJob(Object.fromEntries(variables), open, stop)), opened };
}

test('each Job has done its own step, and no other, when it ends with 0', async () => {
  const names = () => readdirSync(onVolume('data')).filter((name) => name.endsWith(SETTINGS.jobId));
  for (const [jobStep, opened, folders] of [
    ['probe', 'url access probe', []],
    ['fill', 'url access fill', ['restore-0123abcd']],
    ['discard', undefined, []],
    ['measure', undefined, []],
    ['fill', 'url access fill', ['restore-0123abcd']],
    ['swap', undefined, ['before-restore-0123abcd']],
  ] as const) {
    expect([await job({ jobStep }), names()]).toMatchObject([{ exitCode: 0, opened }, folders]);
  }
});

test.for<[code: string, Partial<JobSettings>, stop?: AbortSignal]>([
  ['REVISION_NOT_RESTORABLE', { jobStep: 'probe', jobRevision: 99 }],
  ['REVISION_NOT_RESTORABLE', { jobStep: 'fill', jobRevision: 99 }],
  ['CANCELLED', { jobStep: 'fill' }, AbortSignal.abort()],
  ['DATA_DIR_BROKEN', { jobStep: 'swap' }],
  ['CONFIG_INVALID', { jobStep: 'fill', jobId: '../other' }],
  ['CONFIG_INVALID', {}],
  ['INTERNAL', { jobStep: 'fill', jobWalDir: onVolume('wal/0.wal/below') }],
])('a Job that fails with %s says so in one line, and leaves the old data', async ([code, changes, stop]) => {
  const { exitCode, lastLine } = await job(changes, stop);
  expect(exitCode).toBeGreaterThan(0);
  expect(lastLine).toMatch(new RegExp(`^${code}: .+$`));
  expectKept();
});

const START_BYTES = 128_000_000 + 16 * 2 ** 20;
const namesOnVolume = (): string[] => ['data', 'wal'].flatMap((name) => readdirSync(onVolume(name)));

test.for<[Partial<JobSettings>, leastBytes: number]>([
  [{ jobStep: 'fill' }, START_BYTES],
  [{ jobStep: 'join', jobMemberId: 'a', jobClusterId: 'b', jobDatabaseBytes: 5_000 }, START_BYTES + 5_000],
])('the Job %j needs room for the start of etcd, and no reserve', async ([changes, leastBytes]) => {
  let freeBytes = leastBytes - 1;
  using _ = fakeDisk(() => freeBytes);
  const { exitCode, lastLine } = await job(changes);
  expect([exitCode > 0, lastLine]).toEqual([true, expect.stringContaining(VOLUME_FULL)]);
  expectKept();
  expect(namesOnVolume().join()).not.toContain(SETTINGS.jobId);
  freeBytes++;
  expect(await job(changes)).toMatchObject({ exitCode: 0 });
});

test('a Job reports the free space, what a stop will free, and the old data', async () => {
  using _ = fakeDisk(() => 7);
  writeFileSync(onVolume('wal/1.tmp'), randomBytes(65_536));
  const jobReportFile = scratch.file('report');
  await job({ jobStep: 'measure', jobReportFile });
  const report = parseReport(readFileSync(jobReportFile, 'utf8'));
  const [given, ahead] = [GIVEN_UP, 'wal/1.tmp'].map((name) => statSync(onVolume(name)).blocks * 512);
  expect(report).toMatchObject({
    hasData: true,
    directories: [
      { freeBytes: 7, releasedBytes: given },
      { freeBytes: 7, releasedBytes: ahead },
    ],
    oldData: [
      { name: 'before-restore-ffffffff', isNeeded: true },
      { name: 'restore-ffffffff', bytes: given, isNeeded: true },
    ],
  });
});

test('a new volume on a file system without a size has unknown space, and is filled', async () => {
  using _ = fakeDisk(() => 0, { sizeBytes: 0 });
  rmSync(onVolume(''), { recursive: true });
  for (const jobStep of ['measure', 'fill'] as const) {
    const report = parseReport((await job({ jobStep })).lastLine);
    expect(report?.directories.map(({ freeBytes }) => freeBytes)).toEqual([undefined, undefined]);
  }
});

test('only the named folders of restores are removed, also beside the log', async () => {
  mkdirSync(onVolume('data/before-restore-0000000d'));
  symlinkSync('member', onVolume('data/before-restore-0000000e'));
  const before = namesOnVolume();
  const old = ['before-restore-0000000a', 'before-restore-0000000b.part', 'restore-0000000c'];
  for (const path of old.flatMap((name) => [`data/${name}/member`, `wal/${name}`])) {
    mkdirSync(onVolume(path), { recursive: true });
  }
  expect([await job({ jobStep: 'remove' }), namesOnVolume().length]).toMatchObject([
    { exitCode: 0 },
    before.length + 6,
  ]);
  const jobFolders = [...old, 'member', 'restore-notes', '../wal', 'before-restore-0000000e'].join();
  for (let run = 0; run < 2; run++) expect(await job({ jobStep: 'remove', jobFolders })).toMatchObject({ exitCode: 0 });
  expect(namesOnVolume()).toEqual(before);
  expectKept();
});

test.for([
  ['is the old half of a swap', 'before-restore-ffffffff'],
  ['is the new half of a swap', 'restore-ffffffff'],
  ['was being moved aside', 'before-restore-0000000c.part'],
  ['is the target of a link', 'before-restore-0000000a'],
  ['has a running etcd', 'before-restore-0000000b'],
] as const)('a folder that %s is not removed', async ([, jobFolders]) => {
  for (const name of ['before-restore-0000000a', 'before-restore-0000000c.part', 'restore-0000000c']) {
    mkdirSync(onVolume(`data/${name}`));
  }
  symlinkSync('/var/run/etcd/before-restore-0000000a/member/wal', onVolume('data/member/wal'));
  const database = onVolume('data/before-restore-0000000b/member/snap/db');
  mkdirSync(dirname(database), { recursive: true });
  writeFileSync(database, '');
  await using _ = await holdLock(database);
  expect((await job({ jobStep: 'remove', jobFolders })).lastLine).toMatch(/^DATA_DIR_IN_USE/);
  expect(namesOnVolume()).toContain(jobFolders);
});
