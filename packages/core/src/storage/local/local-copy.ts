import { lstat, open, type FileHandle } from 'node:fs/promises';
import { paceFor, TRANSFER_BYTES_MIN } from '../../disk/disk-pace.ts';
import { EtcdOpsError } from '../../base/errors.ts';
import { tryClone } from '../../file-io/clone-file.ts';
import { readFully } from '../../file-io/read-fully.ts';
import { systemErrorCode, throwIfAborted } from '../common/local-errors.ts';
import { withStreamParts } from '../common/part-reader.ts';
import type { StreamWriteOptions, WriteOptions } from '../common/object-store.ts';

const COPY_CHUNK_BYTES = 4 * 1024 * 1024;

/**
 * Syncs a regular file before it is renamed into place. Without the sync, a power failure could keep the rename but lose the content,
 * leaving an empty file. With `mode`, it also sets the permissions.
 * @returns the file's size.
 */
export async function syncFile(path: string, mode: number | undefined): Promise<number> {
  const found = await lstat(path).catch((error: unknown) => {
    throw new EtcdOpsError('STORE_FAILED', {
      message: `The file ${path} cannot be read (${systemErrorCode(error)})`,
      cause: error,
    });
  });
  if (!found.isFile()) throw new EtcdOpsError('STORE_FAILED', { message: `${path} is not a regular file` });
  await using file = await open(path, 'r');
  if (mode !== undefined) await file.chmod(mode);
  await file.sync();
  return found.size;
}

/** Copies a file and syncs the copy. File systems with shared blocks (btrfs, xfs) clone it almost instantly. */
export async function copyIntoFile(from: string, to: string, mode: number, options: WriteOptions): Promise<void> {
  const cloned = await tryClone(from, to);
  const target = await open(to, cloned ? 'r+' : 'wx', mode);
  try {
    if (cloned) await target.chmod(mode);
    else await copyBytes(from, target, options);
    await target.sync();
    // A copy has reported its progress as it went.
    if (cloned) options.onProgress?.((await target.stat()).size);
  } finally {
    await target.close();
  }
}

/** Writes a stream to a new file and syncs it. Returns the number of bytes written. */
export async function writeStream(
  source: AsyncIterable<Uint8Array>,
  to: string,
  mode: number,
  options: StreamWriteOptions,
): Promise<number> {
  const target = await open(to, 'wx', mode);
  try {
    const bytes = await withStreamParts(source, options, async (parts) => {
      const buffer = Buffer.allocUnsafe(COPY_CHUNK_BYTES);
      for (let part = await parts.next(buffer, options.signal); part !== undefined;) {
        await append(target, part.body);
        options.onProgress?.(parts.bytes);
        part = await parts.next(buffer, options.signal);
      }
      return parts.bytes;
    });
    await target.sync();
    return bytes;
  } finally {
    await target.close();
  }
}

/** Appends to a file, which is normally synced only when complete. With I/O throttling, all but small writes are synced at once. */
export async function append(file: FileHandle, bytes: Uint8Array): Promise<void> {
  const pace = paceFor(file);
  if (pace === undefined || bytes.length < TRANSFER_BYTES_MIN) return await file.appendFile(bytes);
  for (let done = 0; done < bytes.length;) {
    const piece = bytes.subarray(done, done + pace.pieceBytes);
    await file.appendFile(piece);
    await pace.rest();
    await pace.sync(file, piece.length);
    done += piece.length;
  }
}

async function copyBytes(from: string, target: FileHandle, options: WriteOptions): Promise<void> {
  await using source = await open(from, 'r');
  const chunk = Buffer.allocUnsafe(COPY_CHUNK_BYTES);
  for (let copied = 0; ;) {
    throwIfAborted(options.signal, 'Copying', from);
    const bytesRead = await readFully(source, chunk, copied);
    if (bytesRead === 0) return;
    await append(target, chunk.subarray(0, bytesRead));
    copied += bytesRead;
    options.onProgress?.(copied);
  }
}
