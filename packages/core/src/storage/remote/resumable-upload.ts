import type { FileHandle } from 'node:fs/promises';
import { crc32c } from '../../base/crc32c.ts';
import { EtcdOpsError, isEtcdOpsError } from '../../base/errors.ts';
import { isRetriable } from '../../base/retry.ts';
import { throwIfAborted } from '../common/local-errors.ts';
import type { WriteOptions } from '../common/object-store.ts';
import type { PartReader } from '../common/part-reader.ts';
import { abandonUpload } from './multipart-upload.ts';
import type { RemoteBucket, UploadPiece, UploadTotal } from './remote-bucket.ts';
import { readFully } from '../../file-io/read-fully.ts';

const FILE_READ_BYTES = 1024 * 1024;
/** The upload fails after this many consecutive requests that make no progress. */
const FRUITLESS_MAX = 5;

export interface ResumableUpload extends WriteOptions {
  bucket: RemoteBucket;
  /** Complete key in the bucket. */
  key: string;
  parts: PartReader;
  /** The part size. Google requires a multiple of 256 KiB for every request except the final one. */
  partBytes: number;
  /** The number of parts to send in one request. They are held in memory until the store has confirmed them. */
  partsPerPiece: number;
  /** The file from which `parts` reads. It is set if the whole file may be sent in one request. */
  file?: { handle: FileHandle; bytes: number } | undefined;
}

/**
 * Uploads an object to a store that accepts bytes only in order. Requests cannot run in parallel, so the function first tries to send a
 * whole file in one request. If that fails, or if the source is a stream, it sends chunks from memory, and retries each chunk if necessary.
 * The store's response to the first chunk reports how many bytes it already has, and those bytes are skipped. The object becomes visible
 * when its last byte has arrived and its checksum matches.
 */
export async function uploadResumably(upload: ResumableUpload): Promise<void> {
  const { bucket, key, signal } = upload;
  // If the response to the last request is lost, only a changed ETag distinguishes the new object from an older one.
  const before = await bucket.stat(key, { signal });
  const uploadId = await bucket.startUpload(key, { signal });
  const session = new Session(upload, uploadId);
  try {
    await session.sendFile();
    await session.sendPieces();
  } catch (error) {
    if (!isEtcdOpsError(error, 'STORE_NOT_FOUND')) {
      await abandonUpload(bucket, { key, uploadId });
      throw error;
    }
    // An earlier attempt may have completed the upload, and only its response was lost.
    const found = await bucket.stat(key, { signal });
    if (found === undefined || found.bytes !== session.total?.bytes || found.etag === before?.etag) {
      throw new EtcdOpsError('STORE_FAILED', {
        message: `Writing ${key} failed at ${bucket.description}: the store has lost the unfinished upload`,
        remedy: { en: 'Retry the upload.', zh: '请重新上传。' },
        cause: error,
      });
    }
  }
  upload.onProgress?.(session.total!.bytes);
}

class Session {
  /** The size and checksum of the whole object. For a file, they are known from the start, and for a stream only at its end. */
  total: UploadTotal | undefined;
  readonly #upload: ResumableUpload;
  readonly #uploadId: string;
  #storedBytes = 0;
  #isComplete = false;

  constructor(upload: ResumableUpload, uploadId: string) {
    this.#upload = upload;
    this.#uploadId = uploadId;
  }

  /** Tries to send a whole file in one request. It reads the file once beforehand, because the request carries the checksum. */
  async sendFile(): Promise<void> {
    const { file, signal, onProgress } = this.#upload;
    if (file === undefined) return;
    let [bytes, checksum] = [0, 0];
    for await (const chunk of chunksOf(file.handle, Infinity, { signal })) {
      bytes += chunk.length;
      checksum = crc32c(chunk, checksum);
    }
    // If the file's size has changed, do not send it in a single request. The fallback reads it with `PartReader`, which reports the change
    // as an error.
    if (bytes !== file.bytes) return;
    this.total = { bytes, crc32c: checksum };
    try {
      await this.#append({ offset: 0, bytes, body: chunksOf(file.handle, bytes, { signal, onProgress }) });
    } catch (error) {
      // After a retriable failure, `sendPieces` continues the upload.
      if (!isRetriable(error)) throw error;
    }
  }

  /** Sends the content in pieces of `partsPerPiece` parts, unless the upload is complete. A short or empty piece is the last. */
  async sendPieces(): Promise<void> {
    if (this.#isComplete) return;
    const { parts, partBytes, partsPerPiece, signal, onProgress } = this.#upload;
    const buffer = Buffer.allocUnsafeSlow(partBytes * partsPerPiece);
    for (let offset = 0, checksum = 0; !this.#isComplete; offset += buffer.length) {
      let filled = 0;
      do {
        const part = await parts.next(buffer.subarray(filled, filled + partBytes), signal);
        filled += part?.body.length ?? 0;
        if (part === undefined) break;
      } while (filled < buffer.length);
      const piece = buffer.subarray(0, filled);
      checksum = crc32c(piece, checksum);
      const isLast = filled < buffer.length;
      if (isLast) this.total = { bytes: offset + filled, crc32c: checksum };
      await this.#deliver(piece, offset, isLast);
      onProgress?.(offset + filled);
    }
  }

  /** Sends one chunk repeatedly until the store has all of it. The store may accept only the beginning of a request's data. */
  async #deliver(piece: Buffer, offset: number, isLast: boolean): Promise<void> {
    const { bucket, key } = this.#upload;
    const isDelivered = (): boolean => this.#isComplete || (!isLast && this.#storedBytes >= offset + piece.length);
    for (let fruitless = 0; !isDelivered();) {
      const from = this.#storedBytes;
      // Fail if the store is missing earlier bytes, which are no longer in memory, claims more than this piece, or makes no progress.
      if (from < offset || from > offset + piece.length || fruitless >= FRUITLESS_MAX) {
        throw new EtcdOpsError('STORE_FAILED', {
          message: `Writing ${key} failed at ${bucket.description}: the store has kept only ${from} of the ${offset + piece.length} bytes that were sent`,
        });
      }
      const body = piece.subarray(from - offset);
      await this.#append({ offset: from, bytes: body.length, body });
      fruitless = this.#storedBytes > from ? 0 : fruitless + 1;
    }
  }

  async #append(piece: Pick<UploadPiece, 'offset' | 'bytes' | 'body'>): Promise<void> {
    const { bucket, key, signal } = this.#upload;
    throwIfAborted(signal, 'Writing', key);
    const stored = await bucket.appendUpload!(
      { ...piece, key, uploadId: this.#uploadId, total: this.total },
      { signal },
    );
    if (stored === 'complete') this.#isComplete = true;
    else this.#storedBytes = stored;
  }
}

/** Reads at most `bytesMax` bytes of a file through one buffer. */
async function* chunksOf(
  file: FileHandle,
  bytesMax: number,
  { signal, onProgress }: { signal: AbortSignal | undefined; onProgress?: WriteOptions['onProgress'] },
): AsyncGenerator<Buffer> {
  const buffer = Buffer.allocUnsafeSlow(FILE_READ_BYTES);
  for (let position = 0; position < bytesMax;) {
    throwIfAborted(signal, 'Reading', 'the file');
    const bytesRead = await readFully(file, buffer.subarray(0, bytesMax - position), position);
    if (bytesRead === 0) return;
    yield buffer.subarray(0, bytesRead);
    position += bytesRead;
    if (position < bytesMax) onProgress?.(position);
  }
}
