import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { swapMember } from '@etcd-ops/actions/restore';
import { BoltFile, BoltWriter, openFileMoment, readStoreInfo } from '@etcd-ops/core';
import { rowsOfHistory, TestRepository, writeModelStore } from '@etcd-ops/core/testing';
import { environmentName } from '@etcd-ops/service-kit';
import { tempDir } from '@etcd-ops/test-kit';
import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest';
import { fillVolume } from './fill-volume.ts';
import { type JobSettings, inPlaceTarget } from './job-settings.ts';
import { runJob } from './run-volume-job.ts';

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
  expect([readdirSync(onVolume('data/member')), readdirSync(onVolume('wal'))]).toEqual([['snap', 'wal'], ['0.wal']]);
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
