import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import type { ClusterSpec } from '@etcd-ops/bus';
import { EtcdOpsError, openStore, readInventory } from '@etcd-ops/core';
import { createLogger, recordSpec } from '@etcd-ops/service-kit';
import { placeOf } from '../daemon/emit-full.ts';
import { localDaemon, type NatsOptions, type OpsOptions } from '@etcd-ops/daemon';
import { runOnce } from '../daemon/run-once.ts';
import { ProgressLine, type ProgressMode } from '../output/progress-line.ts';
import { connectRequests, connectTo } from './connect-requests.ts';
import { storedByServices, takeFull } from './take-full.ts';

export interface BackupFirstOptions extends NatsOptions, OpsOptions {
  stateDir: string;
  progress: ProgressMode;
  /** Accept the state of a member without a quorum; whatever the configuration says, no other backup may be stale. */
  allowStale?: boolean;
  /**
   * The only members that may serve the full, because another one is damaged. The services of a fleet or daemon choose a member by themselves,
   * so the full is then taken here.
   */
  soundEndpoints?: readonly string[] | undefined;
}

export interface FirstBackup {
  key: string;
  revision: number;
  /** Where it is stored, for people. */
  place: string;
  /** The last revision whose changes are in the store; undefined when only fulls are taken. */
  captured: number | undefined;
}

/**
 * Stores a full before the cluster is changed: through the services of a fleet, the running daemon, or directly if there is none.
 * @throws EtcdOpsError as `runOnce`; BUS_* of a fleet.
 */
export async function backupFirst(
  given: ClusterSpec,
  options: BackupFirstOptions,
  signal: AbortSignal,
): Promise<FirstBackup> {
  const { allowStale: _, ...snapshots } = given.snapshots;
  const isStale = options.allowStale === true;
  const cluster: ClusterSpec = { ...given, snapshots: isStale ? { ...snapshots, allowStale: true } : snapshots };
  const progress = new ProgressLine(process.stderr, options.progress);
  try {
    // Services take no full from a cluster without a quorum.
    const { soundEndpoints, stateDir } = options;
    if (options.nats !== undefined && !isStale && soundEndpoints === undefined) {
      await using bus = await connectRequests(options);
      const full = await takeFull(bus, cluster, { progress, signal });
      const captured = await storedByServices(bus, cluster, full.revision, signal);
      return { ...full, place: placeOf(cluster.store, full.key), captured };
    }
    const full = await (soundEndpoints === undefined
      ? takeFullHere(cluster, { stateDir, progress, signal })
      : takeFullFrom(soundEndpoints, cluster, { stateDir, progress, signal }));
    const captured = await capturedHere(cluster, full.revision, { ...options, signal });
    return { ...full, place: placeOf(cluster.store, full.key), captured };
  } finally {
    progress.clear();
  }
}

interface FullHereOptions {
  stateDir: string;
  progress: ProgressLine;
  signal: AbortSignal;
}

/** With a state directory of its own, beside a running daemon. */
async function takeFullFrom(
  endpoints: readonly string[],
  cluster: ClusterSpec,
  options: FullHereOptions,
): Promise<{ key: string; revision: number }> {
  const stateDir = join(options.stateDir, 'sound-members');
  try {
    return await takeFullHere({ ...cluster, endpoints: [...endpoints] }, { ...options, stateDir });
  } finally {
    await rm(stateDir, { recursive: true, force: true });
    await keepEndpoints(cluster, options.signal).catch(() => undefined);
  }
}

/** The configuration beside the backups, which the full has replaced, lists all members. The next full corrects it, too. */
async function keepEndpoints(cluster: ClusterSpec, signal: AbortSignal): Promise<void> {
  const store = await openStore(cluster.store);
  try {
    await recordSpec(store, cluster, { atMs: Date.now(), signal });
  } finally {
    await store.close?.();
  }
}

async function takeFullHere(
  cluster: ClusterSpec,
  options: FullHereOptions,
): Promise<{ key: string; revision: number }> {
  // Its failure is thrown with the cause; log lines would hide the steps of the command.
  const logger = createLogger({ level: 'silent', name: 'etcd-ops' });
  let full: Record<string, unknown> | undefined;
  await runOnce({
    ...options,
    cluster,
    nats: undefined,
    logger,
    output: 'json',
    report: (summary) => (full = summary),
  });
  if (full !== undefined) return { key: String(full['key']), revision: Number(full['revision']) };
  throw new EtcdOpsError('NO_BACKUP', { message: 'The backup before the change was not stored' });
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
