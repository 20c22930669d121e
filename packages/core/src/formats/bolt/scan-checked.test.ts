import { writeFileSync } from 'node:fs';
import { afterAll, expect, test } from 'vitest';
import { BESIDE_BYTES_MIN } from '../../base/file-copy/copy-beside.ts';
import { RunSummer, SingleRuns } from '../../base/run-checksums.ts';
import type { LowerFile } from './lower-file.ts';
import { scanChecked } from './scan-checked.ts';
import { Scratch } from './testing/scratch.ts';

const scratch = new Scratch();
afterAll(() => scratch[Symbol.dispose]());

test('checks all runs of a large file beside the scan, and names damage rather than what the scan made of it', async () => {
  const content = Buffer.alloc(BESIDE_BYTES_MIN + 32, 'pages of a database');
  const summer = new RunSummer();
  summer.update(content);
  const path = scratch.file();
  const lowerOf = (bytes: Buffer): LowerFile => {
    writeFileSync(path, bytes);
    return { path, bytes: BESIDE_BYTES_MIN, runs: new SingleRuns(summer.finish()) };
  };
  const failure = new Error('not a page');
  const failing = (): Promise<void> => Promise.reject(failure);

  const sound = lowerOf(content);
  await expect(scanChecked(sound, undefined, failing)).rejects.toBe(failure);
  expect([0, 64].map((run) => sound.runs!.isChecked(run))).toEqual([true, true]);

  const cut = lowerOf(content.subarray(0, 2 ** 20));
  await expect(scanChecked(cut, undefined, async () => undefined)).rejects.toMatchObject({ code: 'OBJECT_DAMAGED' });

  content[40 * 2 ** 20 + 9]! ^= 1;
  await expect(scanChecked(lowerOf(content), undefined, failing)).rejects.toMatchObject({
    code: 'OBJECT_DAMAGED',
    message: expect.stringContaining(`bytes ${40 * 2 ** 20} to `),
  });
});

test('leaves the check of a small file to the reads of the scan', async () => {
  const lower = { path: scratch.file(), bytes: 4_096, runs: new SingleRuns({ runBytes: 2 ** 20, runs: '00000000' }) };
  let given: LowerFile | undefined;
  await scanChecked(lower, undefined, async (below) => void (given = below));
  expect(given).toBe(lower);
});
