import { connectBus, inboxPrefix, readConnectionFile, TASKS_STREAM, type Bus } from '@etcd-ops/bus';
import { EtcdOpsError, type StoreProvider } from '@etcd-ops/core';
import { localDaemon } from '../run/local-daemon.ts';
import { natsAccess, type NatsOptions } from '../run/nats-access.ts';
import { findStateDir } from '../run/find-state-dir.ts';

export interface FleetBusOptions extends NatsOptions {
  stateDir?: string;
  storageProvider: StoreProvider;
  bucket: string;
  clusterName?: string;
}

/**
 * Connects to the NATS of a fleet, or to the private NATS of the daemon that uses a given state directory.
 * @throws EtcdOpsError BUS_UNREACHABLE.
 */
export async function connectFleet(options: FleetBusOptions): Promise<Bus> {
  const access = natsAccess(options) ?? (await localDaemon(await daemonDirectory(options)));
  // Each NATS user may subscribe only to its own inbox, so the inbox prefix must match the user. For example, a read-only user cannot use
  // the prefix of the user `operator`.
  const role = options.natsUser ?? 'operator';
  return await connectBus({ ...access, name: 'etcd-ops cluster', inboxPrefix: inboxPrefix(role) });
}

/**
 * Finds the local daemon's state directory. For `etcd-ops up`, the directory is named `up`. For `etcd-ops snapshot`, it has the name of the
 * cluster.
 */
export async function daemonDirectory(options: FleetBusOptions): Promise<string> {
  const { stateDir, storageProvider, bucket, clusterName } = options;
  if (stateDir !== undefined) return stateDir;
  const ofUp = findStateDir({ storageProvider, bucket, clusterName: 'up' });
  if (clusterName === undefined || (await readConnectionFile(ofUp)) !== undefined) return ofUp;
  return findStateDir({ ...options, clusterName });
}

/**
 * Returns the replication factor of this fleet's streams.
 * @throws EtcdOpsError BUS_FAILED when the streams were never created.
 */
export async function readReplicas(bus: Bus): Promise<number> {
  const jsm = await bus.slowJsm();
  try {
    return (await jsm.streams.info(TASKS_STREAM)).config.num_replicas;
  } catch (error) {
    throw new EtcdOpsError('BUS_FAILED', {
      message: { en: 'This NATS server has no etcd-ops streams', zh: '该 NATS 服务器上没有 etcd-ops 的 stream' },
      cause: error,
      remedy: {
        en: 'Create the streams with `etcd-ops apply`, or recreate the fleet from its backup store with `etcd-ops fleet rebuild`.',
        zh: '请用 `etcd-ops apply` 创建，或用 `etcd-ops fleet rebuild` 从存储重建。',
      },
    });
  }
}
