import type { WantedFull, TakenFull } from '@etcd-ops/actions/members';
import type { ClusterSpec } from '@etcd-ops/bus';
import { openStore, placeOfObject, readInventory } from '@etcd-ops/core';
import { createLogger } from '@etcd-ops/service-kit';
import { localDaemon } from '../run/local-daemon.ts';
import type { NatsOptions } from '../run/nats-access.ts';
import type { OpsOptions } from '../run/ops-options.ts';
import { runOnceFrom } from './once-from-majority.ts';
import { runOnce, type OnceOptions } from './run-once.ts';
import type { FullProgress } from './follow-progress.ts';
import { connectRequests, connectTo } from '../run/connect-requests.ts';
import { storedByServices, takeFull } from './take-full.ts';

export interface BackupFirstOptions extends NatsOptions, OpsOptions {
  stateDir: string;
  progress: FullProgress;
}

/**
 * Stores a full before the cluster is changed: through the services of a fleet, the running daemon, or directly if there is none.
 * @throws EtcdOpsError as `runOnce`; BUS_* of a fleet.
 */
export async function backupFirst(
  given: ClusterSpec,
  wanted: WantedFull,
  options: BackupFirstOptions,
  signal: AbortSignal,
): Promise<TakenFull> {
  const { allowStale: _, ...snapshots } = given.snapshots;
  const { endpoints, allowStale: isStale = false, isWithoutUser = false } = wanted;
  const { auth: __, maintenanceAuth: ___, ...withoutUser } = given;
  const cluster: ClusterSpec = {
    ...(isWithoutUser ? withoutUser : given),
    // Whatever the configuration says, no other backup may be stale.
    snapshots: isStale ? { ...snapshots, allowStale: true } : snapshots,
    ...(isStale && endpoints !== undefined ? { endpoints: [...endpoints] } : {}),
  };
  const { progress } = options;
  try {
    // Services take no full from a cluster without a quorum.
    const { stateDir } = options;
    const soundEndpoints = isStale ? undefined : endpoints;
    if (options.nats !== undefined && !isStale && soundEndpoints === undefined) {
      await using bus = await connectRequests(options);
      const full = await takeFull(bus, cluster, { progress, signal });
      const captured = await storedByServices(bus, cluster, full.revision, signal);
      return { ...full, place: placeOfObject(cluster.store, full.key), captured };
    }
    const full = await takeFullHere(cluster, soundEndpoints, { stateDir, progress, signal });
    const captured = await capturedHere(cluster, full.revision, { ...options, signal });
    return { ...full, place: placeOfObject(cluster.store, full.key), captured };
  } finally {
    progress.clear();
  }
}

interface FullHereOptions {
  stateDir: string;
  progress: FullProgress;
  signal: AbortSignal;
}

async function takeFullHere(
  cluster: ClusterSpec,
  soundEndpoints: readonly string[] | undefined,
  options: FullHereOptions,
): Promise<{ key: string; revision: number }> {
  // Its failure is thrown with the cause; log lines would hide the steps of the command.
  const logger = createLogger({ level: 'silent', name: 'etcd-ops' });
  const once: OnceOptions = { ...options, cluster, nats: undefined, logger };
  const { summary } = await (soundEndpoints === undefined ? runOnce(once) : runOnceFrom(soundEndpoints, once));
  return { key: String(summary['key']), revision: Number(summary['revision']) };
}

async function capturedHere(
  cluster: ClusterSpec,
  revision: number,
  { stateDir, signal }: { stateDir: string; signal: AbortSignal },
): Promise<number | undefined> {
  const daemon = await localDaemon(stateDir).catch(() => undefined);
  if (daemon === undefined) return await capturedInStore(cluster);
  await using bus = await connectTo(daemon);
  return await storedByServices(bus, cluster, revision, signal);
}

async function capturedInStore({ store: place, name, snapshots }: ClusterSpec): Promise<number | undefined> {
  if (snapshots.deltaPeriodMs === 0) return undefined;
  const store = await openStore(place);
  try {
    const { timelines } = await readInventory(store, name);
    return timelines.at(-1)?.deltas.at(-1)?.last;
  } finally {
    await store.close?.();
  }
}
