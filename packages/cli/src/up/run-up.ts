import { unwatchFile, watchFile } from 'node:fs';
import { join, resolve } from 'node:path';
import { describeError, encodeClusterName, readRecipients } from '@etcd-ops/core';
import {
  createLogger,
  processEnvironment,
  type Logger,
  type LogLevel,
  type MetricsCompat,
} from '@etcd-ops/service-kit';
import {
  announceDefaultStorage,
  changedSettings,
  type Daemon,
  type Fleet,
  natsAccess,
  registerDaemon,
  type NatsAccess,
  type NatsOptions,
  readFleetFile,
  startLastingDaemon,
} from '@etcd-ops/daemon';
import { parseAddress, runUntilSignal, warnOfPlainText, ALONE } from '../daemon/run-snapshot.ts';
import type { RehearsalOptions } from '../options/rehearsal-options.ts';
import { identitiesAtStart } from '../daemon/identities-at-start.ts';
import { identitiesOf, type IdentityOptions } from '../options/packing-options.ts';
import { UsageError, terminalLanguage } from '@etcd-ops/texts';
import { reportCheck } from './check-fleet.ts';
import type { PresetName } from '@etcd-ops/texts/parse';

const LOOK_PERIOD_MS = 1_000;

export interface UpOptions extends RehearsalOptions, IdentityOptions, NatsOptions {
  config: string;
  preset?: PresetName;
  stateDir?: string;
  http?: string;
  restoreRoot?: string[];
  metricsCompat?: MetricsCompat;
  check: boolean;
  logLevel: LogLevel;
  verbose?: boolean;
}

/** Runs all services for all clusters of a file until a signal arrives. SIGHUP, or a change of the file, applies it again. */
export async function runUp(options: UpOptions, beside = ALONE): Promise<void> {
  const fleet = await readFleetFile(options.config, options);
  const { settings, clusters } = fleet;
  if (options.check) {
    await reportCheck(fleet);
    await startSettings(options, fleet);
    await identitiesOf(keysOf(options, fleet));
    return;
  }
  const { http, nats, identityFiles } = await startSettings(options, fleet);
  const logger = createLogger({
    level: options.logLevel,
    name: 'etcd-ops',
    pretty: process.stderr.isTTY,
    forPeople: options.verbose === true ? undefined : terminalLanguage(),
    stream: process.stderr,
  });
  for (const cluster of clusters) warnOfPlainText(cluster, logger);
  using _announcement = announceDefaultStorage(clusters, logger);
  const keys = keysOf(options, fleet);
  await identitiesAtStart(keys, logger);
  const stateDir = options.stateDir ?? settings.stateDir ?? defaultStateDir(fleet);
  using _register = registerDaemon({ stateDir, nats, identityFiles }, processEnvironment());
  const daemon = await startLastingDaemon({
    stateDir,
    clusters: fleet.clusters,
    restoreRoots: options.restoreRoot ?? settings.restoreRoots ?? [],
    identityFiles,
    identityCommand: keys.identityCommand,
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
    needRestart: (found) => changedSettings(settings, found, givenByFlag(options)),
  });
  const names = fleet.clusters.map(({ name }) => name);
  await beside(daemon, { stateDir, nats, identityFiles }, () =>
    runUntilSignal(daemon, { logger, announce: { clusters: names, natsUrl: daemon.natsUrl } }),
  );
}

/**
 * Reads the settings and files that the daemon needs, so that mistakes are reported before it starts.
 * @throws EtcdOpsError naming the mistake.
 */
async function startSettings(
  options: UpOptions,
  fleet: Fleet,
): Promise<Pick<Parameters<typeof startLastingDaemon>[0], 'http' | 'nats' | 'identityFiles'>> {
  const { settings, clusters } = fleet;
  const identityFiles = options.identityFile ?? settings.identityFiles;
  for (const { encryption } of clusters) if (encryption !== undefined) await readRecipients(encryption);
  const http = parseAddress(options.http ?? settings.http ?? '127.0.0.1:0');
  return { http, nats: natsAccess(options) ?? natsOfFile(fleet), identityFiles };
}

/** Flags and variables come before the file. */
function keysOf(options: UpOptions, { settings }: Fleet): IdentityOptions {
  const identityCommand = options.identityCommand ?? settings.identityCommand;
  const identityFile = options.identityFile ?? settings.identityFiles ?? [];
  return { identityFile, ...(identityCommand === undefined ? {} : { identityCommand }) };
}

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

interface Followed {
  daemon: Daemon;
  logger: Logger;
  preset: PresetName | undefined;
  /** Returns the names of settings that differ from those at the start. */
  needRestart: (found: Fleet['settings']) => string[];
}

/** Applies the clusters of the file when it changes; an invalid file is reported and changes nothing. */
function followFile(path: string, followed: Followed): Disposable {
  let applying: Promise<void> = Promise.resolve();
  const again = (cause: string): void => {
    applying = applying.then(() => reload(path, cause, followed));
  };
  const onSignal = (): void => again('SIGHUP');
  // Polled, because editors, ConfigMaps and rsync replace a file in different ways, and a watch on the old one would miss the change.
  watchFile(path, { interval: LOOK_PERIOD_MS, persistent: false }, (now, before) => {
    if (now.mtimeMs !== before.mtimeMs || now.ino !== before.ino || now.size !== before.size) again('the file changed');
  });
  process.on('SIGHUP', onSignal);
  return {
    [Symbol.dispose]: () => {
      process.off('SIGHUP', onSignal);
      unwatchFile(path);
    },
  };
}

async function reload(path: string, cause: string, { daemon, logger, preset, needRestart }: Followed): Promise<void> {
  try {
    const { clusters, settings } = await readFleetFile(path, { preset });
    const changed = needRestart(settings);
    if (changed.length > 0) logger.warn({ cause, settings: changed }, 'Changed settings need a restart to take effect');
    const changes = await daemon.apply(clusters);
    logger.info({ cause, ...changes }, 'Configuration of the clusters reloaded');
  } catch (error) {
    const problems =
      error instanceof UsageError ? error.problems.map(({ message }) => message) : [describeError(error)];
    logger.error({ cause, path, problems }, 'The clusters were not changed: the file is invalid');
  }
}

export function natsOfFile({ settings: { nats } }: Fleet): NatsAccess | undefined {
  if (nats === undefined) return undefined;
  const { url, tokenFile, user, passwordFile, nkeyFile, credsFile, caFile, certFile, keyFile } = nats;
  return natsAccess({
    nats: typeof url === 'string' ? [url] : url,
    ...(tokenFile === undefined ? {} : { natsTokenFile: tokenFile }),
    ...(user === undefined ? {} : { natsUser: user }),
    ...(passwordFile === undefined ? {} : { natsPasswordFile: passwordFile }),
    ...(nkeyFile === undefined ? {} : { natsNkey: nkeyFile }),
    ...(credsFile === undefined ? {} : { natsCreds: credsFile }),
    ...(caFile === undefined ? {} : { natsCacert: caFile }),
    ...(certFile === undefined ? {} : { natsCert: certFile }),
    ...(keyFile === undefined ? {} : { natsKey: keyFile }),
  });
}

/** Next to the repositories of the first cluster, as in `snapshot`. */
function defaultStateDir({ clusters }: Fleet): string {
  const local = clusters.map(({ store }) => store).find(({ provider }) => provider === 'Local');
  const root = local === undefined ? resolve('.') : local.bucket;
  return join(root, '.etcd-ops', encodeClusterName('up'));
}
