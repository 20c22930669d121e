import type { WriteStream } from 'node:fs';
import { open } from 'node:fs/promises';

/**
 * Creates a private file, and returns a stream that writes and closes it. `createWriteStream` opens its file later, and a failed `pipeline`
 * does not wait for that: the file could appear after the caller had cleaned up.
 */
export async function newFileSink(path: string, options: { highWaterMark?: number } = {}): Promise<WriteStream> {
  return (await open(path, 'wx', 0o600)).createWriteStream(options);
}
