import { randomUUID } from 'node:crypto';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { askForFull, tellFailedAttempt } from '@etcd-ops/actions/backup';
import {
  attemptKey,
  attempts,
  clusterKey,
  clusterSpecs,
  connectBus,
  dispatchTask,
  fleetId,
  flushEvents,
  lastDone,
  lastDoneKey,
  lastEvent,
  readConnectionFile,
  readSummary,
  type Bus,
  type ClusterSpec,
  type ConnectionFile,
  type LastDone,
} from '@etcd-ops/bus';
import {
  describeError,
  endWriter,
  EtcdOpsError,
  isEtcdOpsError,
  isRecovery,
  openStore,
  readInventory,
  responseTimeout,
  type Inventory,
} from '@etcd-ops/core';
import { EtcdCluster, type ResponseHeader } from '@etcd-ops/etcd-client';
import { etcdAccess, type Logger } from '@etcd-ops/service-kit';
import { POLL_TIMEOUT_MS_MAX } from '../run/check-etcd.ts';
import { isCaptured } from '../run/last-writes.ts';
import { type Daemon, type NatsAccess, type ServiceSet, startDaemon } from '../run/start-daemon.ts';
import { unlessBusy } from '../run/unless-busy.ts';
import { awaitFull } from './await-full.ts';
import { followProgress, type FullProgress } from './follow-progress.ts';
import { endsInGap } from './newest-gap.ts';

/** Timeout for releasing this process's lease on the backup repository. If the store is unreachable, the lease expires by itself. */
const LEAVE_TIMEOUT_MS = 3_000;

const POLL_MS = 50;
/** Timeout for the watch to reach the revision of the full snapshot. After a timeout, the next run captures the missing changes. */
const CATCH_UP_TIMEOUT_MS = 30_000;
/** How long the watcher has to request the first snapshot, after it has begun to capture. */
const FIRST_FULL_GRACE_MS = 10_000;
/** How often the services are run to close a gap. The second run continues the capture of the first, so it normally leaves none. */
const RUNS_MAX = 3;
/** How long to wait for another process that has locked the state directory to start accepting requests. */
const START_GRACE_MS = 15_000;

export interface OnceOptions {
  stateDir: string;
  cluster: ClusterSpec;
  nats: NatsAccess | undefined;
  logger: Logger;
  progress: FullProgress;
  signal: AbortSignal;
}

/**
 * Implements `snapshot --once`. Takes one full snapshot, and uploads the changes since the last backup as deltas, so that no revision
 * between two runs is lost. If a daemon is using the state directory, the snapshot is requested from that daemon. Otherwise the services
 * start in this process. With `--allow-stale`, the services always start in this process, because a running daemon does not have that
 * option, and its endpoints may point to the failed members.
 * @throws EtcdOpsError ETCD_* when the cluster cannot be reached, BACKUP_RUNNING, NEWEST_NOT_RESTORABLE, or the error with which the
 * snapshot failed.
 */
export async function runOnce(options: OnceOptions, runsLeft = RUNS_MAX): Promise<LastDone> {
  const { cluster, nats, stateDir } = options;
  const head = await readHead(cluster, options.signal);
  const isStaleAllowed = cluster.snapshots.allowStale === true;
  // A daemon is using the state directory, so the stale snapshot gets a temporary one.
  if (isStaleAllowed && nats === undefined && (await readConnectionFile(stateDir)) !== undefined) {
    const ownDir = join(stateDir, 'once');
    try {
      return await runInProcess(await startServices({ ...options, stateDir: ownDir }, 'full'), head, 'full', options);
    } finally {
      await rm(ownDir, { recursive: true, force: true });
    }
  }
  // `head` is undefined if the cluster has no quorum. Changes cannot be captured then.
  const services = head !== undefined && cluster.snapshots.deltaPeriodMs > 0 ? 'capture' : 'full';
  const daemonOrAddress = await startOrFind(options, services);
  // Only the connection file of a running daemon has a token.
  if ('token' in daemonOrAddress) return await askDaemon(daemonOrAddress, head, options);
  const done = await runInProcess(daemonOrAddress, head, services, options);
  // The capture may begin after the snapshot, as late as during the shutdown. No daemon remains to take the snapshot that its deltas need.
  if (services !== 'capture' || !endsInGap(await readBackups(cluster))) return done;
  if (runsLeft > 1) return await runOnce(options, runsLeft - 1);
  throw new EtcdOpsError('NEWEST_NOT_RESTORABLE', {
    message: {
      en: `A full snapshot of ${cluster.name} was stored, but the changes that were captured after it cannot be restored`,
      zh: `${cluster.name} 的全量备份已保存，但在它之后捕获的变更无法恢复`,
    },
    remedy: { en: 'Run the command again.', zh: '请再次运行该命令。' },
  });
}

/**
 * Takes one full snapshot of a cluster that another daemon or fleet is already backing up. It is used when this host cannot contact that
 * daemon or fleet. This function captures no changes. It does not use the usual state directory, which may belong to a standby.
 * @throws EtcdOpsError as `runOnce`; REPOSITORY_IN_USE when it cannot be verified that the snapshot continues the stored history.
 */
export async function runAsGuest(options: OnceOptions): Promise<LastDone> {
  const head = await readHead(options.cluster, options.signal);
  const stateDir = join(options.stateDir, `guest-${process.pid}`);
  try {
    return await runInProcess(await startServices({ ...options, stateDir }, 'guest'), head, 'guest', options);
  } finally {
    await rm(stateDir, { recursive: true, force: true });
  }
}

/** Starts the services, or returns the connection details of the daemon that is already using the state directory. */
async function startOrFind(options: OnceOptions, services: ServiceSet): Promise<Daemon | ConnectionFile> {
  const { nats, signal, stateDir } = options;
  const deadline = performance.now() + START_GRACE_MS;
  for (;;) {
    const running = nats === undefined ? await readConnectionFile(stateDir) : undefined;
    // Another `snapshot --once` takes no requests.
    if (running?.once === true) throw backupRunning(stateDir, running);
    if (running !== undefined) return running;
    try {
      return await startServices(options, services);
    } catch (error) {
      // Retry if another process has locked the state directory, but has not yet written its connection file there.
      if (!isEtcdOpsError(error, 'STATE_DIR_LOCKED') || performance.now() > deadline) throw error;
      await delay(POLL_MS, undefined, { signal }).catch(() => {
        throw error;
      });
    }
  }
}

function startServices({ stateDir, cluster, logger, nats }: OnceOptions, services: ServiceSet): Promise<Daemon> {
  const http = { host: '127.0.0.1', port: 0 };
  return startDaemon({ stateDir, clusters: [cluster], services, restoreRoots: [], logger, http, nats });
}

function backupRunning(stateDir: string, { daemonPid }: ConnectionFile): EtcdOpsError {
  return new EtcdOpsError('BACKUP_RUNNING', {
    message: `Another \`snapshot --once\` (process ${daemonPid}) is using the state directory ${stateDir}`,
    facts: { path: stateDir },
  });
}

async function askDaemon(running: ConnectionFile, head: number | undefined, options: OnceOptions): Promise<LastDone> {
  const { cluster, logger, stateDir } = options;
  logger.info('daemon-asked', { cluster: cluster.name, stateDir });
  const bus = await connectBus({ url: running.url, token: running.token, name: 'etcd-ops snapshot --once' });
  const startedMs = performance.now();
  try {
    await assertSameCluster(bus, cluster, options.signal);
    using _ = followProgress(bus, cluster.name, options.progress);
    return await waitForFull(bus, head, { ...options, onFailedAttempt: tellFailedAttempt }, async () => {
      try {
        return (await askForFull(bus, cluster.name)).outcome;
      } catch (error) {
        const isStarting = performance.now() - startedMs < START_GRACE_MS;
        // Any answer other than `accepted` makes `awaitFull` ask again.
        if (isEtcdOpsError(error, 'BUS_UNREACHABLE') && isStarting) return 'not served yet';
        throw error;
      }
    });
  } catch (error) {
    // The daemon's nats-server ends with its services, and gets another port at each start.
    throw isEtcdOpsError(error, 'BUS_UNREACHABLE') && !bus.connected ? daemonGone(cluster.name, error) : error;
  } finally {
    await bus.close();
  }
}

function daemonGone(cluster: string, cause: EtcdOpsError): EtcdOpsError {
  return new EtcdOpsError('BUS_UNREACHABLE', {
    message: {
      en: `The daemon on this host stopped, restarted or became a standby before it confirmed the full snapshot of ${cluster}`,
      zh: `本机的守护进程在确认 ${cluster} 的全量备份之前已停止、重启或转为备用守护进程`,
    },
    remedy: { en: 'Run the command again.', zh: '请再次运行该命令。' },
    cause,
  });
}

/** Takes the full snapshot with services that run in this process. */
async function runInProcess(
  started: Daemon,
  head: number | undefined,
  services: ServiceSet,
  options: OnceOptions,
): Promise<LastDone> {
  const { cluster, logger } = options;
  await using daemon = started;
  const { bus } = daemon;
  using _ = followProgress(bus, cluster.name, options.progress);
  const work = async (): Promise<LastDone> => {
    const isFirstBackup =
      services === 'capture' && (await readBackups(cluster)).timelines.every(({ fulls }) => fulls.length === 0);
    // Capture and upload the deltas before taking the full snapshot. Otherwise some revisions would be only in the full snapshot, and etcd
    // might compact them before the next run can capture them as deltas.
    if (services === 'capture' && !isFirstBackup && (await waitForCapture(bus, cluster.name, head!, options))) {
      const reason = (await flushEvents(bus, cluster.name))?.reason;
      if (reason !== undefined) {
        logger.warn('delta-before-full-failed', { cluster: cluster.name, reason });
      }
    }
    const done = await waitForFull(bus, head, options, askUnlessFirst(bus, cluster.name, isFirstBackup));
    const { revision = 0 } = readSummary('full', done.summary);
    if (services === 'capture') await waitForCapture(bus, cluster.name, revision, options);
    return done;
  };
  const servicesEnded = daemon.ended.then(() =>
    Promise.reject(new Error('The services ended before the full snapshot was stored')),
  );
  let done: LastDone;
  try {
    done = await Promise.race([work(), servicesEnded]);
  } finally {
    // An external NATS belongs to a fleet, whose lease must stay.
    if (services !== 'capture' && options.nats === undefined) await leaveRepository(bus, cluster, logger);
  }
  // Stopping the daemon uploads the changes that were captured.
  await daemon.stop();
  return done;
}

/**
 * Returns a function that requests the snapshot. If the cluster has no backup yet, the watcher requests a snapshot itself when it begins to
 * capture. The returned function then waits for that, because an earlier snapshot would leave a gap, and a later one would be a duplicate.
 * If the capture does not begin in time, the snapshot is requested anyway, and its task usually reports the cause.
 */
function askUnlessFirst(bus: Bus, cluster: string, isFirstBackup: boolean): () => Promise<string> {
  let dueMs = performance.now() + (isFirstBackup ? CATCH_UP_TIMEOUT_MS : 0);
  let isCapturing = false;
  return async () => {
    if (performance.now() >= dueMs) return await queueFullTask(bus, cluster);
    if (!isCapturing && (await unlessBusy(bus, lastEvent(bus, cluster))) !== undefined) {
      isCapturing = true;
      dueMs = performance.now() + FIRST_FULL_GRACE_MS;
    }
    return 'left to the watcher';
  };
}

async function readBackups({ store: spec, name }: ClusterSpec): Promise<Inventory> {
  await using store = await openStore(spec);
  return await readInventory(store, name);
}

/** Returns the cluster's current revision, or undefined if the cluster has no quorum and a stale snapshot is allowed. */
async function readHead(cluster: ClusterSpec, signal: AbortSignal): Promise<number | undefined> {
  const access = etcdAccess(cluster);
  // Also wait for the other endpoints: if they belong to two different clusters, the wrong cluster may respond first.
  const othersMsMax = Math.min(cluster.timeouts.connectMs, POLL_TIMEOUT_MS_MAX);
  await using etcd = await EtcdCluster.connect(access, { signal, othersMsMax });
  try {
    const { member, head } = await etcd.chooseForWatch({ signal });
    if (cluster.snapshots.deltaPeriodMs > 0) await member.requireWholeKeySpace({ signal });
    return head.revision;
  } catch (error) {
    if (cluster.snapshots.allowStale === true && isEtcdOpsError(error) && error.retriable) return undefined;
    // A member has answered the connection, but cannot confirm a read. A command uses this fact to offer --allow-stale.
    if (isEtcdOpsError(error, 'ETCD_NO_LEADER') || isEtcdOpsError(error, 'ETCD_TIMEOUT')) {
      Object.assign(error.facts, { quorum: 'lost' });
    }
    throw error;
  }
}

export function allowingStale(cluster: ClusterSpec): ClusterSpec {
  return { ...cluster, snapshots: { ...cluster.snapshots, allowStale: true } };
}

/** Returns whether a member answers, but can serve only a stale snapshot. */
export async function lacksQuorum(cluster: ClusterSpec, signal: AbortSignal): Promise<boolean> {
  return (await readHead(allowingStale(cluster), signal)) === undefined;
}

async function queueFullTask(bus: Bus, cluster: string): Promise<string> {
  const createdAt = new Date().toISOString();
  return await dispatchTask(bus, {
    version: 1,
    id: randomUUID(),
    kind: 'full',
    cluster,
    cause: 'request',
    createdAt,
    ...(isRecovery() && { urgent: true }),
  });
}

function waitForFull(
  bus: Bus,
  head: number | undefined,
  options: OnceOptions & { onFailedAttempt?: typeof tellFailedAttempt },
  ask: () => Promise<string>,
): Promise<LastDone> {
  const { cluster, signal, onFailedAttempt } = options;
  const newest = async (): Promise<LastDone | undefined> =>
    (await lastDone(bus).get(lastDoneKey('full', cluster.name)))?.value;
  const readAttempt = async () => {
    // A cluster has only one task for a full snapshot, so its key does not use the ID.
    const key = attemptKey({ kind: 'full', cluster: cluster.name, id: '' });
    return (await unlessBusy(bus, attempts(bus).get(key)))?.value;
  };
  return awaitFull(
    { ask, newest, readAttempt, newestUnlessBusy: () => unlessBusy(bus, newest()) },
    { cluster, head, signal, onFailedAttempt },
  );
}

/** Waits until all changes up to `revision` are in the event stream, and returns false after a timeout. */
async function waitForCapture(bus: Bus, cluster: string, revision: number, options: OnceOptions): Promise<boolean> {
  const signal = AbortSignal.any([options.signal, responseTimeout(CATCH_UP_TIMEOUT_MS)]);
  if (await isCaptured(bus, { cluster, revision }, signal)) return true;
  options.logger.warn('once-incomplete', { cluster, revision });
  return false;
}

/**
 * Releases this process's lease on the backup repository, after a one-off backup without deltas. The uploader writes the lease, which is
 * valid for a few minutes. Normally the watcher releases the lease, but no watcher runs without deltas. An unreleased lease would block
 * backups from other hosts or containers until it expires.
 */
async function leaveRepository(bus: Bus, { name: cluster, store }: ClusterSpec, logger: Logger): Promise<void> {
  const signal = responseTimeout(LEAVE_TIMEOUT_MS);
  try {
    await endWriter(await openStore(store), { cluster, writer: await fleetId(bus), signal });
  } catch (error) {
    logger.debug('writer-record-late', { cluster, reason: describeError(error) });
  }
}

/**
 * Checks that the given endpoints belong to the cluster that the running daemon backs up. The check is needed because the daemon takes the
 * snapshot from its own endpoints. Two clusters may have the same ID, so the check also reads the revision alternately from both sets of
 * endpoints. If they are one cluster, the revision never decreases from one read to the next. If either set of endpoints is unreachable,
 * the check is skipped, and the daemon reports the error.
 * @throws EtcdOpsError ETCD_WRONG_CLUSTER.
 */
async function assertSameCluster(bus: Bus, given: ClusterSpec, signal: AbortSignal): Promise<void> {
  const backedUp = (await clusterSpecs(bus).get(clusterKey(given.name)))?.value;
  if (backedUp === undefined) return;
  const [givenEndpoints, daemonEndpoints] = [given, backedUp].map(({ endpoints }) => endpoints.toSorted().join(', '));
  if (givenEndpoints === daemonEndpoints) return;
  const heads = [
    await tryReadHeader(given, signal),
    await tryReadHeader(backedUp, signal),
    await tryReadHeader(given, signal),
  ];
  const [before, ofDaemon, after] = heads;
  if (before === undefined || ofDaemon === undefined || after === undefined) return;
  const isSameCluster =
    before.clusterId === ofDaemon.clusterId &&
    before.revision <= ofDaemon.revision &&
    ofDaemon.revision <= after.revision;
  if (isSameCluster) return;
  throw new EtcdOpsError('ETCD_WRONG_CLUSTER', {
    message: {
      en: `No snapshot was taken, because the daemon on this host backs up a different cluster under the name ${given.name}. The daemon uses the endpoints ${daemonEndpoints}, but this command was given ${givenEndpoints}`,
      zh: `未创建全量备份：本机运行的守护进程以 ${given.name} 的名称备份的是另一个集群：位于 ${daemonEndpoints}，而不是 ${givenEndpoints}`,
    },
    remedy: {
      en: "To back up the cluster whose endpoints you specified, give it a different name with --cluster-name. To back up the daemon's cluster, omit --endpoints.",
      zh: '要备份这些 endpoints 上的集群，请用 --cluster-name 指定单独的仓库；要备份另一个集群，请去掉 --endpoints。',
    },
  });
}

async function tryReadHeader(cluster: ClusterSpec, signal: AbortSignal): Promise<ResponseHeader | undefined> {
  try {
    await using etcd = await EtcdCluster.connect(etcdAccess(cluster), { signal });
    return (await etcd.chooseForWatch({ signal })).head;
  } catch {
    return undefined;
  }
}
