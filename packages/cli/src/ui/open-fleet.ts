import { resolve } from 'node:path';
import { connectBus, inboxPrefix, readConnectionFile, withoutCredentials } from '@etcd-ops/bus';
import { FleetLines, RemoteReads, type FleetConnection } from '@etcd-ops/gateway';
import { inboxRole, localDaemon, natsAccess, type NatsAccess, requestOptions, stateDirectory } from '@etcd-ops/daemon';
import type { IdentityOptions } from '../options/packing-options.ts';
import type { RemoteReadOptions } from '../options/nats-options.ts';
import type { RepositoryOptions } from '../options/repository-options.ts';
import { fleetFlagsOf, flagsOf } from './source-flags.ts';

export interface FleetOptions extends RemoteReadOptions, RepositoryOptions, IdentityOptions {
  stateDir?: string;
  destination?: string;
  layout?: string;
}

export interface OpenedFleet {
  reads: RemoteReads;
  fleet: FleetConnection;
  /** The address of NATS, or the state directory. */
  place: string;
  /** It is a daemon on this machine, which only its own user can ask. */
  isDaemon: boolean;
}

/**
 * Connects to the fleet of `--nats`, or to the daemon that runs beside the repository. Undefined: there is none, or the options ask for
 * something that only a direct read has.
 * @throws EtcdOpsError BUS_UNREACHABLE when a fleet or daemon was named and does not answer.
 */
export async function openFleet(options: FleetOptions, opened: AsyncDisposableStack): Promise<OpenedFleet | undefined> {
  const asked = requestOptions(options);
  const named = natsAccess(asked);
  const stateDir = named === undefined ? await daemonDirectory(options) : undefined;
  if (named === undefined && stateDir === undefined) return undefined;
  const access: NatsAccess = named ?? (await localDaemon(stateDir!));
  const role = inboxRole(asked, 'gateway');
  const prefix = role === undefined ? {} : { inboxPrefix: inboxPrefix(role) };
  const bus = await connectBus({ ...access, name: 'etcd-ops ui', ...prefix });
  opened.defer(async () => await bus.close());
  const lines = new FleetLines(bus);
  // A fleet that does not answer is reported in the terminal, where it was named.
  await lines.read();
  const place = named === undefined ? stateDir! : [named.url].flat().map(withoutCredentials).join(', ');
  const flags = named === undefined ? flagsOf(repositoryOf(options)) : fleetFlagsOf(options);
  const reads = new RemoteReads({ bus, lines, place, flags });
  return { reads, fleet: { bus, lines, flags }, place, isDaemon: named === undefined };
}

/** The folder is absolute, because the command may run elsewhere. */
function repositoryOf({ storageProvider, bucket }: FleetOptions): object {
  return { storageProvider, bucket: storageProvider === 'Local' ? resolve(bucket) : bucket };
}

/** Returns the state directory of a running daemon: that of `up` beside the repositories, or that of `snapshot` for the cluster. */
async function daemonDirectory(options: FleetOptions): Promise<string | undefined> {
  const { stateDir, identityFile = [], destination, layout = 'auto' } = options;
  if (stateDir !== undefined) return stateDir;
  if (destination !== undefined || layout !== 'auto' || identityFile.length > 0) return undefined;
  for (const directory of [stateDirectory({ ...options, clusterName: 'up' }), stateDirectory(options)]) {
    if ((await readConnectionFile(directory)) !== undefined) return directory;
  }
  return undefined;
}
