import { once } from 'node:events';
import type { FileHandle } from 'node:fs/promises';
import { availableParallelism } from 'node:os';
import { extname } from 'node:path';
import { Worker } from 'node:worker_threads';
import { cancelled } from '../clock.ts';
import type { CopiedPiece, CopyJob } from './copy-job.ts';

/** Same extension as this file: JavaScript in the bundle, TypeScript in the sources. */
const THREAD = new URL(`./copy-thread${extname(import.meta.url)}`, import.meta.url);
/** File systems let one thread write to a file at a time; meanwhile the other one reads and calculates. */
const THREADS_MAX = 2;

/** Below this size, starting threads (30 ms of CPU each) costs more than it saves. */
export const BESIDE_BYTES_MIN = 64 * 1024 * 1024;

export interface CopyBesideOptions {
  /** Size of the source. */
  bytes: number;
  pieceBytes: number;
  /** Receives the pieces in the order of the file. What it throws ends the copy. */
  onPiece: (piece: CopiedPiece) => void;
  signal?: AbortSignal | undefined;
}

/**
 * Copies a file on other threads, which calculate the CRC-32 of the very bytes that they write. Does not sync. When it has ended, in any
 * way, no thread uses the files.
 * @throws EtcdOpsError CANCELLED, and errors of the system.
 */
export async function copyBeside(source: FileHandle, target: FileHandle, options: CopyBesideOptions): Promise<void> {
  const { bytes, pieceBytes, onPiece, signal } = options;
  const next = new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT));
  const job: CopyJob = { source: source.fd, target: target.fd, bytes, pieceBytes, next };
  const failures: unknown[] = [];
  const fail = (error: unknown): void => {
    failures.push(error);
    Atomics.store(next, 0, Math.ceil(bytes / pieceBytes));
  };
  const early = new Map<number, CopiedPiece>();
  let expected = 0;
  const take = (piece: CopiedPiece): void => {
    early.set(piece.index, piece);
    try {
      for (; failures.length === 0 && early.has(expected); early.delete(expected++)) {
        if (signal?.aborted === true) throw cancelled(signal.reason);
        onPiece(early.get(expected)!);
      }
    } catch (error) {
      fail(error);
    }
  };
  const runThread = async (): Promise<void> => {
    const resourceLimits = { maxYoungGenerationSizeMb: 2, maxOldGenerationSizeMb: 32 };
    // Node.js delivers all messages of a thread before its exit.
    await once(new Worker(THREAD, { workerData: job, resourceLimits }).on('message', take), 'exit');
  };
  const threads = Math.min(THREADS_MAX, availableParallelism());
  await Promise.all(Array.from({ length: threads }, () => runThread().catch(fail)));
  if (failures.length > 0) throw failures[0];
}
