import { resolve } from 'node:path';
import type { ClusterSpec } from '@etcd-ops/bus';
import { resolveStorePaths } from '@etcd-ops/core';
import { mapTexts } from './value-paths.ts';

/** Matches the fields whose values are paths of files or directories on the hosts. */
export const PATH_FIELDS = /(?:File|Files|Dir|Roots)(?:\.\d+)?$|credentials\.(?:file|directory)$/;

/** Makes the paths in a cluster spec absolute, relative to `directory`, because the daemon may run in any working directory. */
export function resolveSpec(spec: ClusterSpec, directory: string): ClusterSpec {
  const { store, destinations } = spec;
  const resolved = mapTexts(spec, [], (text, path) =>
    path[0] !== 'labels' && PATH_FIELDS.test(path.join('.')) ? resolve(directory, text) : text,
  );
  return {
    ...(resolved as ClusterSpec),
    store: resolveStorePaths(store, directory),
    ...(destinations === undefined
      ? {}
      : { destinations: destinations.map((one) => ({ ...one, store: resolveStorePaths(one.store, directory) })) }),
  };
}
