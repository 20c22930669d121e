import { mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { open } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { crc32 } from 'node:zlib';
import { afterAll, expect, test } from 'vitest';
import { Random } from '../base/random.ts';
import { copyBeside, type CopyBesideOptions } from './copy-beside.ts';
import type { CopiedPiece } from './copy-job.ts';

const PIECE_BYTES = 300_000;
const directory = mkdtempSync(join(tmpdir(), 'etcd-ops-copy-beside-'));
afterAll(() => rmSync(directory, { recursive: true, force: true, maxRetries: 5 }));
const [sourcePath, targetPath] = [join(directory, 'source'), join(directory, 'target')];
const noise = new Random(7).bytes(20 * PIECE_BYTES);

async function copy(
  content: Buffer,
  { flags = 'r+', ...options }: Partial<CopyBesideOptions> & { flags?: string } = {},
): Promise<CopiedPiece[]> {
  writeFileSync(sourcePath, content);
  writeFileSync(targetPath, '');
  await using source = await open(sourcePath, 'r');
  await using target = await open(targetPath, flags);
  const pieces: CopiedPiece[] = [];
  const onPiece = (piece: CopiedPiece): void => void pieces.push(piece);
  await copyBeside(source, target, { bytes: content.length, pieceBytes: PIECE_BYTES, onPiece, ...options });
  return pieces;
}

test.each([0, 1, PIECE_BYTES, PIECE_BYTES + 1, noise.length - 12_345])(
  'copies %i bytes, and reports the CRC of each piece in order',
  async (bytes) => {
    const content = noise.subarray(0, bytes);
    const expected = Array.from({ length: Math.ceil(bytes / PIECE_BYTES) }, (_, index) => {
      const piece = content.subarray(index * PIECE_BYTES, (index + 1) * PIECE_BYTES);
      return { index, bytes: piece.length, crc32: crc32(piece) };
    });
    expect(await copy(content)).toEqual(expected);
    expect(readFileSync(targetPath).equals(content)).toBe(true);
  },
);

test('checks the bytes behind those that it is to write, and leaves their place alone', async () => {
  const writtenBytes = PIECE_BYTES + 7;
  const pieces = await copy(noise, { writtenBytes, busyUntil: new Promise(() => undefined) });
  expect(pieces.at(-1)).toEqual({ index: 19, bytes: PIECE_BYTES, crc32: crc32(noise.subarray(-PIECE_BYTES)) });
  expect(readFileSync(targetPath).equals(noise.subarray(0, writtenBytes))).toBe(true);
});

test('reports short pieces of a source that has become shorter', async () => {
  const pieces = await copy(noise.subarray(0, PIECE_BYTES + 5), { bytes: 3 * PIECE_BYTES });
  expect(pieces.map(({ bytes }) => bytes)).toEqual([PIECE_BYTES, 5, 0]);
});

test('reports a failed write', async () => {
  await expect(copy(noise, { flags: 'r' })).rejects.toMatchObject({ syscall: 'write', code: 'EBADF' });
});

test('ends at the first piece that is refused, without copying the rest', async () => {
  const failure = new Error('damaged');
  let calls = 0;
  const onPiece = (): never => {
    calls++;
    throw failure;
  };
  // So many pieces that the threads need far longer for them than the first message takes.
  await expect(copy(noise, { pieceBytes: 1, onPiece })).rejects.toBe(failure);
  expect(calls).toBe(1);
  expect(statSync(targetPath).size).toBeLessThan(noise.length);
});

test('can be cancelled', async () => {
  const stop = new AbortController();
  const copying = copy(noise, { signal: stop.signal, onPiece: () => stop.abort() });
  await expect(copying).rejects.toMatchObject({ code: 'CANCELLED' });
});
