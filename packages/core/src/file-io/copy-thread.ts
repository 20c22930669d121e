import { readSync, writeSync } from 'node:fs';
import { parentPort, workerData } from 'node:worker_threads';
import { crc32 } from '../base/crc32.ts';
import type { CopiedPiece, CopyJob } from './copy-job.ts';

/** The size of one read. It is small enough for the data to stay in the CPU cache until it is written. */
const CHUNK_BYTES = 256 * 1024;
/**
 * The size of one write. The kernel's own file copy uses the same size. Larger writes take twice as long in a virtual machine, because
 * Linux allocates larger blocks of memory for them. It must often reclaim those blocks from the host first.
 */
const WRITE_BYTES = 64 * 1024;

/** A worker thread of `copyBeside`, which copies pieces until none is left. Nothing else runs on this thread, so it may block. */
const { source, target, bytes, writtenBytes, pieceBytes, next } = workerData as CopyJob;
const buffer = Buffer.allocUnsafeSlow(CHUNK_BYTES);

for (let index = Atomics.add(next, 0, 1); index * pieceBytes < bytes; index = Atomics.add(next, 0, 1)) {
  // oxlint-disable-next-line unicorn/require-post-message-target-origin -- a thread has no origin
  parentPort!.postMessage(copyPiece(index));
}

/** Copies one piece. The piece is shorter than usual if the file ends early. */
function copyPiece(index: number): CopiedPiece {
  const start = index * pieceBytes;
  const end = Math.min(bytes, start + pieceBytes);
  let sum = 0;
  let position = start;
  while (position < end) {
    const got = readSync(source, buffer, 0, Math.min(CHUNK_BYTES, end - position), position);
    if (got === 0) break;
    sum = crc32(buffer.subarray(0, got), sum);
    writeChunk(Math.min(got, writtenBytes - position), position);
    position += got;
  }
  return { index, bytes: position - start, crc32: sum };
}

function writeChunk(length: number, position: number): void {
  for (let done = 0; done < length;) {
    done += writeSync(target, buffer, done, Math.min(WRITE_BYTES, length - done), position + done);
  }
}
