import { Writable } from 'node:stream';
import { callbackify } from 'node:util';
import { WriteBehind } from './copy-with-hash.ts';
import { isSyncedBehind } from './sync-behind.ts';

/**
 * Creates a private temporary file, and returns a stream that writes it within its disk space limit and its job's I/O throttle. The file is
 * created before the stream, so it cannot appear after the caller of a failed `pipeline` has cleaned up.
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
