import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, expect, onTestFinished, test } from 'vitest';
import { BoltFile } from '../../formats/bolt/bolt-file.ts';
import { checkBoltFile } from '../../formats/bolt/check.ts';
import { Scratch } from '../../formats/bolt/testing/scratch.ts';
import { ROW_BUCKET } from '../../formats/mvcc/store-info.ts';
import { restoreAround, type RestoreAroundOptions, type RestoreAroundReport } from './restore-around.ts';
import { largeRepository, type LargeRepository } from './testing/large-repository.ts';

const scratch = new Scratch();
afterAll(() => scratch[Symbol.dispose]());
const dataDir = scratch.file();
let large: LargeRepository;
beforeAll(async () => {
  large = await largeRepository(scratch);
});
beforeEach(() => rmSync(dataDir, { recursive: true, force: true }));

async function restoreLarge(options: Partial<RestoreAroundOptions> = {}): Promise<RestoreAroundReport> {
  const { repository } = large;
  return await restoreAround({
    store: repository.store,
    inventory: await repository.inventory(),
    restoreTo: { kind: 'latest' },
    dataDirs: [{ member: 'a', dataDir }],
    token: 't',
    isDurable: false,
    // With a known quota, a chain of this length is appended.
    quotaBackendBytes: 2 ** 31,
    initialCluster: [{ name: 'a', peerUrls: ['http://a:2380'] }],
    ...options,
  });
}

test.each([-100, -1, 0, 1, 15])('a restore to %i revisions from a large full has all rows', async (distance) => {
  const revision = large.fullRevision + distance;
  const report = await restoreLarge({ restoreTo: { kind: 'revision', revision } });
  expect(report.lower).toBeUndefined();
  using file = BoltFile.open(join(dataDir, 'member', 'snap', 'db'));
  await checkBoltFile(file);
  const cursor = file.bucket(ROW_BUCKET)!.cursor();
  let row = 0;
  for (let found = cursor.first(); found; found = cursor.next()) {
    const { key, value } = large.rows[row++]!;
    expect(key.equals(cursor.key) && value.equals(cursor.value), `row ${row}`).toBe(true);
  }
  expect(row).toBe(revision - 1);
});

test('reports the phases one after the other, although rows are appended during the copy', async () => {
  const phases: string[] = [];
  const onProgress = (phase: string): void => void (phases.at(-1) !== phase && phases.push(phase));
  await restoreLarge({ onProgress });
  expect(phases).toEqual(['full', 'rows', 'leases', 'finish', 'members', 'publish']);
});

test.each([
  { place: 'a meta page', at: 30 },
  { place: 'a page that only the copy reads', at: 30 * 2 ** 20 },
  { place: 'the last page', at: -2_000 },
  { place: 'the hash behind the pages', at: -1 },
])('names a flipped bit in $place, and leaves nothing behind', async ({ at }) => {
  const path = large.repository.store.localPath(large.fullKey)!;
  const bytes = readFileSync(path);
  const flip = (): void => {
    bytes[(at + bytes.length) % bytes.length]! ^= 1;
    writeFileSync(path, bytes);
  };
  flip();
  onTestFinished(flip);
  for (const kind of ['all', 'none'] as const) {
    await expect(restoreLarge({ keepHistory: { kind } })).rejects.toMatchObject({
      objectKey: large.fullKey,
      message: expect.stringContaining('have the CRC-32'),
    });
  }
  expect([dataDir, `${dataDir}.part`].filter((left) => existsSync(left))).toEqual([]);
});

test('leaves out the history of a large full, which another thread checks meanwhile', async () => {
  const { database } = await restoreLarge({ keepHistory: { kind: 'none' } });
  expect(database.dropped?.rows).toBe(large.rows.length - 100);
  using file = BoltFile.open(join(dataDir, 'member', 'snap', 'db'));
  await checkBoltFile(file);
});

test('can be cancelled during the copy', async () => {
  const stop = new AbortController();
  const onProgress = (_phase: string, bytesDone: number): void => void (bytesDone > 0 && stop.abort());
  await expect(restoreLarge({ signal: stop.signal, onProgress })).rejects.toMatchObject({ code: 'CANCELLED' });
  expect([dataDir, `${dataDir}.part`].filter((left) => existsSync(left))).toEqual([]);
});
