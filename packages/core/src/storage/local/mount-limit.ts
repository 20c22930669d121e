import { readFileSync } from 'node:fs';
import { Semaphore } from '../../base/semaphore.ts';
import type { OpenStoreOptions } from '../common/store-meter.ts';

/** Runs work under a mount's concurrency limit. The work must make only one file system call at a time. */
export type Limit = <Result>(work: () => Promise<Result>, signal?: AbortSignal) => Promise<Result>;

/** The maximum number of concurrent calls to one mount. It is a quarter of a service's thread pool (UV_THREADPOOL_SIZE). */
const CALLS_MAX = 4;

const slotsByMount = new Map<string, Semaphore>();

/**
 * Limits the number of concurrent file system calls to the mount that contains a folder. A call to a hanging mount cannot be cancelled, and
 * blocks a thread of libuv's pool. Without a limit, one mount could block the whole pool, which all file I/O, compression and DNS lookups
 * share (docs.libuv.org, "Thread pool work scheduling").
 */
export function mountLimit(folder: string, onRequest: OpenStoreOptions['onRequest'], mounts = readMounts()): Limit {
  // Folders on the same mount share one limit. The exception is a folder that seems to be on the root file system. It may really be a link
  // to a network share, so it gets its own limit.
  const around = mounts.filter((mount) => `${folder}/`.startsWith(`${mount}/`));
  const mount = around.toSorted((left, right) => right.length - left.length)[0] ?? folder;
  const slots = slotsByMount.get(mount) ?? new Semaphore(CALLS_MAX);
  slotsByMount.set(mount, slots);
  return async (work, signal) => {
    const onEnd = onRequest?.();
    try {
      const result = await slots.run(work, signal);
      onEnd?.();
      return result;
    } catch (error) {
      onEnd?.(error);
      throw error;
    }
  };
}

/** Lists the mount points without accessing them. Spaces in their paths are escaped in octal (fstab(5)). macOS has no such list. */
function readMounts(): string[] {
  try {
    return [...readFileSync('/proc/self/mounts', 'utf8').matchAll(/^\S+ (\S+)/gm)].map(([, path]) =>
      path!.replaceAll('\\040', ' '),
    );
  } catch {
    return [];
  }
}
