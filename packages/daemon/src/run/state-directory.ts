import { join, resolve } from 'node:path';
import { encodeClusterName } from '@etcd-ops/core';

/**
 * Returns the default state directory. For a local store it is next to the repositories, so that it needs no flag and a full can be renamed
 * into place instead of copied.
 */
export function stateDirectory(
  options: { storageProvider: string; bucket: string; clusterName: string },
  workingDirectory = '.',
): string {
  const cluster = encodeClusterName(options.clusterName);
  if (options.storageProvider === 'Local') return join(resolve(options.bucket), '.etcd-ops', cluster);
  // A bucket is not a local folder. The store's naming rules, checked before this, exclude names that lead to another path.
  return join(resolve(workingDirectory, '.etcd-ops'), encodeClusterName(options.bucket), cluster);
}
