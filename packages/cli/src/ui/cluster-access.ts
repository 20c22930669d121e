import type { MomentCacheOptions } from '@etcd-ops/core';
import type { ClusterAccess } from '@etcd-ops/daemon/console';
import { writerAccess } from '../daemon/writer-access.ts';
import { momentCacheOf } from '../moments/cache-env.ts';
import { connectionFlags } from '../options/connection-flags.ts';
import type { ConsoleOptions } from '../options/console-options.ts';
import { optionsOfEtcd } from '../options/etcd-spec.ts';
import { cacheFlags } from '../options/keys-options.ts';
import { identitiesOf } from '../options/packing-options.ts';
import { optionsOfStore } from '../store/options-of-store.ts';

type WriteOptions = Pick<ConsoleOptions, 'allowWrites' | 'writeClusters' | 'writeUsername' | 'writePasswordFile'>;

/**
 * Determines from the flags how the web console may access a daemon's clusters. The result says whether the console may write, and which
 * private keys it has. It also lists the flags to add to the commands that the console displays.
 */
export function clusterAccess(
  { allowWrites = false, writeClusters, writeUsername, writePasswordFile }: WriteOptions,
  { identityFiles, cache }: { identityFiles?: readonly string[] | undefined; cache?: MomentCacheOptions | undefined },
): ClusterAccess {
  const { cacheSize, cacheAge } = cacheFlags;
  // A list of clusters decides alone. Without one, --allow-writes or a user for writing allows writes to all clusters.
  const mayWrite = (cluster: string): boolean =>
    writeClusters?.includes(cluster) ?? (allowWrites || writeUsername !== undefined);
  const writer =
    writeUsername === undefined ? undefined : { writeUsername, ...(writePasswordFile && { writePasswordFile }) };
  return {
    mayWrite,
    writerAuth: async ({ endpoints }, opened) =>
      writer && opened.use(await writerAccess({ endpoints, ...writer })).value.auth,
    // These flags let a displayed command find the backups (`store`), unpin them (`repository`), write to etcd (`etcd`), or repair the cluster (`repair`).
    commandFlags: (spec) => {
      const [store, etcd] = [optionsOfStore(spec.store), optionsOfEtcd(spec)];
      return {
        store: connectionFlags('backups', { ...store, identityFile: identityFiles }),
        repository: connectionFlags('repository', store),
        etcd: connectionFlags('writer', { ...etcd, ...(mayWrite(spec.name) ? writer : {}) }),
        repair: [
          '--cluster-name',
          spec.name,
          ...connectionFlags('repository', store),
          ...connectionFlags('reader', etcd),
        ],
      };
    },
    identities: async () => await identitiesOf({ identityFile: [...(identityFiles ?? [])] }),
    cache: cache ?? momentCacheOf({ cacheSize: cacheSize.defaultValue!, cacheAge: cacheAge.defaultValue! }),
  };
}
