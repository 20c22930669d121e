import { readFileSync, writeFileSync } from 'node:fs';
import { afterAll, expect, test } from 'vitest';
import { BoltFile } from '../../formats/bolt/bolt-file.ts';
import { GOLDEN_SNAPSHOT, Scratch } from '../../formats/bolt/testing/scratch.ts';
import { ROW_BUCKET } from '../../formats/mvcc/store-info.ts';
import { inspectStore } from './inspect-store.ts';

const scratch = new Scratch();
afterAll(() => scratch[Symbol.dispose]());

/** etcd's own snapshot with one row changed, in every copy of that row: valid bbolt, but no hash matches. */
function withRow(change: (value: Buffer) => void): { path: string; position: RegExp } {
  const bytes = readFileSync(GOLDEN_SNAPSHOT);
  using file = BoltFile.open(GOLDEN_SNAPSHOT);
  const [leaf] = file.bucket(ROW_BUCKET)!.leaves();
  const value = Buffer.from(leaf!.value(1));
  const changed = Buffer.from(value);
  change(changed);
  for (let at = bytes.indexOf(value); at >= 0; at = bytes.indexOf(value, at + 1)) changed.copy(bytes, at);
  const path = scratch.file();
  writeFileSync(path, bytes);
  return { path, position: new RegExp(`^${path}: Bucket key, page ${leaf!.id}, entry 1: the row of revision \\d+ `) };
}

test('accepts a valid snapshot with and without a check of its hash', async () => {
  expect(await inspectStore(GOLDEN_SNAPSHOT)).toMatchObject({ trailingHash: 'right' });
  const unhashed = await inspectStore(GOLDEN_SNAPSHOT, { checkHash: false });
  expect(unhashed).toMatchObject({ trailingHash: 'absent', rows: { count: expect.any(Number) } });
});

test.each([
  [
    'a value that is no message',
    (value: Buffer) => void value.fill(0xff),
    /not an mvccpb.KeyValue: .*a number does not end$/,
  ],
  ['a value without a key', (value: Buffer) => void value.fill(0), /not an mvccpb.KeyValue|has an empty key/],
])('%s: names file, page, entry and rule, even without a check of the hash', async (_, change, rule) => {
  const { path, position } = withRow(change);
  const error: unknown = await inspectStore(path, { checkHash: false }).catch((thrown: unknown) => thrown);
  expect(error).toMatchObject({ code: 'MVCC_DAMAGED', message: expect.stringMatching(position), facts: { path } });
  expect((error as Error).message).toMatch(rule);
  // With a check of the hash, the wrong hash is reported first.
  await expect(inspectStore(path)).rejects.toMatchObject({ code: 'SNAPSHOT_HASH_MISMATCH' });
});
