import { constants, type ZlibOptions, type ZstdOptions } from 'node:zlib';
import type { Codec } from './codec.ts';

/**
 * The default compression level is the fastest one. Snapshots are written far more often than they are read, and the disk or the network is
 * the bottleneck.
 */
export const LEVEL_DEFAULT = 1;

/**
 * The highest compression level of each codec. The lowest is always 1. zstd's levels above 19 are excluded, because they may need more
 * memory than is available on the host that runs a restore.
 */
export const LEVEL_MAX: Readonly<Record<Codec, number>> = { none: 1, gzip: 9, zlib: 9, zstd: 19 };

export function deflateOptions(level: number = LEVEL_DEFAULT): ZlibOptions {
  return { level };
}

/**
 * Returns the zstd options for a level. Never add `nbWorkers`: in Node 24, a zstd stream with workers writes truncated data and reports no
 * error.
 */
export function zstdOptions(level: number = LEVEL_DEFAULT): ZstdOptions {
  return { params: { [constants.ZSTD_c_compressionLevel]: level } };
}
