import { existsSync, readFileSync, realpathSync } from 'node:fs';
import { join, resolve, sep } from 'node:path';
import { encodeClusterName, type StoreSpec } from '@etcd-ops/core';

/**
 * The name of the file that asks for a state directory to be moved. The file is in the new state directory, and contains the path of the
 * previous one. It exists until `finishStateMove` has copied the previous directory.
 */
export const MOVE_NOTE = 'move-from';

/**
 * Returns the default state directory. For a local store, the state directory is next to the repositories. Commands then find it without a
 * flag, and a full snapshot can be moved into the repository with a rename instead of a copy. If the settings file sets a state directory
 * for the daemon (`daemonStateDir`), all commands use that directory.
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
  // For a remote store, put the state directory under the working directory. The bucket name is safe to use in the path, because it was
  // validated earlier.
  return join(resolve(workingDirectory, '.etcd-ops'), encodeClusterName(options.bucket), cluster);
}

/** Returns whether a path is inside the directory of a local store, where other users may be able to read and write it. */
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
