import { resolve } from 'node:path';
import {
  connectBus,
  inboxPrefix,
  withoutCredentials,
  connectToDaemon,
  type Bus,
  type ClusterSpec,
} from '@etcd-ops/bus';
import { isEtcdOpsError, isMissing } from '@etcd-ops/core';
import { FleetLines, RemoteReads, type FleetConnection } from '@etcd-ops/gateway';
import { momentCacheOf } from '../moments/cache-env.ts';
import { connectionFlags } from '../options/connection-flags.ts';
import type { CacheOptions } from '../options/keys-options.ts';
import type { IdentityOptions } from '../options/packing-options.ts';
import type { RemoteReadOptions } from '../options/nats-options.ts';
import { repositoryFlags } from '../options/repository-options.ts';
import { inboxRole, natsAccess, readDaemonRecord, requestOptions, readFleetSpec } from '@etcd-ops/daemon';
import { DaemonClusters, refuseUnknownClusters } from '@etcd-ops/daemon/console';
import { flushCaptured } from '../store/flush-captured.ts';
import { findDaemon, withGivenCredentials, type DaemonOptions, type FollowedDaemon } from './find-daemon.ts';
import { natsReachOf } from './nats-reach.ts';
import { mayWrite, type LiveOptions } from './open-live.ts';
import { clusterAccess } from './cluster-access.ts';

export interface FleetOptions extends RemoteReadOptions, DaemonOptions, IdentityOptions, LiveOptions, CacheOptions {
  writeClusters?: string[];
  destination?: string;
  layout?: string;
  storeAsOf?: number;
}

export interface OpenedFleet {
  /** Reads backups through the fleet's restorer service. */
  reads: RemoteReads;
  /** The NATS connection. Its `lines` give the status of each cluster, and `nearby` gives direct access to a local daemon's clusters. */
  fleet: FleetConnection;
  /** The address of NATS, or the state directory. */
  location: string;
  /** True for a daemon on this machine. Only the operating-system user that runs the daemon can query it. */
  isDaemon: boolean;
  /** The specs with which that daemon was started. */
  recorded: readonly ClusterSpec[];
}

/**
 * Connects the console to the fleet of `--nats`, or to the local daemon of the repository. Returns undefined if there is neither, or if an
 * option such as --store-as-of requires reading the store directly.
 * @throws EtcdOpsError BUS_UNREACHABLE when a fleet does not answer, or the given state directory has no daemon.
 */
export async function openFleet(options: FleetOptions, opened: AsyncDisposableStack): Promise<OpenedFleet | undefined> {
  const natsOptions = requestOptions(options);
  // `fleetAccess` is set for a fleet (--nats). Where it is undefined below, the console connects to the local daemon in `stateDir`.
  const fleetAccess = natsAccess(natsOptions);
  const daemon = fleetAccess === undefined ? await findDaemon(options) : undefined;
  if (fleetAccess === undefined && daemon === undefined) return undefined;
  const stateDir = daemon?.stateDir;
  const role = inboxRole(natsOptions, 'gateway');
  const inboxOption = role === undefined ? {} : { inboxPrefix: inboxPrefix(role) };
  const name = 'etcd-ops ui';
  const bus = await (fleetAccess === undefined
    ? connectToDaemon(stateDir!, name, { mayBeAbsent: true })
    : connectBus({ ...fleetAccess, name, ...inboxOption }));
  opened.defer(async () => await bus.close());
  const lines = new FleetLines(bus, stateDir);
  const location = fleetAccess === undefined ? stateDir! : [fleetAccess.url].flat().map(withoutCredentials).join(', ');
  const flags = fleetAccess === undefined ? daemonFlags(options, stateDir!) : connectionFlags('fleet', options);
  const nearby = daemon && opened.use(clustersOfDaemon(options, bus, daemon));
  const reads = new RemoteReads({ bus, lines, location, flags, nearby });
  // The clusters are read once before the console starts, so that a fleet that does not respond is reported in the terminal.
  const names = (await reads.clusters()).map((cluster) => cluster.name);
  refuseUnknownClusters(options.writeClusters, names);
  const nats = fleetAccess === undefined ? undefined : natsReachOf(options);
  return {
    reads,
    fleet: { bus, lines, flags, nats, nearby },
    location,
    isDaemon: daemon !== undefined,
    recorded: daemon?.specs ?? [],
  };
}

function clustersOfDaemon(options: FleetOptions, bus: Bus, { stateDir, specs }: FollowedDaemon): DaemonClusters {
  const { clusterName, accessFile, endpoints, writeUsername, writePasswordFile } = options;
  // With --cluster-name, --allow-writes applies only to the named cluster. With --endpoints, --allow-writes applies to none of the daemon's
  // clusters.
  const isNamed = clusterName !== repositoryFlags.clusterName.defaultValue;
  // An empty list allows writes to no cluster, and undefined allows writes to all.
  const defaultWriteClusters = !mayWrite(options) || endpoints !== undefined ? [] : isNamed ? [clusterName] : undefined;
  const writeClusters = options.writeClusters ?? defaultWriteClusters;
  const writeOptions = {
    allowWrites: true,
    ...(writeClusters && { writeClusters }),
    ...(writeUsername && { writeUsername }),
    ...(writePasswordFile && { writePasswordFile }),
  };
  const identityFiles =
    options.identityFile ?? readDaemonRecord(stateDir)?.identityFiles?.filter((file) => !isMissing(file));
  return new DaemonClusters({
    bus,
    ...clusterAccess(writeOptions, { identityFiles, cache: momentCacheOf(options) }),
    // If other users can sign in to the console, it shows a live cluster only if the console was started with flags that explicitly allow
    // it.
    reaches: (cluster) => accessFile === undefined || writeClusters?.includes(cluster) !== false,
    recorded: specs.map((spec) => withGivenCredentials(spec, options)),
    findUnstored: (cluster, flush) => flushCaptured({ capturedBy: { stateDir }, clusterName: cluster }, flush),
    specOf: async (cluster) => {
      try {
        return withGivenCredentials((await readFleetSpec(bus, cluster)).spec, options);
      } catch (error) {
        if (isEtcdOpsError(error, 'CONFIG_INVALID')) return undefined;
        throw error;
      }
    },
  });
}

/**
 * Returns the flags with which a printed command finds this daemon. --bucket is enough if the bucket's directory contains the state
 * directory. Paths are absolute, because the command may run elsewhere.
 */
function daemonFlags({ storageProvider, bucket }: FleetOptions, stateDir: string): string[] {
  const isInside = storageProvider === 'Local' && resolve(stateDir).startsWith(`${resolve(bucket)}/`);
  return isInside ? ['--bucket', resolve(bucket)] : ['--state-dir', resolve(stateDir)];
}
