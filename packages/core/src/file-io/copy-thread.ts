import { readSync, writeSync } from 'node:fs';
import { parentPort, workerData } from 'node:worker_threads';
import { crc32 } from '../base/crc32.ts';
import type { CopiedPiece, CopyJob } from './copy-job.ts';

/** The size of one read. It is small enough for the data to stay in the CPU cache until it is written. */
const CHUNK_BYTES = 256 * 1024;
/**
 * The size of one write. The kernel's own file copy uses the same size. In a virtual machine, larger writes take twice as long. Linux
 * allocates larger blocks of memory for such writes, and often has to get that memory back from the hypervisor first.
 */
const WRITE_BYTES = 64 * 1024;

/**
 * The job of this worker thread, which `copyBeside` starts. The thread copies chunks of a file until none is left. Nothing else runs on
 * this thread, so it may block.
 */
const { source, target, bytes, writtenBytes, pieceBytes, next } = workerData as CopyJob;
const buffer = Buffer.allocUnsafeSlow(CHUNK_BYTES);

for (let index = Atomics.add(next, 0, 1); index * pieceBytes < bytes; index = Atomics.add(next, 0, 1)) {
  // oxlint-disable-next-line unicorn/require-post-message-target-origin -- a thread has no origin
  parentPort!.postMessage(copyPiece(index));
}

/** Copies the chunk of the file that has this index. The chunk is shorter than `pieceBytes` if the file ends within it. */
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
