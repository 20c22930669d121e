import { readSync, writeSync } from 'node:fs';
import { parentPort, workerData } from 'node:worker_threads';
import { crc32 } from '../base/crc32.ts';
import type { CopiedPiece, CopyJob } from './copy-job.ts';

/** The bytes stay in the processor's cache from the read to the write. */
const CHUNK_BYTES = 256 * 1024;
/**
 * Size of one write, as in the kernel's own copy. For larger writes Linux takes larger pieces of memory, which a virtual machine must often
 * first get back from its host: that doubles the time.
 */
const WRITE_BYTES = 64 * 1024;

/** A thread of `copyBeside`: takes the next piece until none is left. Nothing else runs here, so it may block. */
const { source, target, bytes, writtenBytes, pieceBytes, next } = workerData as CopyJob;
const buffer = Buffer.allocUnsafeSlow(CHUNK_BYTES);

for (let index = Atomics.add(next, 0, 1); index * pieceBytes < bytes; index = Atomics.add(next, 0, 1)) {
  // oxlint-disable-next-line unicorn/require-post-message-target-origin -- a thread has no origin
  parentPort!.postMessage(copyPiece(index));
}

/** The piece is short if the file ends early. */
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
