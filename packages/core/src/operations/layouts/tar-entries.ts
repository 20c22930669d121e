import { Readable } from 'node:stream';
import { EtcdOpsError, isEtcdOpsError } from '../../base/errors.ts';
import { OTHER_FILE } from './foreign-bytes.ts';

type Bytes = AsyncIterable<Buffer>;

/** Limit on all headers and padding of an archive. tar-stream limits each header to 4 MiB, but would read zero padding forever. */
const OVERHEAD_BYTES_MAX = 128 * 1024 * 1024;

/**
 * Yields the non-empty files of a tar archive. Any part of a file that the caller does not read is skipped.
 * @throws EtcdOpsError OBJECT_DAMAGED
 */
export async function* tarEntries(path: string, bytes: Bytes): AsyncGenerator<{ name: string; content: Bytes }> {
  const { extract } = await import('tar-stream');
  // This option enables the v7 tar format. It is missing from the library's types.
  const options: object = { allowUnknownFormat: true };
  const archive = extract(options);
  const source = Readable.from(bytes, { highWaterMark: 1 });
  let overhead = 0;
  source.on('error', (error) => archive.destroy(error)).pipe(archive);
  source.on('data', ({ length }: Buffer) => {
    overhead += length;
    if (overhead > OVERHEAD_BYTES_MAX) {
      source.destroy(new Error('The headers and padding of the archive take more than 128 MiB'));
    }
  });
  const rethrowAsDamage = (cause: unknown): never => {
    if (isEtcdOpsError(cause) || (cause instanceof Error && 'syscall' in cause)) throw cause;
    const message = { en: `${path} is not a usable tar archive`, zh: `${path} 不是可用的 tar 归档` };
    throw new EtcdOpsError('OBJECT_DAMAGED', { message, facts: { path }, remedy: OTHER_FILE, cause });
  };
  try {
    for await (const entry of archive) {
      const { type, name, size } = entry.header;
      if (type !== 'file' || size === 0) {
        entry.resume();
        continue;
      }
      overhead -= size;
      // Wrap the tar entry in a generator, because a generator serialises concurrent reads. The caller gets only the generator's `next`
      // method, because closing the generator would close the whole archive.
      const chunks = (async function* () {
        yield* entry as Bytes;
      })();
      yield { name, content: { [Symbol.asyncIterator]: () => ({ next: () => chunks.next().catch(rethrowAsDamage) }) } };
      for await (const _ of chunks);
    }
  } catch (error) {
    rethrowAsDamage(error);
  } finally {
    source.destroy();
  }
}
