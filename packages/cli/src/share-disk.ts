import { registerCache, usingReserve } from '@etcd-ops/core';
import { defaultCacheDirectory } from './moments/cache-env.ts';

/** Runs a command that may write large files. The user's cache gives way to it, and only a recovery may use the reserve. */
export function sharingDisk<Result>(command: string, options: object, run: () => Result): Result {
  try {
    registerCache(defaultCacheDirectory());
  } catch {
    // A user without a home directory has no cache.
  }
  const isPlan = 'plan' in options && options.plan === true;
  const isRecovery = command === 'recover' || command === 'ensure' || (command === 'restore' && !isPlan);
  return isRecovery ? usingReserve(run) : run();
}
