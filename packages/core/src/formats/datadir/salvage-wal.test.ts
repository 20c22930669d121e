import { writeFileSync } from 'node:fs';
import { tempDir } from '@etcd-ops/local-servers';
import fc from 'fast-check';
import { afterAll, expect, test } from 'vitest';
import { ProtoWriter } from './proto-writer.ts';
import { EntryReader, salvageWal, type SalvagedWal } from './salvage-wal.ts';
import { WAL_RECORD_TYPES, WalEncoder } from './wal-format.ts';

const scratch = tempDir();
afterAll(() => scratch.remove());

/** `e2.5` is entry 5 of term 2, `c2.5` its commit, and `s2.5` a snapshot at it. A record that begins with `!` is overwritten with zeros. */
function logOf(records: string): Buffer {
  const encoder = new WalEncoder();
  encoder.append(WAL_RECORD_TYPES.crc);
  encoder.append(WAL_RECORD_TYPES.metadata, new ProtoWriter().varint(1, 7).varint(2, 9).finish());
  const lost: [number, number][] = [];
  for (const record of records.split(' ')) {
    const [term, index] = record.match(/\d+/g)!.map(Number) as [number, number];
    const start = encoder.finish().length;
    const message = new ProtoWriter();
    if (record.includes('e')) {
      message
        .varint(2, term)
        .varint(3, index)
        .bytes(4, Buffer.from(`${term}.${index}`));
      encoder.append(WAL_RECORD_TYPES.entry, message.finish());
    } else if (record.includes('c')) {
      encoder.append(WAL_RECORD_TYPES.hardState, message.varint(1, term).varint(3, index).finish());
    } else encoder.append(WAL_RECORD_TYPES.snapshot, message.varint(1, index).varint(2, term).finish());
    if (record.startsWith('!')) lost.push([start, encoder.finish().length]);
  }
  const bytes = Buffer.concat([encoder.finish(), Buffer.alloc(64)]);
  for (const [start, end] of lost) bytes.fill(0, start, end);
  return bytes;
}

async function salvage(bytes: Buffer): Promise<SalvagedWal & { shown: string }> {
  const path = scratch.file('log.wal');
  writeFileSync(path, bytes);
  const log = await salvageWal([{ path, sequence: 0n, firstIndex: 0 }]);
  using reader = new EntryReader();
  return { ...log, shown: log.runs.map((run) => run.map((entry) => reader.read(entry)).join(' ')).join(' | ') };
}

test.each([
  ['an intact log is one run', 'e2.1 c2.1 e2.2 e2.3', '2.1 2.2 2.3'],
  ['a later leader replaces entries', 'e2.1 e2.2 e2.3 e3.2', '2.1 3.2'],
  ['the record behind damage only lets the next be checked', 'e2.1 !e2.2 e2.3 e2.4 e2.5', '2.1 | 2.4 2.5'],
  ['lost commits leave no gap within one term', 'e2.1 !c2.1 c2.1 e2.2', '2.1 2.2'],
  ['an entry that may have been replaced in the damage is dropped', 'e2.1 c2.1 e2.2 !e3.2 c3.2 e3.3', '2.1 | 3.3'],
  ['a later term in a hard state is enough for that', 'e2.1 c2.1 e2.2 !e3.2 c3.2 c3.2', '2.1'],
  ['a snapshot of the leader supersedes uncommitted entries', 'e2.1 c2.1 e2.2 s3.8 c3.8 e3.9', '2.1 | 3.9'],
  ['its own snapshot changes nothing', 'e2.1 e2.2 s2.1 e3.3', '2.1 2.2 3.3'],
])('%s', async (_, records, shown) => {
  expect(await salvage(logOf(records))).toMatchObject({ shown, clusterId: 9n, hasCleanEnd: true, isRestored: false });
});

test('a commit counts as synced only once another batch follows it', async () => {
  expect(await salvage(logOf('e2.1 c2.1 !e2.2 e2.3 e2.4 c2.4'))).toMatchObject({ commit: 4, syncedCommit: 1 });
  expect(await salvage(logOf('e2.1 c2.1 !e2.2 e2.3 e2.4 c2.4 e2.5'))).toMatchObject({ syncedCommit: 4 });
});

test('tells the log of a restore, and an end that is cut off', async () => {
  const bytes = logOf('e1.1 c1.1 s1.1 e2.2 e2.3');
  expect(await salvage(bytes.subarray(0, -70))).toMatchObject({
    shown: '1.1 2.2',
    isRestored: true,
    hasCleanEnd: false,
  });
});

test('whatever is overwritten, every entry that it gives is the one that was written', async () => {
  const sound = logOf(Array.from({ length: 20 }, (_, at) => `e2.${at + 1} c2.${at + 1}`).join(' '));
  const property = fc.asyncProperty(fc.nat(sound.length), fc.uint8Array({ maxLength: 100 }), async (at, garbage) => {
    const bytes = Buffer.from(sound);
    Buffer.from(garbage).copy(bytes, at);
    const { runs, shown } = await salvage(bytes);
    expect(shown).toBe(runs.map((run) => run.map((_, next) => `2.${run[0]!.index + next}`).join(' ')).join(' | '));
    expect(runs.flat().length).toBeGreaterThanOrEqual(16);
  });
  await fc.assert(property, { seed: 20_261_227, numRuns: 200 });
});
