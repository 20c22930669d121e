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

/** The maximum size of an output chunk. The limit prevents a forged length field from causing a large allocation in advance. */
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
 * Decompresses a block that must have exactly `plainBytes` bytes. The caller must limit `plainBytes`. Memory grows only with the actual
 * data and never beyond `plainBytes`, so a forged length or a compression bomb does no harm. The codec `none` returns the given buffer
 * itself.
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
  // Use a limit of at least 1. A compressed block may be empty, but zlib rejects a limit of 0.
  const maxOutputLength = Math.max(plainBytes, 1);
  // Make zlib's output buffer one byte larger than the decompressed block. The whole output then fits into one buffer, and need not be
  // copied again.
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
