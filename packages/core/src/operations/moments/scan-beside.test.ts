import { copyFileSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { crc32 } from 'node:zlib';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { RunSummer, SingleRuns } from '../../base/run-checksums.ts';
import { BoltFile } from '../../formats/bolt/bolt-file.ts';
import { BoltWriter } from '../../formats/bolt/bolt-writer.ts';
import type { LowerFile } from '../../formats/bolt/lower-file.ts';
import { Scratch } from '../../formats/bolt/testing/scratch.ts';
import { rowsOfHistory, writeModelStore } from '../../formats/mvcc/testing/model-store.ts';
import { ROW_BUCKET } from '../../formats/mvcc/store-info.ts';
import { PACKED_BYTES, PACKED_LENGTH, wordsFor } from './packed-key.ts';
import { ScanBeside } from './scan-beside.ts';
import { SCANNED_KEY, SCANNED_PAGE, scannedMain } from './scan-rows.ts';

const ROWS = 1_100;
const scratch = new Scratch();
afterAll(() => scratch[Symbol.dispose]());
const path = scratch.file();
const summer = new RunSummer();
let original: Buffer;

// The long keys make more batches than the thread sends ahead.
const nameOf = (row: number): string => String(row).padEnd(10_000 + (row % 4), 'k');
beforeAll(() => {
  const puts = Array.from({ length: ROWS }, (_, row) => [{ key: nameOf(row), valueBytes: 10 }]);
  writeModelStore(path, rowsOfHistory(puts), {});
  original = readFileSync(path);
  summer.update(original);
});
const expected = Array.from({ length: ROWS }, (_, row) => `${row + 2} ${crc32(nameOf(row))}`);

function lowerOf(content: Buffer): LowerFile {
  const copy = scratch.file();
  writeFileSync(copy, content);
  return { path: copy, bytes: content.length, runs: new SingleRuns(summer.finish()) };
}

/** The damage lies behind several batches. */
function damagedLower(): LowerFile {
  const damaged = Buffer.from(original);
  damaged[3 * 2 ** 20 + 99]! ^= 1;
  return lowerOf(damaged);
}

/** The revision, the key's CRC and the page of each row. */
async function rowsOf(scanning: ScanBeside, file: BoltFile, lower: LowerFile): Promise<[string, number][]> {
  const found: [string, number][] = [];
  for await (const { words, end } of scanning.batches(file, lower)) {
    for (let at = 0; at < end;) {
      const length = words[at + SCANNED_KEY + PACKED_LENGTH]!;
      const start = at + SCANNED_KEY + PACKED_BYTES;
      const key = new Uint8Array(words.buffer, start * 4, length);
      found.push([`${scannedMain(words, at)} ${crc32(key)}`, words[at + SCANNED_PAGE]!]);
      at = start + wordsFor(length);
    }
  }
  return found;
}

async function scan(lower: LowerFile, { ofThread = lower, first }: Record<string, LowerFile> = {}): Promise<string[]> {
  using file = BoltFile.open(path, { lower });
  await using scanning = new ScanBeside(0);
  if (first !== undefined) scanning.beginWith(first);
  return (await rowsOf(scanning, file, ofThread)).map(([row]) => row);
}

test('gives every row once and in order, and reads none on this thread', async () => {
  const lower = lowerOf(original);
  expect(await scan(lower)).toEqual(expected);
  expect(lower.runs!.isChecked(1)).toBe(false);
});

test('names the damaged bytes that the thread met', async () => {
  await expect(scan(damagedLower())).rejects.toMatchObject({
    code: 'OBJECT_DAMAGED',
    message: expect.stringContaining(`bytes ${3 * 2 ** 20} to `),
  });
});

test('continues behind the last batch of a thread that failed', async () => {
  const lower = lowerOf(original);
  expect(await scan(lower, { ofThread: damagedLower() })).toEqual(expected);
  expect(lower.runs!.isChecked(3)).toBe(true);
});

test('does not use the rows of a full that the database was not made from in the end', async () => {
  const other = scratch.file();
  writeModelStore(other, rowsOfHistory([[{ key: 'other', valueBytes: 1_000 }]]), {});
  expect(await scan(lowerOf(original), { first: { path: other, bytes: statSync(other).size } })).toEqual(expected);
});

test('reads the rows that a full holds inline from the page that they got in the database', async () => {
  const rows = rowsOfHistory([[{ key: 'a' }], [{ key: 'b' }]]);
  const [full, database] = [scratch.file(), scratch.file()];
  {
    using writer = BoltWriter.create(full);
    writer.replaceBucket(ROW_BUCKET, rows.slice(0, 1));
    writer.commit({ sync: false });
  }
  copyFileSync(full, database);
  {
    using writer = BoltWriter.open(database);
    const edge = writer.rightEdge(ROW_BUCKET);
    edge.append(rows[1]!.key, rows[1]!.value);
    edge.finish();
    writer.commit({ sync: false });
  }
  const lower = { path: full, bytes: statSync(full).size };
  await using scanning = new ScanBeside(0);
  scanning.beginWith(lower);
  using file = BoltFile.open(database, { lower });
  const { rootPage } = file.bucket(ROW_BUCKET)!;
  expect((await rowsOf(scanning, file, lower)).map(([, page]) => page)).toEqual([rootPage, rootPage]);
});
