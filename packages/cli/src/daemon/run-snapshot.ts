import { readSummary } from '@etcd-ops/bus';
import { readRecipients } from '@etcd-ops/core';
import { createLogger, processEnvironment, type Metrics } from '@etcd-ops/service-kit';
import { terminalLanguage } from '@etcd-ops/texts';
import {
  ALONE,
  announceDefaultStorage,
  checkEtcd,
  claimStateDirOf,
  DaemonMonitor,
  deleteStoredBacklogs,
  HostFilesAlert,
  HostFilesBackup,
  natsAccess,
  parseAddress,
  registerDaemon,
  runOnceFromMajority,
  runUntilSignal,
  runWhenElected,
  warnOfPlainText,
  warnOfV2Keys,
  type Daemon,
} from '@etcd-ops/daemon';
import { FenceFiles } from '@etcd-ops/writer';
import { cancelOnSignal } from '../output/cancel-on-signal.ts';
import { ProgressLine } from '../output/progress-line.ts';
import { requireCurrentHostKeys } from '../store/outdated-keys.ts';
import { identitiesAtStart } from './identities-at-start.ts';
import { clusterFromOptions } from './cluster-from-options.ts';
import { readConfigDigests } from './config-digests.ts';
import { daemonReach } from './daemon-reach.ts';
import { emitFull } from './emit-full.ts';
import { limitStop } from './limit-stop.ts';
import { notificationsFromOptions } from './notifications-from-options.ts';
import { requireEncryptionChoice } from './require-encryption-choice.ts';
import type { SnapshotOptions } from './snapshot-flags.ts';

/**
 * Runs `etcd-ops snapshot`. With --once it takes one backup. Otherwise it runs the daemon until SIGTERM or SIGINT, and a second signal
 * forces the exit. With --standby, the daemon first waits until no other host backs up the cluster. `withCompanion` wraps the daemon's run,
 * so that --ui can serve the web console beside it. The default adds nothing.
 */
export async function runSnapshot(options: SnapshotOptions, withCompanion = ALONE): Promise<void> {
  const cluster = clusterFromOptions(options);
  const { output, progress, once } = options;
  const config = once ? undefined : await readConfigDigests(options.configPath);
  const progressLine = new ProgressLine(process.stderr, progress);
  const isInteractive = once && process.stderr.isTTY;
  const logger = createLogger({
    level: options.logLevel ?? (isInteractive ? 'warn' : 'info'),
    name: 'etcd-ops',
    pretty: process.stderr.isTTY,
    forPeople: options.verbose === true || options.logLevel !== undefined ? undefined : terminalLanguage(),
    stream: isInteractive ? progressLine.aside() : process.stderr,
  });
  const nats = natsAccess(options);
  const isStandby = options.standby;
  const register = (stateDir: string): void =>
    registerDaemon(
      { stateDir, clusters: [cluster], isStandby, config, nats, identityFiles: options.identityFile },
      processEnvironment(),
    );
  const stateDir = await claimStateDirOf(cluster, {
    ...options,
    given: options.stateDir,
    logger,
    ...(once ? { role: 'once' } : { role: isStandby ? 'standby' : 'daemon', register }),
  });
  warnOfPlainText(cluster, logger);
  // This check runs in the background. Only --once waits for it, at the end.
  const v2Check = warnOfV2Keys(cluster, logger);
  // Report a typing error in a key now, not at the first backup.
  if (cluster.encryption !== undefined) await readRecipients(cluster.encryption);
  await requireEncryptionChoice(cluster);
  const identities = await identitiesAtStart(options, logger);
  using hostFiles = await HostFilesBackup.open(options, {
    cluster,
    identities,
    logger,
    fenceFiles: new FenceFiles(stateDir, cluster),
  });
  const http = parseAddress(options.http);
  if (once) {
    // The check for outdated encryption keys is skipped with --allow-stale. That flag is meant for a cluster that has lost its quorum,
    // where it is urgent to get any backup at all.
    if (cluster.snapshots.allowStale !== true) await requireCurrentHostKeys(options);
    using cancel = cancelOnSignal();
    const full = await runOnceFromMajority({
      stateDir,
      cluster,
      nats,
      logger,
      progress: progressLine,
      signal: cancel.signal,
    });
    const outputOptions = { output, progress: progressLine };
    const { key } = readSummary('full', full.summary);
    // If the host files cannot be uploaded, the result shows only the full snapshot, and the command fails.
    const files = await hostFiles?.storeBeside(String(key)).catch((error: unknown) => {
      emitFull(cluster, full, outputOptions);
      throw error;
    });
    emitFull(cluster, { summary: full.summary, hostFiles: files }, outputOptions);
    await deleteStoredBacklogs({
      stateDir,
      clusters: () => [cluster],
      identities: async () => identities,
      logger,
      signal: cancel.signal,
    });
    return await v2Check;
  }
  // The rest of this function runs the daemon.
  const notifications = await notificationsFromOptions(options);
  const etcdError = await checkEtcd(cluster);
  if (etcdError !== undefined) {
    logger.warn('etcd-unready', { error: etcdError });
  }
  using _announcement = announceDefaultStorage([cluster], logger);
  const alert = new HostFilesAlert(cluster.name, stateDir);
  // Clear any alert that an earlier run of the daemon left behind.
  await alert.clear();
  // `follow` runs in the background, and uploads the files of this host next to each new full snapshot.
  void hostFiles?.follow(alert);
  const addMetrics = hostFiles === undefined ? undefined : alert.addTo;
  register(stateDir);
  await using monitor = new DaemonMonitor({
    cluster,
    isStandby,
    stateDir,
    notifications,
    logger,
    nats,
    identityFiles: options.identityFile,
    identityCommand: options.identityCommand,
    reach: daemonReach(cluster, identities !== undefined),
  });
  // `limitStop` sets a deadline for the shutdown.
  limitStop(logger);
  const start = (roleOptions = {}): Promise<Daemon> =>
    monitor.startDaemon({
      ...roleOptions,
      stateDir,
      clusters: [cluster],
      restoreRoots: options.restoreRoot ?? [],
      identityFiles: options.identityFile,
      identityCommand: options.identityCommand,
      notifications,
      proofEtcd: options.proofEtcd,
      proofCommand: options.proofCommand,
      metricsCompat: options.metricsCompat,
      addMetrics,
      logger,
      http,
      nats,
    });
  const access = { stateDir, nats, identityFiles: options.identityFile };
  const runAlone = (daemon: Daemon): Promise<boolean> =>
    runUntilSignal(daemon, { logger, announce: { cluster: cluster.name, endpoints: cluster.endpoints } });
  const run = (daemon: Daemon): Promise<boolean> => withCompanion(daemon, access, () => runAlone(daemon));
  if (!isStandby) {
    await run(await start());
    return;
  }
  const addToStandby = (metrics: Metrics): void => {
    addMetrics?.(metrics);
    monitor.addTo(metrics);
  };
  // A console with sign-in needs the daemon's NATS to start, so it runs only while this daemon is active.
  const outlastsFailover = nats === undefined && options.uiAccessFile === undefined;
  const standBy = (): Promise<void> =>
    runWhenElected({
      ...monitor.shared!,
      cluster,
      stateDir,
      http,
      logger,
      identities: () => identitiesAtStart(options, logger),
      hasExternalNats: nats !== undefined,
      addMetrics: addToStandby,
      start,
      run: outlastsFailover ? runAlone : run,
      cancelOnSignal,
    });
  const standby = {
    specOf: (name: string) => (name === cluster.name ? cluster : undefined),
    stop: async () => void process.kill(process.pid, 'SIGTERM'),
  };
  await (outlastsFailover ? withCompanion(standby, { ...access, standbyOf: cluster }, standBy) : standBy());
}
