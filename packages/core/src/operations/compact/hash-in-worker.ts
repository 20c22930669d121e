import { extname } from 'node:path';
import { EtcdOpsError } from '../../base/errors.ts';

/** The worker's file. It has the same extension as this module: `.ts` in the sources, and `.js` in the bundle. */
const THREAD = new URL(`./sha256-worker${extname(import.meta.url)}`, import.meta.url);

export interface HashJob {
  path: string;
  /** Number of bytes to hash, from the start of the file. */
  bytes: number;
}

/**
 * Computes the SHA-256 of a file on a separate thread, in parallel with other work.
 * @throws EtcdOpsError DISK_FAILED, CANCELLED
 */
export async function hashInWorker(job: HashJob, signal?: AbortSignal): Promise<Buffer> {
  // The module is loaded on demand, because loading takes a millisecond and most commands start no thread.
  const { Worker } = process.getBuiltinModule('node:worker_threads');
  const worker = new Worker(THREAD, {
    workerData: job,
    resourceLimits: { maxYoungGenerationSizeMb: 2, maxOldGenerationSizeMb: 32 },
  });
  const stop = (): void => void worker.terminate();
  signal?.addEventListener('abort', stop, { once: true });
  try {
    return await new Promise<Buffer>((resolve, reject) => {
      worker.once('message', (digest: Uint8Array) => resolve(Buffer.from(digest)));
      worker.once('error', (cause) =>
        reject(new EtcdOpsError('DISK_FAILED', { message: `Cannot read ${job.path}`, cause })),
      );
      worker.once('exit', () =>
        reject(new EtcdOpsError('CANCELLED', { message: 'The operation was cancelled', cause: signal?.reason })),
      );
      if (signal?.aborted === true) stop();
    });
  } finally {
    signal?.removeEventListener('abort', stop);
    await worker.terminate();
  }
}
