import type { ClusterSpec } from '@etcd-ops/bus';
import { decodeClusterName, openStore, storeLocationKey, type ObjectStore } from '@etcd-ops/core';
import { compareStoredEnd } from '../evidence/stored-end.ts';
import { ownProcess } from '../lease/writer-facts.ts';
import type { ServiceContext } from '@etcd-ops/service-kit';
import { FenceFiles } from './fence-files.ts';
import { reviewFence } from './fence-review.ts';
import { fencedStore } from './fenced-store.ts';
import { WriterFence, type WriterFenceOptions } from './writer-fence.ts';

type FenceOptions = Pick<WriterFenceOptions, 'writer' | 'onOutdated' | 'isBacklogReplaced' | 'signal'>;

/**
 * Wraps the stores of a daemon's services, so that each write to a repository first passes that cluster's `WriterFence`. This check blocks
 * writes from a cloned host, and from a host that was reverted to an older disk image.
 */
export function withFences(context: ServiceContext, options: FenceOptions): ServiceContext {
  const { clusters, stateDir, clock, logger } = context;
  const fencedStores = new WeakMap<ObjectStore, ObjectStore>();
  const unwrapped = new WeakMap<ObjectStore, ObjectStore>();
  const wrap = (store: ObjectStore, location: string): ObjectStore => {
    const fences = new Map<string, WriterFence>();
    // Finds the fence for the object that is about to be written. The first folder of its key names the cluster.
    const fenced = fencedStore(store, (key) => {
      const cluster = decodeClusterName(key.split('/', 1)[0]!) ?? '';
      const spec = fences.has(cluster) ? undefined : clusters.get(cluster);
      // An existing fence is reused. Writes to a secondary store get none, because such a store has no record of which daemon is active.
      if (spec === undefined || storeLocationKey(spec.store) !== location) return fences.get(cluster);
      const fence = new WriterFence({
        ...options,
        store,
        cluster,
        clock,
        uploadPause: context.uploadPause,
        process: ownProcess(),
        files: new FenceFiles(stateDir, spec),
        compare: () => compareStoredEnd(store, clusters.get(cluster) ?? spec, options),
        onWaiting: (host) => logger.info('awaiting-previous-writer', { cluster, host }),
        onFenced: (error) => logger.error('repository-in-use', { cluster, error }),
      });
      fences.set(cluster, fence);
      return fence;
    });
    fencedStores.set(store, fenced);
    unwrapped.set(fenced, store);
    return fenced;
  };
  return {
    ...context,
    openStore: async (spec) => {
      const store = await context.openStore(spec);
      return fencedStores.get(store) ?? wrap(store, storeLocationKey(spec));
    },
    successesOf: (store) => context.successesOf(unwrapped.get(store) ?? store),
  };
}

/**
 * If this host is fenced, checks whether it may write again. While the store or etcd is unreachable, the host stays fenced. An unreadable
 * fence file is left as it is, and `WriterFence` reports it at the next write.
 */
export async function reviewCluster(spec: ClusterSpec, files: FenceFiles, signal: AbortSignal): Promise<void> {
  const fencing = await files.readFencing().catch(() => undefined);
  const store = fencing && (await openStore(spec.store).catch(() => undefined));
  if (fencing === undefined || store === undefined) return;
  await compareStoredEnd(store, spec, { signal })
    .then((end) => reviewFence(fencing, { store, cluster: spec.name, files, end, nowMs: Date.now() }))
    .catch(() => undefined);
  await store.close?.();
}
