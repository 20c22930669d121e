import { readFileSync, writeFileSync } from 'node:fs';
import { crc32 } from 'node:zlib';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { RunSummer, SingleRuns } from '../../base/run-checksums.ts';
import { BoltFile } from '../../formats/bolt/bolt-file.ts';
import type { LowerFile } from '../../formats/bolt/lower-file.ts';
import { Scratch } from '../../formats/bolt/testing/scratch.ts';
import { rowsOfHistory, writeModelStore } from '../../formats/mvcc/testing/model-store.ts';
import { scanRowsBeside } from './scan-beside.ts';

const ROWS = 600;
const scratch = new Scratch();
afterAll(() => scratch[Symbol.dispose]());
const path = scratch.file();
const summer = new RunSummer();
let original: Buffer;

// The long keys make more batches than the thread sends ahead.
const nameOf = (row: number): string => String(row).padEnd(10_000, 'k');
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

async function scan(lower: LowerFile, ofThread = lower): Promise<string[]> {
  using file = BoltFile.open(path, { lower });
  const found: string[] = [];
  for await (const { count, keys, keyEnds, mains } of scanRowsBeside(file, ofThread, 0)) {
    for (let row = 0; row < count; row++) {
      found.push(`${mains[row]} ${crc32(keys.subarray(keyEnds[row], keyEnds[row + 1]))}`);
    }
  }
  return found;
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
  expect(await scan(lower, damagedLower())).toEqual(expected);
  expect(lower.runs!.isChecked(3)).toBe(true);
});
