import { lstat, mkdir, mkdtemp, readdir, rm, utimes, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { parseInitialCluster } from '../../formats/datadir/initial-cluster.ts';
import { computeMembership } from '../../formats/datadir/membership.ts';
import { FIRST_WAL_NAME } from '../../formats/datadir/wal-format.ts';
import { MemberStages } from './member-stages.ts';
import { StageLock } from './stage-marker.ts';

const [member] = computeMembership(parseInitialCluster('m=http://a:1'), 't').members;
let home: string;
beforeEach(async () => {
  home = await mkdtemp(join(tmpdir(), 'etcd-ops-members-'));
});
afterEach(async () => {
  await rm(home, { recursive: true });
});

/** The state after a kill between the renames of log and data. */
async function killedBetweenRenames(): Promise<{ dataDir: string; walDir: string; wal: string }> {
  const [dataDir, walDir] = [join(home, 'data'), join(home, 'wal')];
  const wal = join(walDir, FIRST_WAL_NAME);
  await mkdir(walDir);
  await writeFile(wal, 'x');
  const { ino, mtimeMs } = await lstat(wal);
  await mkdir(join(`${dataDir}.part`, 'content'), { recursive: true });
  const note = { walInode: ino, walModifiedMs: mtimeMs };
  await writeFile(join(`${dataDir}.part`, 'etcd-ops-restore.json'), JSON.stringify({ note }));
  return { dataDir, walDir, wal };
}

test('the next run removes a log whose data directory never appeared', async () => {
  const { dataDir, walDir } = await killedBetweenRenames();
  await mkdir(join(walDir, 'wal.broken-20261219'));
  const stages = await MemberStages.prepare([{ member: member!, dataDir, walDir }]);
  expect(await readdir(walDir)).toEqual(['.etcd-ops.part', 'wal.broken-20261219']);
  await stages.discard();
  expect(await readdir(walDir)).toEqual(['wal.broken-20261219']);
});

test('a log that was written to since then is kept', async () => {
  const { dataDir, walDir, wal } = await killedBetweenRenames();
  await utimes(wal, 1, 1);
  await expect(MemberStages.prepare([{ member: member!, dataDir, walDir }])).rejects.toMatchObject({
    code: 'TARGET_OCCUPIED',
  });
  expect(await readdir(walDir)).toEqual([FIRST_WAL_NAME]);
});

test('removes the directories of one member when another one cannot be prepared', async () => {
  await mkdir(join(home, 'full/member'), { recursive: true });
  const wanted = ['data', 'full'].map((name) => ({ member: member!, dataDir: join(home, name), walDir: undefined }));
  await expect(MemberStages.prepare(wanted)).rejects.toMatchObject({ code: 'TARGET_OCCUPIED' });
  expect(await readdir(home)).toEqual(['full']);
});

test('a restore that seemed dead after its first members appeared leaves them to its successor', async () => {
  const wanted = ['a', 'b'].map((name) => ({ member: member!, dataDir: join(home, name), walDir: undefined }));
  const stages = await MemberStages.prepare(wanted);
  await stages.members[0]!.data.publish();
  using other = new StageLock(join(home, 'b.part'));
  await other.take();
  await expect(stages.publish()).rejects.toMatchObject({ code: 'TARGET_OCCUPIED' });
  await stages.discard();
  expect(await readdir(home)).toEqual(['a', 'b.part']);
  expect(await other.isLost()).toBe(false);
});
