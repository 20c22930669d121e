import { extname } from 'node:path';
import { EtcdOpsError } from '../../base/errors.ts';

/** Same extension as this module: the bundle contains JavaScript. */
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
  // Loaded only here: most commands start no thread, and it takes a millisecond.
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
