import { existsSync, readFileSync, realpathSync } from 'node:fs';
import { join, resolve, sep } from 'node:path';
import { encodeClusterName, type StoreSpec } from '@etcd-ops/core';

/** A file in a new state directory. It has the path of the earlier one, until `finishStateMove` has copied that. */
export const MOVE_NOTE = 'move-from';

/**
 * Returns the default state directory. For a local store it is next to the repositories, so that it needs no flag and a full can be renamed
 * into place instead of copied. If the file of settings gives the daemon another one (`daemonStateDir`), all commands follow it.
 */
export function stateDirectory(
  options: { storageProvider: string; bucket: string; clusterName: string; daemonStateDir?: string },
  workingDirectory = '.',
): string {
  const cluster = encodeClusterName(options.clusterName);
  if (options.storageProvider === 'Local') {
    const { daemonStateDir: saved } = options;
    return saved === undefined
      ? join(resolve(options.bucket), '.etcd-ops', cluster)
      : (readNote(saved, MOVE_NOTE) ?? saved);
  }
  // A bucket is not a local folder. The store's naming rules, checked before this, exclude names that lead to another path.
  return join(resolve(workingDirectory, '.etcd-ops'), encodeClusterName(options.bucket), cluster);
}

/** Returns whether a path lies in the folder of a local store, where others may read and write it. */
export function isInStore(path: string, { provider, bucket }: StoreSpec): boolean {
  const real = (one: string): string => (existsSync(one) ? realpathSync(one) : resolve(one));
  return (
    provider === 'Local' && [resolve, real].some((form) => join(form(path), sep).startsWith(join(form(bucket), sep)))
  );
}

export function readNote(stateDir: string, name: string): string | undefined {
  const path = join(stateDir, name);
  return existsSync(path) ? readFileSync(path, 'utf8') : undefined;
}
