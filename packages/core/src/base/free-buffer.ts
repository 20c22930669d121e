/** The smallest buffer that is freed explicitly. Smaller buffers may be part of Node's shared pool, and cost little to keep. */
const FREED_BYTES_MIN = 64 * 1024;

/**
 * Returns the memory of a large, unpooled buffer to the system immediately. The garbage collector would free it late, because it sees only
 * the small Buffer object and not the memory behind it. Afterwards, the buffer and all its views are empty. The caller MUST hold the only
 * reference, and no read or write may be using the buffer.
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
