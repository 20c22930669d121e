import { once } from 'node:events';
import type { FileHandle } from 'node:fs/promises';
import { availableParallelism } from 'node:os';
import { extname } from 'node:path';
import { cancelled } from '../base/clock.ts';
import type { CopiedPiece, CopyJob } from './copy-job.ts';

/** The script of the worker threads. It has the same extension as this file: JavaScript in the bundle, and TypeScript in the sources. */
const THREAD_SCRIPT = new URL(`./copy-thread${extname(import.meta.url)}`, import.meta.url);

/** The smallest file that is copied on worker threads. For a smaller one, starting them (30 ms of CPU each) costs more than it saves. */
export const BESIDE_BYTES_MIN = 64 * 1024 * 1024;

export interface CopyBesideOptions {
  /** Size of the source. */
  bytes: number;
  /** How many bytes to write from the start of the source; default: all. The rest is still read and reported to `onPiece`. */
  writtenBytes?: number | undefined;
  pieceBytes: number;
  /** Called for each copied chunk of the file, in file order. If it throws, the copy stops. */
  onPiece: (piece: CopiedPiece) => void;
  /** Until this promise resolves, the caller is doing other work and needs one CPU core for itself. */
  busyUntil?: Promise<void> | undefined;
  signal?: AbortSignal | undefined;
}

/**
 * Copies a file on worker threads, which calculate the CRC-32 of exactly the bytes that they write. It does not sync. Once it returns or
 * throws, no thread is using the files.
 * @throws EtcdOpsError CANCELLED, and system errors.
 */
export async function copyBeside(source: FileHandle, target: FileHandle, options: CopyBesideOptions): Promise<void> {
  const { bytes, writtenBytes = bytes, pieceBytes, onPiece, busyUntil, signal } = options;
  // The index of the next piece of the file to copy. Each thread claims a piece by incrementing this counter. Setting it past the end stops
  // the threads.
  const next = new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT));
  const job: CopyJob = { source: source.fd, target: target.fd, bytes, writtenBytes, pieceBytes, next };
  const failures: unknown[] = [];
  const fail = (error: unknown): void => {
    failures.push(error);
    Atomics.store(next, 0, Math.ceil(bytes / pieceBytes));
  };
  const outOfOrder = new Map<number, CopiedPiece>();
  let nextToReport = 0;
  // The threads finish their pieces in any order, so a piece waits until all earlier ones have been reported.
  const reportInOrder = (piece: CopiedPiece): void => {
    outOfOrder.set(piece.index, piece);
    try {
      for (; failures.length === 0 && outOfOrder.has(nextToReport); outOfOrder.delete(nextToReport++)) {
        if (signal?.aborted === true) throw cancelled(signal.reason);
        onPiece(outOfOrder.get(nextToReport)!);
      }
    } catch (error) {
      fail(error);
    }
  };
  const runThread = async (): Promise<void> => {
    const resourceLimits = { maxYoungGenerationSizeMb: 2, maxOldGenerationSizeMb: 32 };
    // The module is loaded only here, because loading takes a millisecond and most commands start no thread.
    const { Worker } = process.getBuiltinModule('node:worker_threads');
    // Node.js delivers all messages of a thread before its exit event.
    await once(new Worker(THREAD_SCRIPT, { workerData: job, resourceLimits }).on('message', reportInOrder), 'exit');
  };
  const start = (): Promise<void> => runThread().catch(fail);
  const cores = availableParallelism();
  const threads = [start()];
  // With only two cores, delay the second thread until the caller is idle. Otherwise one thread could hold the file's lock while it waits
  // for a core, and the other would waste CPU spinning on that lock.
  if (cores === 2) await Promise.race([busyUntil, ...threads]);
  // After that delay, too little may be left to justify starting a second thread.
  const hasEnoughLeft = busyUntil === undefined || bytes - Atomics.load(next, 0) * pieceBytes >= BESIDE_BYTES_MIN;
  // File systems let only one thread write to a file at a time, but a second thread still helps. It reads and calculates checksums while
  // the first thread writes.
  if (cores > 1 && hasEnoughLeft) threads.push(start());
  await Promise.all(threads);
  if (failures.length > 0) throw failures[0];
}
