import { getHeapStatistics } from 'node:v8';

/** Returns the memory that buffers hold. V8 is asked, because `process.memoryUsage` fails on a Linux without /proc. */
export function bufferBytes(): number {
  return getHeapStatistics().external_memory;
}
