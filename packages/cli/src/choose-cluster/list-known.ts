import { accessSync, constants, existsSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { describeError, isEtcdOpsError, readValue } from '@etcd-ops/core';
import {
  readDaemonRecord,
  registeredDaemons,
  stoppedDaemons,
  type NatsAccess,
  type NatsOptions,
} from '@etcd-ops/daemon';
import { UsageError, type LocalizedText } from '@etcd-ops/texts';
import { flagsOf } from '../options/flag-index.ts';
import { natsFlags, natsOpsFlags } from '../options/nats-options.ts';
import { resolveOptions } from '../options/resolve-options.ts';
import type { FleetAddress } from './ask-fleet.ts';
import type { StoreHost } from '../store/stored-clusters.ts';
import type { ServiceFolders } from './installed-service.ts';
import type { KnownCluster } from './known-cluster.ts';
import { isReadable } from '../settings/service-folders.ts';
import { describeStore } from '../store/locations.ts';

/** The machine on which the command runs. `service` has the folders of the systemd units, and `tell` prints a note for the user. */
export interface Host extends StoreHost {
  environment: Readonly<Record<string, string | undefined>>;
  service: ServiceFolders;
  tell: (note: LocalizedText) => void;
}

export interface KnownClusters {
  clusters: KnownCluster[];
  /** False if a daemon, service or fleet could not be queried. In that case the list of clusters may be incomplete. */
  isComplete: boolean;
}

type Source = { name: string; read: () => Promise<KnownCluster[]> };

/** Returns the clusters of one fleet or daemon. The NATS client is loaded only when this function is called. */
export async function askFleet(address: FleetAddress): Promise<KnownCluster[]> {
  return await (await import('./ask-fleet.ts')).clustersOfFleet(address);
}

/**
 * Lists the clusters that this user's running daemons and the installed systemd services back up.
 * @param scope.withFleet If no cluster is found, asks the fleet at ETCD_OPS_NATS_URL.
 * @param scope.stateDir The state directory of an additional daemon to ask, such as the daemon in this pod.
 */
export async function listKnown(
  host: Host,
  { withFleet, stateDir }: { withFleet: boolean; stateDir?: string | undefined },
): Promise<KnownClusters> {
  // The etcd-ops pod on a control-plane host uses the same state directory as the deb and RPM packages.
  const recordedDirs = [stateDir ?? [], host.service.state].flat().filter((one) => readDaemonRecord(one) !== undefined);
  const registered = registeredDaemons(host.environment).map(daemonSource);
  const others = recordedDirs.map((one) => daemonSource({ stateDir: one }));
  const local = await readAll([...registered, ...installedServices(host.service), ...others], host);
  const options = withFleet && local.clusters.length === 0 ? fleetOfEnvironment(host) : undefined;
  if (options === undefined) return local;
  const fleet = await readAll([{ name: 'ETCD_OPS_NATS_URL', read: () => askFleet({ options }) }], host);
  return { clusters: fleet.clusters, isComplete: local.isComplete && fleet.isComplete };
}

export async function listStopped(host: Host): Promise<KnownCluster[]> {
  return (await readAll(stoppedDaemons(host.environment).map(daemonSource), host)).clusters;
}

function daemonSource(daemon: {
  stateDir: string;
  nats?: NatsAccess | undefined;
  identityFiles?: FleetAddress['identityFile'];
}): Source {
  const { stateDir, nats: access, identityFiles: identityFile } = daemon;
  return { name: stateDir, read: () => askFleet({ stateDir, access, identityFile }) };
}

function installedServices(folders: ServiceFolders): Source[] {
  const load = async () => {
    // Fail if the state directory is not readable. Only the service's user can read it, and without this check other users would wrongly be
    // told that there are no backups.
    if (existsSync(folders.state)) accessSync(folders.state, constants.R_OK | constants.X_OK);
    return await import('./installed-service.ts');
  };
  const [snapshot, up] = [join(folders.settings, 'snapshot.env'), join(folders.settings, 'clusters.yaml')];
  const sources: Source[] = [];
  // Skip a service that has never run, and therefore has no state directory. The settings file alone does not show that the service is
  // used, because the package installs that file on workstations, too.
  const isUnused = !existsSync(folders.state) && !isReadable(snapshot);
  if (!isUnused && (existsSync(snapshot) || existsSync(join(folders.state, 'backups')))) {
    sources.push({ name: snapshot, read: async () => await (await load()).clusterOfSnapshotService(folders) });
  }
  if (existsSync(up)) sources.push({ name: up, read: async () => await (await load()).clustersOfUpService(folders) });
  return sources;
}

/** Returns the NATS options that the environment variables set, or undefined if they name no server. */
export function fleetOfEnvironment({ environment }: Host): NatsOptions | undefined {
  const flags = flagsOf({ flags: { ...natsFlags, ...natsOpsFlags } });
  const { options } = resolveOptions({ flags, given: [], environment, file: [], read: readValue });
  return options['nats'] === undefined ? undefined : options;
}

function ownsFolder(path: string): boolean {
  return existsSync(path) && statSync(path).uid === process.getuid?.();
}

/** Reads all sources. A source that fails causes a note, and marks the list as incomplete. */
async function readAll(sources: readonly Source[], { tell, service }: Host): Promise<KnownClusters> {
  const found = new Map<string, KnownCluster>();
  let isComplete = true;
  for (const { name, read } of sources) {
    try {
      // Several sources may report the same repository, such as a daemon and its standby. The first report is used.
      for (const cluster of await read()) {
        const repository = `${describeStore(cluster.store)}\n${cluster.name}`;
        if (!found.has(repository)) found.set(repository, cluster);
      }
    } catch (error) {
      const isSystemError = error instanceof Error && 'syscall' in error;
      if (!isSystemError && !isEtcdOpsError(error) && !(error instanceof UsageError)) throw error;
      isComplete = false;
      const [cause, isDenied] = [describeError(error), isSystemError && 'code' in error && error.code === 'EACCES'];
      // `init` runs its test commands as the service's user, who is not meant to read the settings of the units.
      if (isDenied && ownsFolder(service.state)) continue;
      tell({
        en: `The clusters of ${name} cannot be listed${isDenied ? ' without sudo' : `: ${cause}`}`,
        zh: isDenied ? `需要 sudo 才能得知 ${name} 的集群` : `无法得知 ${name} 的集群：${cause}`,
      });
    }
  }
  return { clusters: [...found.values()], isComplete };
}
