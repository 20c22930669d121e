import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { tempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { swapMember } from './swap-member.ts';

const [STAGED, ASIDE] = ['restore-0123abcd', 'before-restore-0123abcd'];
const OLD_DATA = { 'data/member/snap/db': 'old' };
const NEW_DATA = { [`data/${STAGED}/new/member/snap/db`]: 'new', [`data/${STAGED}/filled`]: '' };
const NEW_LOG = { [`wal/${STAGED}/new/0.wal`]: 'new' };
const OTHERS = { 'data/lost+found/file': 'other' };
const LOG_DONE = { 'wal/0.wal': 'new', [`wal/${ASIDE}/0.wal`]: 'old', [`wal/${ASIDE}/1.wal`]: 'old' };
const DONE = { ...LOG_DONE, ...OTHERS, 'data/member/snap/db': 'new', [`data/${ASIDE}/member/snap/db`]: 'old' };

async function swapped(files: Record<string, string>, { isLocked = false } = {}): Promise<Record<string, string>> {
  await using root = tempDir();
  for (const [name, text] of Object.entries({ ...files, ...OTHERS })) {
    mkdirSync(dirname(root.file(name)), { recursive: true });
    writeFileSync(root.file(name), text);
  }
  const lock = 'open(F, "<", shift); flock(F, 2); syswrite(STDOUT, 1); <STDIN>';
  using holder = isLocked ? spawn('perl', ['-e', lock, root.file('data/member/snap/db')]) : undefined;
  if (holder !== undefined) await once(holder.stdout, 'data');
  await swapMember({ id: '0123abcd', dataDir: root.file('data'), walDir: root.file('wal') });
  const paths = readdirSync(root.path, { recursive: true, withFileTypes: true }).flatMap((entry) =>
    entry.isFile() ? join(entry.parentPath, entry.name) : [],
  );
  return Object.fromEntries(paths.map((path) => [relative(root.path, path), readFileSync(path, 'utf8')]));
}

test.for<[string, Record<string, string>]>([
  ['nothing', { ...OLD_DATA, ...NEW_DATA, ...NEW_LOG, 'wal/0.wal': 'old', 'wal/1.wal': 'old' }],
  ['one old segment', { ...OLD_DATA, ...NEW_DATA, ...NEW_LOG, [`wal/${ASIDE}.part/0.wal`]: 'old', 'wal/1.wal': 'old' }],
  ['the whole log', { ...OLD_DATA, ...NEW_DATA, ...LOG_DONE }],
  ['the old data', { ...NEW_DATA, ...LOG_DONE, [`data/${ASIDE}.part/member/snap/db`]: 'old' }],
  ['the folder of the old data', { ...NEW_DATA, ...LOG_DONE, [`data/${ASIDE}/member/snap/db`]: 'old' }],
  ['the new data', { ...DONE, [`data/${STAGED}/filled`]: '' }],
  ['everything', DONE],
])('a swap that has moved %s ends with the same files', async ([, files]) => {
  expect(await swapped(files)).toEqual(DONE);
});

test('a volume that was not filled keeps its data', async () => {
  await expect(swapped({ ...OLD_DATA, [`data/${STAGED}/new/member/snap/db`]: 'half' })).rejects.toThrow(
    'does not contain the restored data',
  );
});

test('nothing moves under a running etcd, and a finished swap does not mind one', async (context) => {
  if (spawnSync('perl', ['-v']).status !== 0) context.skip('this system lacks perl');
  await expect(swapped({ ...OLD_DATA, ...NEW_DATA, ...NEW_LOG }, { isLocked: true })).rejects.toThrow('is running');
  expect(await swapped(DONE, { isLocked: true })).toEqual(DONE);
});

test('the empty data of a member that was started in between goes aside, too', async () => {
  const files = await swapped({ ...DONE, ...NEW_DATA, 'data/member/snap/db': 'empty' });
  expect(files).toMatchObject(DONE);
  expect(Object.keys(files).find((path) => files[path] === 'empty')).toContain(`data/${ASIDE}/member.`);
});

test("the note with which Bitnami's image would delete the restored data goes aside, too", async () => {
  const note = 'Member 1 removed from cluster 2';
  expect(await swapped({ ...OLD_DATA, ...NEW_DATA, ...LOG_DONE, 'member_removal.log': note })).toEqual({
    ...DONE,
    [`data/${ASIDE}/member_removal.log`]: note,
  });
});
