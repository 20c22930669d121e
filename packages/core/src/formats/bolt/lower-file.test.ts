import { closeSync, openSync, readFileSync, truncateSync, writeFileSync, writeSync } from 'node:fs';
import { afterAll, expect, test } from 'vitest';
import { Random } from '../../base/random.ts';
import { RunSummer, SingleRuns } from '../../base/run-checksums.ts';
import { BoltFile } from './bolt-file.ts';
import { BoltWriter } from './bolt-writer.ts';
import { LowerReader } from './lower-file.ts';
import { describeEntries, entriesOf, scannedEntries, Scratch } from './testing/scratch.ts';

const scratch = new Scratch();
afterAll(() => scratch[Symbol.dispose]());

test('a file without the pages of another one continues it like a copy', () => {
  const [lower, copy, layered] = [scratch.file(), scratch.file(), scratch.file()];
  const write = (writer: BoltWriter, first: number): void => {
    const edge = writer.rightEdge('key');
    for (let row = first; row < first + 900; row++) {
      edge.append(Buffer.from(`row ${String(row).padStart(6, '0')}`), Buffer.alloc(row % 3_000, row));
    }
    edge.finish();
    writer.commit({ sync: false });
  };
  {
    using writer = BoltWriter.create(lower);
    write(writer, 0);
  }
  const before = readFileSync(lower);
  for (const [path, bytes] of [
    [copy, before.length],
    [layered, 8_192],
  ] as const) {
    const descriptor = openSync(path, 'wx');
    writeSync(descriptor, before, 0, bytes);
    closeSync(descriptor);
    truncateSync(path, before.length);
  }
  const below = { lower: { path: lower, bytes: before.length } };
  for (const [path, options] of [
    [copy, {}],
    [layered, below],
  ] as const) {
    using writer = BoltWriter.open(path, options);
    write(writer, 900);
  }
  using expected = BoltFile.open(copy);
  using found = BoltFile.open(layered, below);
  for (const read of [entriesOf, scannedEntries]) {
    expect(describeEntries(read(found.bucket('key')!))).toEqual(describeEntries(read(expected.bucket('key')!)));
  }
  expect(readFileSync(lower).equals(before)).toBe(true);
  // Behind the meta pages it has nothing of its own there.
  expect(
    readFileSync(layered)
      .subarray(8_192, before.length)
      .every((byte) => byte === 0),
  ).toBe(true);
});

test('runs are those of the file, and are checked when they are needed', () => {
  const runBytes = 4_096;
  const random = new Random(1);
  const bytes = Buffer.from(Array.from({ length: runBytes * 20 + 100 }, () => random.integer(0, 255)));
  const summer = new RunSummer(runBytes);
  summer.update(bytes);
  const expected = summer.finish();
  const path = scratch.file();
  writeFileSync(path, bytes);
  const lower = { path, bytes: bytes.length };
  const readAll = (): Buffer => {
    using reader = new LowerReader({ ...lower, runs: new SingleRuns(expected) });
    const target = Buffer.alloc(bytes.length);
    for (let offset = 0; offset < bytes.length; offset += 1_024) {
      const wanted = Math.min(1_024, bytes.length - offset);
      expect(reader.read(target, offset, wanted, offset)).toBe(wanted);
    }
    return target;
  };
  expect(readAll().equals(bytes)).toBe(true);
  bytes[runBytes * 7 + 5]! ^= 1;
  writeFileSync(path, bytes);
  expect(readAll).toThrow(
    expect.objectContaining({
      code: 'OBJECT_DAMAGED',
      message: expect.stringContaining(`bytes ${runBytes * 7} to ${runBytes * 8 - 1}`),
    }),
  );
});
