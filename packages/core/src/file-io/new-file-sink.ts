import { Writable } from 'node:stream';
import { callbackify } from 'node:util';
import { WriteBehind } from './copy-with-hash.ts';
import { isSyncedBehind } from './sync-behind.ts';

/**
 * Creates a temporary file that only its owner can read, and returns a stream that writes to the file. The stream respects the disk space
 * limit and the job's I/O throttle.
 *
 * The file is created first, before the stream is returned. Otherwise the stream could create the file late, after `pipeline` has failed
 * and the caller has cleaned up, and the file would be left behind.
 */
export async function newFileSink(path: string, options: { highWaterMark?: number } = {}): Promise<Writable> {
  const file = await WriteBehind.create(path, { syncBehind: isSyncedBehind(path, { isDurable: false }) });
  return new Writable({
    ...options,
    writev: callbackify(async (parts: { chunk: Buffer }[]) => {
      await file.write(...parts.map(({ chunk }) => chunk));
      await file.finish(file.bytes);
    }),
    destroy: callbackify(async (error: Error | null) => {
      await file[Symbol.asyncDispose]();
      if (error !== null) throw error;
    }),
  });
}
