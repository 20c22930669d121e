import { join } from 'node:path';
import { toolsDirectory } from '@etcd-ops/local-servers';

/**
 * The Node flags that bin/etcd-ops and the image use for long-running services (docs/operations/monitoring.md, Memory). They disable the
 * helper threads of V8's garbage collector, which cost several times what they save when there are many short-lived buffers. They also keep
 * the young generation small, and expose the garbage collector to `BufferCollector`.
 */
export const SERVICE_NODE_FLAGS: readonly string[] = [
  '--single-threaded-gc',
  '--max-semi-space-size=2',
  '--heap-growing-percent=150',
  '--expose-gc',
];

/** Returns the environment variables of a long-running service. */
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
