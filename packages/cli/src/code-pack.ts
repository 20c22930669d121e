import { closeSync, fstatSync, openSync, readSync } from 'node:fs';

/**
 * The index of a code pack, which is the V8 code cache of one command. A pack holds the length of its index (4 bytes, little-endian), the
 * index as JSON, and then the code and the source of each chunk. A pack is a single file for speed. The bundle has about a hundred chunks,
 * and opening two files per chunk would take a tenth of a short command's run time.
 */
export interface PackIndex {
  /** Whether a failed run wrote the pack. */
  isPartial: boolean;
  /** The length of the data that follows the index. */
  bytes: number;
  chunks: Record<string, [offset: number, codeBytes: number, sourceBytes: number]>;
}

export interface PackedChunk {
  /** Valid until the next chunk is read. */
  code: Buffer;
  source: string;
}

export interface CodePack {
  isPartial: boolean;
  names: readonly string[];
  read: (name: string) => PackedChunk | undefined;
}

const INDEX_BYTES_MAX = 1024 * 1024;

/** Opens a code pack, or returns undefined if it is missing or truncated. The file stays open, so another process can safely replace it. */
export function openCodePack(path: string): CodePack | undefined {
  let file: number | undefined;
  try {
    file = openSync(path, 'r');
    const read = readerOf(file);
    const indexBytes = Math.min(read(0, 4).readUInt32LE(), INDEX_BYTES_MAX);
    const { isPartial, bytes, chunks } = JSON.parse(read(4, indexBytes).toString('latin1')) as PackIndex;
    const start = 4 + indexBytes;
    if (fstatSync(file).size !== start + bytes) throw new Error(`${path} is incomplete`);
    const readChunk = (name: string): PackedChunk | undefined => {
      const entry = chunks[name];
      if (entry === undefined) return undefined;
      const [offset, codeBytes, sourceBytes] = entry;
      try {
        const both = read(start + offset, codeBytes + sourceBytes);
        return { code: both.subarray(0, codeBytes), source: both.toString('latin1', codeBytes) };
      } catch {
        return undefined;
      }
    };
    return { isPartial, names: Object.keys(chunks), read: readChunk };
  } catch {
    if (file !== undefined) closeSync(file);
    return undefined;
  }
}

/**
 * Returns a function that reads parts of the file into a buffer. The buffer is reused, because allocating new memory takes longer than the
 * read itself. The buffer is eventually released, so that it does not stay in the memory of a long-running service.
 */
function readerOf(file: number): (position: number, length: number) => Buffer {
  let shared: WeakRef<Buffer> | undefined;
  return (position, length) => {
    let buffer = shared?.deref();
    if (buffer === undefined || buffer.length < length) {
      // The buffer can be larger than needed, because memory pages that are never written cost nothing.
      buffer = Buffer.allocUnsafeSlow(Math.max(length, 2 * INDEX_BYTES_MAX));
      shared = new WeakRef(buffer);
    }
    if (readSync(file, buffer, 0, length, position) !== length) throw new Error('The cache file is truncated');
    return buffer.subarray(0, length);
  };
}
