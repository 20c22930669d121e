import {
  constants,
  deflateSync,
  gunzipSync,
  gzipSync,
  inflateSync,
  zstdCompressSync,
  zstdDecompressSync,
} from 'node:zlib';
import { EtcdOpsError } from '../../base/errors.ts';
import type { Codec } from './codec.ts';
import { deflateOptions, zstdOptions } from './compression-level.ts';

/** The most memory that a forged length can cause to be allocated. */
const CHUNK_BYTES_MAX = 1024 * 1024;

/** Compresses a block held in memory, by default at level 1. `none` returns the given bytes themselves. */
export function compressBlock(codec: Codec, bytes: Buffer, level?: number): Buffer {
  switch (codec) {
    case 'none':
      return bytes;
    case 'gzip':
      return gzipSync(bytes, deflateOptions(level));
    case 'zlib':
      return deflateSync(bytes, deflateOptions(level));
    case 'zstd':
      return zstdCompressSync(bytes, zstdOptions(level));
  }
}

/**
 * Decompresses a block that must have exactly `plainBytes` bytes. Memory grows only with the actual data and never beyond `plainBytes`, so
 * a forged length or a compression bomb costs nothing: the caller limits `plainBytes`. `none` returns the given bytes themselves.
 * @throws EtcdOpsError OBJECT_DAMAGED when the bytes do not decompress to that length.
 */
export function decompressBlock(codec: Codec, bytes: Buffer, plainBytes: number): Buffer {
  const plain = codec === 'none' ? bytes : inflate(codec, bytes, plainBytes);
  if (plain.length !== plainBytes) {
    throw new EtcdOpsError('OBJECT_DAMAGED', {
      message: `A ${codec} block of ${bytes.length} bytes decompresses to ${plain.length} bytes instead of the declared ${plainBytes}`,
    });
  }
  return plain;
}

function inflate(codec: Exclude<Codec, 'none'>, bytes: Buffer, plainBytes: number): Buffer {
  // zlib refuses a limit of 0, but an empty block has an encoding, too.
  const maxOutputLength = Math.max(plainBytes, 1);
  // With one spare byte, the whole block fits into one chunk, and need not be copied again.
  const options = {
    maxOutputLength,
    chunkSize: Math.min(Math.max(plainBytes + 1, constants.Z_MIN_CHUNK), CHUNK_BYTES_MAX),
  };
  try {
    if (codec === 'gzip') return gunzipSync(bytes, options);
    if (codec === 'zlib') return inflateSync(bytes, options);
    return zstdDecompressSync(bytes, options);
  } catch (error) {
    throw new EtcdOpsError('OBJECT_DAMAGED', {
      message: `A ${codec} block of ${bytes.length} bytes does not decompress to the declared ${plainBytes} bytes`,
      cause: error,
    });
  }
}
