import { join } from 'node:path';
import { toolsDirectory } from '@etcd-ops/local-servers';

/**
 * Node flags of bin/etcd-ops and the image for long-running services (docs/operations/monitoring.md, Memory). No helper threads for V8's garbage
 * collector: with many short-lived buffers they cost several times what they save. A small young generation. A garbage collector that
 * `BufferCollector` may call.
 */
export const SERVICE_NODE_FLAGS: readonly string[] = [
  '--single-threaded-gc',
  '--max-semi-space-size=2',
  '--heap-growing-percent=150',
  '--expose-gc',
];

/** Returns the environment variables of such a service. */
export function serviceEnvironment(): Record<string, string> {
  return {
    UV_THREADPOOL_SIZE: '16',
    MALLOC_ARENA_MAX: '2',
    MALLOC_MMAP_THRESHOLD_: '131072',
    MALLOC_TRIM_THRESHOLD_: '131072',
    // Without the cache, the type-stripping compiler stays in memory.
    NODE_COMPILE_CACHE: process.env['NODE_COMPILE_CACHE'] ?? join(toolsDirectory(), 'compile-cache'),
  };
}
