import { readRecipients } from '@etcd-ops/core';
import { createLogger, processEnvironment } from '@etcd-ops/service-kit';
import { limitStop } from '../daemon/limit-stop.ts';
import { identitiesAtStart } from '../daemon/identities-at-start.ts';
import { identitiesOf, type IdentityOptions } from '../options/packing-options.ts';
import { terminalLanguage } from '@etcd-ops/texts';
import { reportCheck } from './check-fleet.ts';
import {
  ALONE,
  announceDefaultStorage,
  changedSettings,
  claimStateDir,
  DaemonMonitor,
  followFile,
  natsAccess,
  natsOfFile,
  parseAddress,
  readFleetFile,
  registerDaemon,
  stateDirsOfFile,
  refuseMistakenFolders,
  runUntilSignal,
  warnOfLocalStores,
  warnOfPlainText,
  type Fleet,
} from '@etcd-ops/daemon';
import type { UpOptions } from './up-flags.ts';

/**
 * Runs all services for all clusters in a file, until a signal stops the process. The file is reloaded on SIGHUP, and whenever it changes.
 * `beside` runs something else, such as the web console, for the daemon's lifetime. The default runs nothing.
 */
export async function runUp(options: UpOptions, beside = ALONE): Promise<void> {
  const fleet = await readFleetFile(options.config, options);
  const { settings, clusters } = fleet;
  if (options.check) {
    for (const cluster of clusters) refuseMistakenFolders(cluster);
    await reportCheck(fleet);
    // These two calls only validate: they throw if a setting or a private key is unusable.
    await readStartSettings(options, fleet);
    await identitiesOf(identityOptionsOf(options, fleet));
    return;
  }
  const { http, nats, identityFiles } = await readStartSettings(options, fleet);
  const logger = createLogger({
    level: options.logLevel ?? 'info',
    name: 'etcd-ops',
    pretty: process.stderr.isTTY,
    forPeople: options.verbose === true || options.logLevel !== undefined ? undefined : terminalLanguage(),
    stream: process.stderr,
  });
  for (const cluster of clusters) {
    warnOfPlainText(cluster, logger);
    warnOfLocalStores(cluster, logger);
  }
  using _announcement = announceDefaultStorage(clusters, logger);
  const identityOptions = identityOptionsOf(options, fleet);
  await identitiesAtStart(identityOptions, logger);
  const register = (stateDir: string): void =>
    registerDaemon({ stateDir, clusters: fleet.clusters, nats, identityFiles }, processEnvironment());
  const stateDir = await claimStateDir({
    ...stateDirsOfFile(fleet, options.config),
    given: options.stateDir ?? settings.stateDir,
    clusters: fleet.clusters,
    role: 'daemon',
    logger,
    register,
  });
  register(stateDir);
  // On this daemon's host, a suggested command needs only the cluster name to find the backups.
  await using monitor = new DaemonMonitor({
    stateDir,
    notifications: settings.notifications,
    logger,
    nats,
    identityFiles,
    identityCommand: identityOptions.identityCommand,
    reach: {},
  });
  // Set a deadline for the shutdown.
  limitStop(logger);
  const daemon = await monitor.startDaemon({
    stateDir,
    clusters: fleet.clusters,
    unsized: fleet.unsized,
    restoreRoots: options.restoreRoot ?? settings.restoreRoots ?? [],
    identityFiles,
    identityCommand: identityOptions.identityCommand,
    notifications: settings.notifications,
    proofEtcd: options.proofEtcd,
    proofCommand: options.proofCommand,
    metricsCompat: options.metricsCompat ?? settings.metricsCompat,
    logger,
    http,
    nats,
  });
  using _following = followFile(options.config, {
    daemon,
    logger,
    preset: options.preset,
    needRestart: (editedSettings) => changedSettings(settings, editedSettings, givenByFlag(options)),
  });
  const names = fleet.clusters.map(({ name }) => name);
  await beside(daemon, { stateDir, nats, identityFiles }, () =>
    runUntilSignal(daemon, { logger, announce: { clusters: names, natsUrl: daemon.natsUrl } }),
  );
}

/** Reads the settings and files that the daemon needs, so that mistakes are reported before it starts. */
async function readStartSettings(
  options: UpOptions,
  fleet: Fleet,
): Promise<Pick<Parameters<DaemonMonitor['startDaemon']>[0], 'http' | 'nats' | 'identityFiles'>> {
  const { settings, clusters } = fleet;
  const identityFiles = options.identityFile ?? settings.identityFiles;
  for (const { encryption } of clusters) if (encryption !== undefined) await readRecipients(encryption);
  const http = parseAddress(options.http ?? settings.http ?? '127.0.0.1:0');
  return { http, nats: natsAccess(options) ?? natsOfFile(fleet), identityFiles };
}

/** Returns the options that supply the private keys of encrypted backups. Flags and environment variables override the file. */
function identityOptionsOf(options: UpOptions, { settings }: Fleet): IdentityOptions {
  const identityCommand = options.identityCommand ?? settings.identityCommand;
  const identityFile = options.identityFile ?? settings.identityFiles ?? [];
  return { identityFile, ...(identityCommand === undefined ? {} : { identityCommand }) };
}

/** Returns the names of the file's settings that a flag overrides. Editing those in the file changes nothing, even after a restart. */
function givenByFlag(options: UpOptions): string[] {
  const {
    stateDir,
    http,
    restoreRoot: restoreRoots,
    identityFile: identityFiles,
    identityCommand,
    metricsCompat,
    nats,
  } = options;
  const flags = { stateDir, http, restoreRoots, identityFiles, identityCommand, metricsCompat, nats };
  return Object.entries(flags).flatMap(([name, value]) => (value === undefined ? [] : [name]));
}
