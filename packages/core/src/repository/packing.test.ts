import { createHash, randomFillSync } from 'node:crypto';
import fs, { createReadStream, existsSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { crc32 } from 'node:zlib';
import { afterAll, expect, test, vi } from 'vitest';
import { RunSummer } from '../base/run-checksums.ts';
import { decompressStream } from '../formats/codec/codec-stream.ts';
import type { Codec } from '../formats/codec/codec.ts';
import { decryptStage } from '../formats/encryption/age-stream.ts';
import { sampleIdentities, sampleRecipients } from '../formats/encryption/testing/encryption-samples.ts';
import { checksumFields, packFile, type Packing } from './packing.ts';

const directory = mkdtempSync(join(tmpdir(), 'etcd-ops-packing-'));
afterAll(() => rmSync(directory, { recursive: true, force: true, maxRetries: 5 }));

const sha256 = (bytes: Uint8Array): string => createHash('sha256').update(bytes).digest('hex');
/** Half of it is compressible; it ends within a chunk. */
const plain = Buffer.alloc(5 * 1024 * 1024 + 77, 'compress me ');
for (let at = 0; at < plain.length; at += 8_192) randomFillSync(plain, at, Math.min(4_096, plain.length - at));
const path = join(directory, 'plain');
writeFileSync(path, plain);
const file = { path, bytes: plain.length, sha256: sha256(plain) };
const never = new AbortController().signal;

test.each<[Codec, boolean]>([
  ['gzip', false],
  ['zlib', false],
  ['zstd', false],
  ['none', true],
  ['zstd', true],
])('a file packed with %s (encrypted: %s) is the file again', async (codec, isEncrypted) => {
  const target = join(directory, `${codec}-${isEncrypted}`);
  const recipients = isEncrypted ? await sampleRecipients(0) : undefined;
  const packed = await packFile(file, { target, packing: { codec, recipients }, signal: never });
  const stored = readFileSync(target);
  expect(packed).toEqual({ path: target, bytes: stored.length, sha256: sha256(stored) });
  const hash = createHash('sha256');
  const decompress = decompressStream(codec, { plainBytesMax: plain.length });
  const sink = async (source: AsyncIterable<Buffer>): Promise<void> => {
    for await (const chunk of source) hash.update(chunk);
  };
  if (isEncrypted) {
    await pipeline(createReadStream(target), decryptStage('x', await sampleIdentities(0)), decompress, sink);
  } else {
    await pipeline(createReadStream(target), decompress, sink);
  }
  expect(hash.digest('hex')).toBe(file.sha256);
});

test('checksums of the file become fields of the manifest, unless it is encrypted', async () => {
  const runs = new RunSummer();
  runs.update(plain);
  const summed = { ...file, runs: runs.finish() };
  const fieldsOf = async (name: string, packing: Packing): Promise<object> => {
    const stored = await packFile(summed, { target: join(directory, name), packing, signal: never });
    return checksumFields(summed, stored, packing);
  };
  const sizes = { plainBytes: plain.length, plainSha256: file.sha256 };
  const asItIs = { ...sizes, storedBytes: plain.length, storedSha256: file.sha256 };
  expect(await fieldsOf('as-it-is', { codec: 'none' })).toEqual({ ...asItIs, plainCrc32: summed.runs });
  const compressed = await fieldsOf('compressed', { codec: 'zstd' });
  const storedCrc32 = crc32(readFileSync(join(directory, 'compressed')))
    .toString(16)
    .padStart(8, '0');
  expect(compressed).toMatchObject({ ...sizes, plainCrc32: summed.runs, storedCrc32 });
  const encrypted = await fieldsOf('encrypted', { codec: 'zstd', recipients: await sampleRecipients(0) });
  expect(encrypted).toMatchObject({ ...sizes, readBack: true });
  expect(Object.keys(encrypted).filter((name) => name.includes('Crc32'))).toEqual([]);
});

test('returns the file itself when there is nothing to do', async () => {
  const target = join(directory, 'unused');
  expect(await packFile(file, { target, packing: { codec: 'none' }, signal: never })).toEqual(file);
  expect(statSync(target, { throwIfNoEntry: false })).toBeUndefined();
});

test('stops when cancelled, and names a missing file', async () => {
  const packing = { codec: 'gzip' } as const;
  const controller = new AbortController();
  const ended = packFile(file, { target: join(directory, 'cut'), packing, signal: controller.signal });
  setImmediate(() => controller.abort(new Error('enough')));
  await expect(ended).rejects.toThrow('aborted');
  const missing = { ...file, path: join(directory, 'missing') };
  const target = join(directory, 'of-nothing');
  await expect(packFile(missing, { target, packing, signal: never })).rejects.toThrow(missing.path);
});

test('the target is not created after a failure has been reported, however slow the disk is', async () => {
  const target = join(directory, 'late');
  using open = vi.spyOn(fs, 'open').mockImplementation(() => undefined);
  const missing = { ...file, path: join(directory, 'missing') };
  await expect(packFile(missing, { target, packing: { codec: 'zstd' }, signal: never })).rejects.toThrow('ENOENT');
  expect({ exists: existsSync(target), pendingOpens: open.mock.calls }).toEqual({ exists: true, pendingOpens: [] });
});
