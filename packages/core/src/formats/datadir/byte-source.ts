import { closeSync, fstatSync, openSync, readSync } from 'node:fs';

/** Gives access to byte ranges of a buffer or a file. */
export interface ByteSource extends Disposable {
  readonly bytes: number;
  /** Returns exactly `length` bytes; the range must be within `bytes`. The view is valid until the next read. */
  read(offset: number, length: number): Buffer;
}

const WINDOW_BYTES = 1024 * 1024;

export function memorySource(buffer: Buffer): ByteSource {
  return {
    bytes: buffer.length,
    read: (offset, length) => buffer.subarray(offset, offset + length),
    [Symbol.dispose]: () => undefined,
  };
}

/** Reads a file in windows of 1 MiB. A window is larger only if a single record is larger. */
export function fileSource(path: string): ByteSource {
  const descriptor = openSync(path, 'r');
  const bytes = fstatSync(descriptor).size;
  let window: Buffer = Buffer.alloc(0);
  let windowOffset = 0;
  return {
    bytes,
    read(offset, length) {
      if (offset < windowOffset || offset + length > windowOffset + window.length) {
        window = readFully(descriptor, offset, Math.min(Math.max(length, WINDOW_BYTES), bytes - offset));
        windowOffset = offset;
      }
      if (window.length < offset - windowOffset + length) throw new Error(`${path} became shorter while it was read`);
      return window.subarray(offset - windowOffset, offset - windowOffset + length);
    },
    [Symbol.dispose]: () => closeSync(descriptor),
  };
}

function readFully(descriptor: number, offset: number, length: number): Buffer {
  const buffer = Buffer.allocUnsafe(length);
  let used = 0;
  while (used < length) {
    const count = readSync(descriptor, buffer, used, length - used, offset + used);
    if (count === 0) break;
    used += count;
  }
  return buffer.subarray(0, used);
}
