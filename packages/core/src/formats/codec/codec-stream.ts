import { PassThrough, type Transform } from 'node:stream';
import {
  createDeflate,
  createGunzip,
  createGzip,
  createInflate,
  createZstdCompress,
  createZstdDecompress,
} from 'node:zlib';
import { EtcdOpsError, isEtcdOpsError } from '../../base/errors.ts';
import type { Codec } from './codec.ts';
import { deflateOptions, zstdOptions } from './compression-level.ts';

/**
 * The size of output chunks. It is kept below 128 KiB, because with the services' malloc settings each larger buffer would need its own
 * mmap call (docs/operations/monitoring.md, Memory).
 */
const COMPRESSED_CHUNK_BYTES = 64 * 1024;
const PLAIN_CHUNK_BYTES = 256 * 1024;

/** Returns a stream that compresses its input, by default at level 1. `none` passes the bytes through. */
export function compressStream(codec: Codec, level?: number, chunkSize = COMPRESSED_CHUNK_BYTES): Transform {
  switch (codec) {
    case 'none':
      return new PassThrough();
    case 'gzip':
      return createGzip({ ...deflateOptions(level), chunkSize });
    case 'zlib':
      return createDeflate({ ...deflateOptions(level), chunkSize });
    case 'zstd':
      return createZstdCompress({ ...zstdOptions(level), chunkSize });
  }
}

export interface DecompressOptions {
  /** The limit for the decompressed size, which protects against compression bombs. Above it, the stream fails with OBJECT_DAMAGED. */
  plainBytesMax: number;
}

/**
 * Returns a stream that decompresses its input, one chunk at a time. The stream fails with OBJECT_DAMAGED if the input is corrupt or
 * truncated, or if the output exceeds `plainBytesMax`.
 */
export function decompressStream(codec: Codec, options: DecompressOptions): Transform {
  const stream = createDecompressor(codec);
  let plainBytes = 0;
  const push = stream.push.bind(stream);
  // Enforce the output limit here, because zlib streams have none. `maxOutputLength` applies only to the one-shot functions.
  stream.push = (chunk: Buffer | null): boolean => {
    plainBytes += chunk?.length ?? 0;
    if (plainBytes <= options.plainBytesMax) return push(chunk);
    stream.destroy(
      new EtcdOpsError('OBJECT_DAMAGED', {
        message: `A ${codec} stream decompresses to more than the limit of ${options.plainBytesMax} bytes`,
      }),
    );
    return false;
  };
  // Errors of zlib pass through `_destroy`, where they are converted.
  const destroy = stream._destroy.bind(stream);
  stream._destroy = (error, callback) => destroy(error === null ? null : asDamage(codec, error), callback);
  return stream;
}

function createDecompressor(codec: Codec): Transform {
  switch (codec) {
    case 'none':
      return new PassThrough();
    case 'gzip':
      return createGunzip({ chunkSize: PLAIN_CHUNK_BYTES });
    case 'zlib':
      return createInflate({ chunkSize: PLAIN_CHUNK_BYTES });
    case 'zstd':
      return createZstdDecompress({ chunkSize: PLAIN_CHUNK_BYTES });
  }
}

/** Converts an error of the compression library, such as `incorrect header check`, to OBJECT_DAMAGED. Other errors stay unchanged. */
function asDamage(codec: Codec, error: Error): Error {
  const code = 'code' in error && typeof error.code === 'string' ? error.code : '';
  if (isEtcdOpsError(error) || !/^(Z_|ZSTD_)/.test(code)) return error;
  return new EtcdOpsError('OBJECT_DAMAGED', { message: `A ${codec} stream does not decompress`, cause: error });
}
