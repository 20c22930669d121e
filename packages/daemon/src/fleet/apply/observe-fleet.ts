import {
  bucketStream,
  clusterKey,
  clusterOfStream,
  CLUSTERS_BUCKET,
  clusterSpecs,
  fixedStreams,
  isNotPermitted,
  observeStreams,
  type Bus,
  type ClusterSpec,
  type ObservedStream,
} from '@etcd-ops/bus';
import { isEtcdOpsError, retry } from '@etcd-ops/core';
import { readSpecsAt, type ListedSpec } from '../read-specs.ts';

const ELECTION_MS = 20_000;

/** Connections to the NATS accounts of a fleet. `core` is that of the backup services; `ops` carries operators' requests. */
export interface Accounts {
  core: Bus;
  /** The connection to the OPS account. It is unset if NATS has one account, or no OPS user was given. */
  ops?: Bus | undefined;
}

/** The desired state of a fleet, from its file and the flags. */
export interface DesiredFleet {
  clusters: readonly ClusterSpec[];
  /** The clusters whose `eventBytesMax` is only the default. */
  unsized?: readonly string[] | undefined;
  /** The number of replicas of each stream. If it is unset, streams keep their current number. */
  replicas?: number | undefined;
  /** The settings of the streams that belong to no cluster. If it is unset, those streams are left as they are. */
  fixed?: { hasConsole: boolean };
  /** Returns whether to remove a registered cluster that `clusters` lacks. `spec` is undefined if it is invalid. */
  isPruned: (name: string, spec: ClusterSpec | undefined) => boolean;
}

export interface ObservedFleet {
  /** The registered clusters, except those of a later version, which this version must leave alone. */
  clusters: ListedSpec[];
  streams: { core: Map<string, ObservedStream>; ops?: Map<string, ObservedStream> };
  /** The event streams of removed clusters, whose reserved JetStream storage can be released. */
  orphaned: string[];
}

/**
 * Reads the observed state of a fleet from NATS: its registered clusters and its streams.
 * @throws EtcdOpsError BUS_VERSION_UNKNOWN when a later version has registered one of the desired clusters.
 */
export async function observeFleet(accounts: Accounts, desired: DesiredFleet): Promise<ObservedFleet> {
  const { core } = accounts;
  // NATS answers no read of a bucket while that elects its leader.
  const shouldRetry = (error: unknown): boolean =>
    core.isClustered && core.connected && isEtcdOpsError(error, 'BUS_UNREACHABLE') && !isNotPermitted(error);
  return await retry(() => readFleet(accounts, desired), { deadlineMs: ELECTION_MS, shouldRetry });
}

async function readFleet({ core, ops }: Accounts, desired: DesiredFleet): Promise<ObservedFleet> {
  const fixed = fixedStreams('all', { hasConsole: true });
  const named = new Set(desired.clusters.map(({ name }) => name));
  const streams = await observeStreams(core, (name) => fixed.has(name));
  const hasBucket = streams.has(bucketStream(CLUSTERS_BUCKET));
  const keys = new Set(hasBucket ? await clusterSpecs(core).keys() : []);
  const events = await observeStreams(core, (name) => {
    const cluster = clusterOfStream(name);
    return (
      cluster !== undefined && (desired.replicas !== undefined || named.has(cluster) || !keys.has(clusterKey(cluster)))
    );
  });
  // A lagging replica lists too few keys, but every registered cluster also has an event stream.
  for (const name of events.keys()) keys.add(clusterKey(clusterOfStream(name)!));
  const listed = hasBucket ? await readSpecsAt(core, [...keys]) : [];
  const clusters: ListedSpec[] = [];
  for (const one of listed) {
    try {
      if (one.spec === undefined) await clusterSpecs(core).get(clusterKey(one.name));
    } catch (error) {
      if (isEtcdOpsError(error, 'BUS_VERSION_UNKNOWN') && !named.has(one.name)) continue;
      if (!isEtcdOpsError(error, 'BUS_MESSAGE_INVALID')) throw error;
    }
    clusters.push(one);
  }
  const registered = new Set(listed.map(({ name }) => name));
  const orphaned: string[] = [];
  for (const [name, stream] of events) {
    streams.set(name, stream);
    const cluster = clusterOfStream(name)!;
    if (!hasBucket || named.has(cluster) || registered.has(cluster)) continue;
    if (await clusterSpecs(core).wasDeleted(clusterKey(cluster))) orphaned.push(name);
  }
  return {
    clusters,
    orphaned,
    streams: { core: streams, ...(ops && { ops: await observeStreams(ops, (name) => fixed.has(name)) }) },
  };
}
