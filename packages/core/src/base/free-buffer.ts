/** Smaller buffers may be part of a shared pool, and cost little to keep. */
const FREED_BYTES_MIN = 64 * 1024;

/**
 * Returns the memory of a large, unpooled buffer to the system immediately, because the garbage collector does not see how much memory a
 * few small objects hold. The buffer and all its views are empty afterwards. The caller MUST hold the only reference, and no read or write
 * may be using the buffer.
 */
export function freeBuffer({ buffer, length }: Buffer): void {
  if (length < FREED_BYTES_MIN || length !== buffer.byteLength || !(buffer instanceof ArrayBuffer)) return;
  buffer.transfer(0);
}

/** Like `freeBuffer`, for a view whose whole underlying memory the caller owns, such as the output of a decompressor. */
export function freeMemoryOf({ buffer }: Buffer): void {
  // The shared pool of small buffers must never be freed.
  if (buffer.byteLength > 2 * Buffer.poolSize) freeBuffer(Buffer.from(buffer));
}
