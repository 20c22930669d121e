import { getHeapStatistics } from 'node:v8';

/** Returns the memory usage of this process. It falls back to V8's figures, because `process.memoryUsage` fails on Linux without /proc. */
export function processMemory(): Omit<NodeJS.MemoryUsage, 'external'> {
  try {
    return process.memoryUsage();
  } catch {
    const { total_heap_size: heapTotal, used_heap_size: heapUsed, external_memory: arrayBuffers } = getHeapStatistics();
    return { rss: heapTotal + arrayBuffers, heapTotal, heapUsed, arrayBuffers };
  }
}
