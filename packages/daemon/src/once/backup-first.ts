import { resolve } from 'node:path';
import type { WantedFull, TakenFull } from '@etcd-ops/actions/members';
import { readConnectionFile, readSummary, type ClusterSpec, type LastDone } from '@etcd-ops/bus';
import { firstFailure, isEtcdOpsError, objectLocation, openStore, otherWriters, readInventory } from '@etcd-ops/core';
import { createLogger } from '@etcd-ops/service-kit';
import { localDaemon } from '../run/local-daemon.ts';
import type { NatsOptions } from '../run/nats-access.ts';
import type { OpsOptions } from '../run/ops-options.ts';
import { runOnceFrom } from './once-from-majority.ts';
import { runAsGuest, runOnce, type OnceOptions } from './run-once.ts';
import type { FullProgress } from './follow-progress.ts';
import { connectRequests, connectTo } from '../run/connect-requests.ts';
import { storedByServices, takeFull } from '@etcd-ops/actions/backup';

export interface BackupFirstOptions extends NatsOptions, OpsOptions {
  stateDir: string;
  progress: FullProgress;
  /** Called when the full snapshot could not be written to the repository, with the local directory in which it was saved instead. */
  onKeptLocally?: (bucket: string) => void;
}

/**
 * Takes the safety snapshot before a command changes the cluster. The snapshot is taken by a fleet's services, by this host's daemon, or
 * else by this process. `wanted` may restrict the snapshot to healthy members, or allow a stale snapshot from a cluster without a quorum.
 * In the result, `captured` is the last revision that is backed up in deltas.
 * @throws EtcdOpsError as `runOnce`; BUS_* of a fleet.
 */
export async function backupFirst(
  given: ClusterSpec,
  wanted: WantedFull,
  options: BackupFirstOptions,
  signal: AbortSignal,
): Promise<TakenFull> {
  // The names with underscores only remove fields from the spec.
  const { allowStale: _, ...snapshots } = given.snapshots;
  const { endpoints, allowStale: isStale = false, isWithoutUser = false } = wanted;
  const { auth: __, maintenanceAuth: ___, ...withoutUser } = given;
  const cluster: ClusterSpec = {
    ...(isWithoutUser ? withoutUser : given),
    // Only the caller can allow a stale snapshot, which is a snapshot from a member without quorum. The configured `allowStale` is ignored.
    snapshots: isStale ? { ...snapshots, allowStale: true } : snapshots,
    ...(isStale && endpoints !== undefined ? { endpoints: [...endpoints] } : {}),
  };
  const { progress } = options;
  try {
    const { stateDir } = options;
    // A fleet's services can neither take a stale snapshot nor be limited to certain members, so those snapshots are taken on this host.
    const healthyEndpoints = isStale ? undefined : endpoints;
    if (options.nats !== undefined && !isStale && healthyEndpoints === undefined) {
      await using bus = await connectRequests(options);
      const full = describeFull({ summary: await takeFull(bus, cluster, { progress, signal }) }, cluster);
      const captured = await storedByServices(bus, cluster, full.revision, signal);
      return { ...full, captured };
    }
    // Silence the log of the backup, because its lines would bury the steps that the command prints. A failure is thrown with its cause.
    const logger = createLogger({ level: 'silent', name: 'etcd-ops' });
    const once: OnceOptions = { stateDir, progress, signal, cluster, nats: undefined, logger };
    try {
      const full = describeFull(await takeFullHere(once, healthyEndpoints), cluster);
      return { ...full, captured: await capturedHere(cluster, full.revision, once) };
    } catch (thrown) {
      const error = firstFailure(thrown);
      // If the cluster has no quorum (`isStale`), never fall back to saving the snapshot in a local directory. That cluster will be
      // restored from the repository, so its last state must be in the repository.
      if (isStale || !isEtcdOpsError(error, 'REPOSITORY_IN_USE')) throw error;
      return await keepLocally(withEndpoints(once, healthyEndpoints), options);
    }
  } finally {
    progress.clear();
  }
}

/**
 * Takes a full snapshot on this host. If a daemon runs on this host, that daemon takes the snapshot. Otherwise this process takes it, with
 * `runAsGuest` if another host's daemon is writing to the repository.
 */
export async function takeFullHere(once: OnceOptions, healthyEndpoints?: readonly string[]): Promise<LastDone> {
  const { cluster, stateDir } = once;
  const isLeftToDaemon = healthyEndpoints === undefined && (await readConnectionFile(stateDir)) !== undefined;
  // `runOnce` passes the request to a daemon that runs on this host, which the connection file shows.
  if (isLeftToDaemon || cluster.snapshots.allowStale === true) return await runOnce(once);
  if (await isWrittenByOther(once)) return await runAsGuest(withEndpoints(once, healthyEndpoints));
  return await (healthyEndpoints === undefined ? runOnce(once) : runOnceFrom(healthyEndpoints, once));
}

async function isWrittenByOther({
  cluster: { name: cluster, store: storeSpec },
  signal,
}: OnceOptions): Promise<boolean> {
  await using store = await openStore(storeSpec);
  // The empty writer ID matches no record, so every active writer counts as another one.
  return (await otherWriters(store, { cluster, writer: '', nowMs: Date.now(), signal })).length > 0;
}

/**
 * Saves the safety snapshot in the local state directory instead of the backup repository. This lets a repair proceed while another daemon
 * has the exclusive right to write to the repository. That daemon may even be backing up the member that needs the repair.
 */
async function keepLocally(once: OnceOptions, { onKeptLocally }: BackupFirstOptions): Promise<TakenFull> {
  const bucket = resolve(once.stateDir, 'safety-backups');
  const snapshots = { ...once.cluster.snapshots, deltaPeriodMs: 0 };
  const cluster: ClusterSpec = { ...once.cluster, store: { provider: 'Local', bucket }, snapshots };
  const full = describeFull(await runAsGuest({ ...once, cluster }), cluster);
  onKeptLocally?.(bucket);
  return { ...full, captured: await capturedInStore(once.cluster) };
}

function withEndpoints(once: OnceOptions, endpoints: readonly string[] = once.cluster.endpoints): OnceOptions {
  return { ...once, cluster: { ...once.cluster, endpoints: [...endpoints] } };
}

function describeFull({ summary }: Pick<LastDone, 'summary'>, { store }: ClusterSpec): Omit<TakenFull, 'captured'> {
  const full = readSummary('full', summary);
  const key = String(full.key);
  return { key, revision: full.revision ?? NaN, location: objectLocation(store, key) };
}

/** Returns the last revision that is backed up in deltas. It asks the daemon on this host if there is one, and else reads the store. */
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

async function capturedInStore({ store: storeSpec, name, snapshots }: ClusterSpec): Promise<number | undefined> {
  if (snapshots.deltaPeriodMs === 0) return undefined;
  await using store = await openStore(storeSpec);
  const { timelines } = await readInventory(store, name);
  return timelines.at(-1)?.deltas.at(-1)?.last;
}
