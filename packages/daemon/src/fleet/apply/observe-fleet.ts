import {
  bucketStream,
  clusterKey,
  clusterOfStream,
  CLUSTERS_BUCKET,
  clusterSpecs,
  fixedStreams,
  observeStreams,
  retryRead,
  type Bus,
  type ClusterSpec,
  type ObservedStream,
} from '@etcd-ops/bus';
import { isEtcdOpsError } from '@etcd-ops/core';
import { readSpecs, type ListedSpec } from '../read-specs.ts';

/** Connections to the NATS accounts of a fleet. `core` is the account of the backup services, and `ops` carries operators' requests. */
export interface Accounts {
  core: Bus;
  /** The connection to the NATS account OPS. It is unset if NATS has a single account, or if no user for OPS was configured. */
  ops?: Bus | undefined;
}

/** The desired state of a fleet, from its file and the flags. */
export interface DesiredFleet {
  clusters: readonly ClusterSpec[];
  /** The clusters that have no explicit `eventBytesMax`, and so use the default. */
  unsized?: readonly string[] | undefined;
  /** The number of replicas of each stream. If it is unset, streams keep their current number. */
  replicas?: number | undefined;
  /** The settings of the streams that belong to no cluster. If it is unset, those streams are left as they are. */
  fixed?: { hasConsole: boolean };
  /** Returns whether to remove a registered cluster that is missing from `clusters`. `spec` is undefined if the stored spec is invalid. */
  isPruned: (name: string, spec: ClusterSpec | undefined) => boolean;
}

export interface ObservedFleet {
  /** The registered clusters. Clusters that a newer etcd-ops version registered are omitted, because this version must not change them. */
  clusters: ListedSpec[];
  streams: { core: Map<string, ObservedStream>; ops?: Map<string, ObservedStream> };
  /** The event streams of removed clusters, whose reserved JetStream storage can be released. */
  orphaned: string[];
}

/**
 * Reads the observed state of a fleet from NATS: its registered clusters and its streams.
 * @throws EtcdOpsError BUS_VERSION_UNKNOWN when a later version has registered one of the desired clusters.
 */
export async function observeFleet({ core, ops }: Accounts, desired: DesiredFleet): Promise<ObservedFleet> {
  const fixed = fixedStreams('all', { hasConsole: true });
  const desiredNames = new Set(desired.clusters.map(({ name }) => name));
  const streams = await observeStreams(core, (name) => fixed.has(name));
  const hasBucket = streams.has(bucketStream(CLUSTERS_BUCKET));
  const withRetries = <T>(read: () => Promise<T>): Promise<T> => retryRead(core, 'Reading the clusters', read);
  const listed = hasBucket ? await withRetries(() => readSpecs(core)) : [];
  const registered = new Set(listed.map(({ name }) => name));
  // Read only the event streams that the plan may change: all if `replicas` is set, or else those of desired and unregistered clusters.
  const eventStreams = await observeStreams(core, (name) => {
    const cluster = clusterOfStream(name);
    return (
      cluster !== undefined && (desired.replicas !== undefined || desiredNames.has(cluster) || !registered.has(cluster))
    );
  });
  const clusters: ListedSpec[] = [];
  for (const one of listed) {
    try {
      // An unreadable spec is read again only for its error, which shows whether a newer version wrote it.
      if (one.spec === undefined) await withRetries(() => clusterSpecs(core).get(clusterKey(one.name)));
    } catch (error) {
      // Omit a cluster of a newer version, unless the file wants to change it. Keep an invalid spec, so that the plan can replace it.
      if (isEtcdOpsError(error, 'BUS_VERSION_UNKNOWN') && !desiredNames.has(one.name)) continue;
      if (!isEtcdOpsError(error, 'BUS_MESSAGE_INVALID')) throw error;
    }
    clusters.push(one);
  }
  const orphaned: string[] = [];
  for (const [name, stream] of eventStreams) {
    streams.set(name, stream);
    const cluster = clusterOfStream(name)!;
    if (!hasBucket || desiredNames.has(cluster) || registered.has(cluster)) continue;
    // A stream is orphaned only if the bucket still records that its cluster was deleted.
    if (await withRetries(() => clusterSpecs(core).wasDeleted(clusterKey(cluster)))) orphaned.push(name);
  }
  return {
    clusters,
    orphaned,
    streams: { core: streams, ...(ops && { ops: await observeStreams(ops, (name) => fixed.has(name)) }) },
  };
}
