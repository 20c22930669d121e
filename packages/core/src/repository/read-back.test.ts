import { appendFileSync, readFileSync, writeFileSync } from 'node:fs';
import { afterAll, expect, test } from 'vitest';
import { Random } from '../base/random.ts';
import { RunSummer } from '../base/run-checksums.ts';
import { BoltWriter } from '../formats/bolt/bolt-writer.ts';
import { checkBoltFile } from '../formats/bolt/check.ts';
import { Scratch } from '../formats/bolt/testing/scratch.ts';
import { readBack } from './read-back.ts';

const scratch = new Scratch();
afterAll(() => scratch[Symbol.dispose]());

test('finds a flipped bit in every page, used or free, and in the trailing hash, and blames the spool', async () => {
  const path = scratch.file();
  {
    using writer = BoltWriter.create(path);
    const rows = Array.from({ length: 60 }, (_, row) => ({ key: Buffer.of(row), value: Buffer.alloc(2_000, row) }));
    // The pages of the first bucket become free.
    writer.replaceBucket('key', rows);
    writer.replaceBucket('key', rows);
    writer.commit({ sync: false });
  }
  appendFileSync(path, Buffer.alloc(32, 7));
  const original = readFileSync(path);
  const summer = new RunSummer(16_384);
  summer.update(original);
  let entries = 0;
  const check = (): Promise<void> =>
    readBack({ path, runs: summer.finish() }, async (file) => ({ entries } = await checkBoltFile(file)));
  await check();
  expect(entries).toBe(61);
  const random = new Random(5);
  for (let page = 0; page < original.length; page += 4_096) {
    const bytes = Buffer.from(original);
    bytes[Math.min(page + random.integer(0, 40), bytes.length - 1)]! ^= 1 << random.integer(0, 7);
    writeFileSync(path, bytes);
    await expect(check(), `at ${page}`).rejects.toMatchObject({ code: 'SPOOL_DAMAGED', facts: { path } });
  }
});
