import { BUS_READS, clusterSpecs, type Bus } from '@etcd-ops/bus';
import { decodeClusterName, fetchAll, isEtcdOpsError } from '@etcd-ops/core';
import type { ReadSpec, SpecSource } from './cluster-registry.ts';
import { orCancelled } from './or-cancelled.ts';

/** Returns the source from which `ClusterRegistry` lists and watches the cluster specs in their KV bucket. */
export function busSpecSource(bus: Bus): SpecSource {
  const documents = clusterSpecs(bus);
  /**
   * The NATS KV revision that was last read for each key. A new watch reports all existing keys, so these revisions are needed to tell
   * which keys have really changed. An unreadable cluster configuration has revision 0.
   */
  const readRevisions = new Map<string, number>();
  const read = async (key: string): Promise<ReadSpec> => {
    const name = decodeClusterName(key) ?? key;
    try {
      const stored = await documents.get(key);
      if (stored === undefined) {
        readRevisions.delete(key);
        return { name, spec: 'gone' };
      }
      readRevisions.set(key, stored.revision);
      return { name: stored.value.name, spec: stored.value };
    } catch (error) {
      if (!isEtcdOpsError(error, 'BUS_MESSAGE_INVALID') && !isEtcdOpsError(error, 'BUS_VERSION_UNKNOWN')) throw error;
      readRevisions.set(key, 0);
      return { name, spec: error };
    }
  };
  const watchOnce = async (onChange: (key?: string) => void, signal: AbortSignal): Promise<void> => {
    for await (const change of documents.watch({ signal })) {
      if (change.kind !== 'put') onChange(change.key);
      else if ((readRevisions.get(change.entry.key) ?? 0) < change.entry.revision) onChange(change.entry.key);
    }
  };
  let lastListing: { version: string; specs: Awaited<ReturnType<SpecSource['list']>> } | undefined;
  return {
    async list() {
      // Read the version first, so that a write during the listing causes another one.
      const version = await documents.version();
      if (lastListing?.version === version) return lastListing.specs;
      // Also read the keys that have disappeared from the bucket, which clears the revisions remembered for them. If the bucket is
      // recreated, its revisions start lower than the remembered ones, and its changes would otherwise be ignored.
      const keys = new Set([...(await documents.keys()), ...readRevisions.keys()]);
      const found = await fetchAll([...keys], read, BUS_READS);
      const specs = new Map(found.flatMap(({ name, spec }) => (spec === 'gone' ? [] : [[name, spec] as const])));
      lastListing = { version, specs };
      return specs;
    },
    read,
    async watch(onChange, signal) {
      while (!signal.aborted) {
        // Reopen the watch on each reconnect, because a watch needs about 15 s to detect by itself that its server has restarted.
        const reconnected = new AbortController();
        const stopListening = bus.onStatus(({ type }) => {
          if (type === 'reconnected') reconnected.abort();
        });
        const until = AbortSignal.any([signal, reconnected.signal]);
        try {
          // An abort must also end the wait while the watch is still being opened.
          await orCancelled(watchOnce(onChange, until), until);
        } catch (error) {
          if (!until.aborted) throw error;
        } finally {
          stopListening();
        }
        // The watch has ended by itself.
        if (!until.aborted) return;
        // Changes may have been missed. A call without a key makes the registry list all specs again.
        onChange();
      }
    },
  };
}
