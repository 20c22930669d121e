import { askFleetStatus, clusterKey, clusterSpecs, type ClusterSpec } from '@etcd-ops/bus';
import { isEtcdOpsError, isMissing, orError } from '@etcd-ops/core';
import {
  connectFleet,
  connectTo,
  type NatsAccess,
  type NatsOptions,
  natsOptionsOf,
  readDaemonRecord,
  readSpecs,
} from '@etcd-ops/daemon';
import { connectReader, type RemoteOptions } from '../moments/remote-reads.ts';
import { specsOfStateDir, withoutMissingFiles } from '../store/daemon-specs.ts';
import { knownBySpec, type KnownCluster } from './known-cluster.ts';
import { isReadable } from '../settings/service-folders.ts';

/** Where to find the NATS server of a fleet or daemon. */
export interface FleetAddress {
  options?: NatsOptions | undefined;
  access?: NatsAccess | undefined;
  stateDir?: string | undefined;
  identityFile?: readonly string[] | undefined;
}

/**
 * Asks a fleet or a local daemon over NATS which clusters it backs up, so that a command can take its store and endpoints from them. If a
 * daemon does not answer, the configuration that it saved in its state directory at startup is used.
 */
export async function clustersOfFleet({ options, stateDir, ...given }: FleetAddress): Promise<KnownCluster[]> {
  const record = stateDir === undefined ? undefined : readDaemonRecord(stateDir);
  const { access = record?.nats, identityFile = record?.identityFiles?.filter((file) => !isMissing(file)) } = given;
  const directory = stateDir === undefined ? {} : { stateDir };
  const specsOrError = await orError(async () => {
    // Use the recorded NATS connection, unless the daemon has ended. The store options are placeholders that `connectFleet` requires.
    await using bus = await (access === undefined || record?.hasEnded === true
      ? connectFleet({ ...options, ...directory, storageProvider: 'Local', bucket: '.' })
      : connectTo(access));
    const registered = (await readSpecs(bus)).flatMap(({ spec }) => spec ?? []);
    if (registered.length > 0 || record === undefined) return registered;
    // A daemon that is starting has not registered its clusters yet. A cluster that was removed has left a marker.
    const recorded = specsOfStateDir(stateDir!);
    const removals = await Promise.all(recorded.map(({ name }) => clusterSpecs(bus).wasDeleted(clusterKey(name))));
    return removals.includes(true) ? [] : recorded;
  });
  if (isEtcdOpsError(specsOrError) && record === undefined) throw specsOrError;
  const source =
    stateDir === undefined
      ? { en: 'the fleet', zh: '多集群配置' }
      : { en: `the daemon of ${stateDir}`, zh: `${stateDir} 的守护进程` };
  const connection =
    access === undefined ? { stateDir, fleet: options && { ...options } } : { nats: natsOptionsOf(access) };
  const about = { source, identityFile: identityFile?.length === 0 ? undefined : identityFile, ...connection };
  const specs = isEtcdOpsError(specsOrError) ? specsOfStateDir(stateDir!) : specsOrError;
  return specs.map((spec) =>
    // A local daemon's spec may name files that no longer exist.
    knownBySpec(record === undefined ? spec : withoutMissingFiles(spec), {
      ...about,
      identityFile: about.identityFile ?? readableKeyOf(spec),
    }),
  );
}

/** Returns the private key file that the restorer service uses for this cluster, if this process can read the file. */
function readableKeyOf({ identityFile }: ClusterSpec): string[] | undefined {
  return identityFile !== undefined && isReadable(identityFile) ? [identityFile] : undefined;
}

/** Returns only the names of a fleet's clusters. Users of the NATS account OPS may read the names, but not the clusters' configuration. */
export async function namesOfFleet(options: RemoteOptions): Promise<string[]> {
  await using reader = await connectReader(options);
  const { clusters } = await askFleetStatus(reader.bus);
  return clusters.map(({ cluster }) => cluster);
}
