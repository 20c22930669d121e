import { freeBuffer } from './free-buffer.ts';

/**
 * Joins the parts into one buffer, and frees each part as soon as it is copied. Otherwise the data would be in memory twice until the next
 * garbage collection. The caller MUST hold the only references to the parts; they are empty afterwards.
 */
export function joinAndFree(parts: Buffer[]): Buffer {
  const whole = Buffer.allocUnsafeSlow(parts.reduce((bytes, part) => bytes + part.length, 0));
  let offset = 0;
  for (const part of parts.splice(0)) {
    whole.set(part, offset);
    offset += part.length;
    freeBuffer(part);
  }
  return whole;
}
