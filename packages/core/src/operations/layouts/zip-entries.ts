import { createReadStream, read, type ReadStream } from 'node:fs';
import { open } from 'node:fs/promises';
import type { Entry, ZipFile } from 'yauzl';
import { EtcdOpsError, isEtcdOpsError } from '../../base/errors.ts';
import { OTHER_FILE } from './foreign-bytes.ts';

const FILES_MAX = 25_000;

/** Yields the files of a zip archive that are not empty. The CRC is not checked, because a snapshot ends with etcd's own SHA-256. */
export async function* zipEntries(path: string): AsyncGenerator<{ name: string; content: AsyncIterable<Buffer> }> {
  const { default: yauzl } = await import('yauzl');
  await using file = await open(path);
  const { size } = await file.stat();
  class Reader extends yauzl.RandomAccessReader {
    /** Opens the file again for each stream. Streams cannot share a descriptor, because destroying one would close it for all. */
    override _readStreamForRange(start: number, end: number): ReadStream {
      return createReadStream(path, { start, end: end - 1 });
    }

    /** Replaces yauzl's own reader, in which a damaged offset above 2^53 crashes the process with an uncaught RangeError. */
    override read(
      buffer: Buffer,
      offset: number,
      length: number,
      at: number,
      done: (error: Error | null) => void,
    ): void {
      read(file.fd, buffer, offset, length, Math.min(at, size), done);
    }
  }
  let archive: ZipFile | undefined;
  try {
    // Names are not decoded, because yauzl would reject the absolute names that RKE1 writes. No name is used as a path here.
    archive = await yauzl.fromRandomAccessReaderPromise(new Reader(), size, { autoClose: false, decodeStrings: false });
    if (archive.entryCount > FILES_MAX) throw new Error(`it has more than ${FILES_MAX} files, so unpack it with unzip`);
    for await (const entry of archive.eachEntry()) {
      if (entry.compressedSize > 0) {
        yield { name: entry.fileNameRaw.toString(), content: readEntry(path, archive, entry) };
      }
    }
  } catch (error) {
    throw asArchiveDamage(path, error);
  } finally {
    archive?.close();
  }
}

async function* readEntry(path: string, archive: ZipFile, entry: Entry): AsyncGenerator<Buffer> {
  try {
    if (!entry.canDecodeFileData()) {
      const how = entry.isEncrypted() ? 'encrypted' : `compressed by method ${entry.compressionMethod}`;
      throw new Error(`${entry.fileNameRaw.toString()} is ${how}, so unpack it with unzip`);
    }
    yield* await archive.openReadStreamPromise(entry);
  } catch (error) {
    throw asArchiveDamage(path, error);
  }
}

/** Reports an error as damage to the archive, unless it is a file system error. */
function asArchiveDamage(path: string, error: unknown): unknown {
  if (!(error instanceof Error) || isEtcdOpsError(error) || 'syscall' in error) return error;
  return new EtcdOpsError('OBJECT_DAMAGED', {
    message: { en: `${path} is not a usable zip archive: ${error.message}`, zh: `${path} 不是可用的 zip 归档` },
    facts: { path },
    remedy: OTHER_FILE,
  });
}
