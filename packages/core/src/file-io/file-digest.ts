import { createHash } from 'node:crypto';
import { readFileAhead } from './copy-with-hash.ts';

/** Returns the SHA-256 of a whole file in hex, as `sha256sum` prints it. */
export async function fileDigest(path: string, onBytes?: (read: number) => void): Promise<string> {
  const hash = createHash('sha256');
  for await (const part of readFileAhead(path)) {
    hash.update(part);
    onBytes?.(part.length);
  }
  return hash.digest('hex');
}
