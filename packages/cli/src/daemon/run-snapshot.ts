import type { ClusterSpec } from '@etcd-ops/bus';
import { EtcdOpsError, exitProcess, readRecipients } from '@etcd-ops/core';
import { parseEndpoint } from '@etcd-ops/etcd-client';
import {
  createLogger,
  listenForSignals,
  processEnvironment,
  type Logger,
  type LogLevel,
  type MetricsCompat,
} from '@etcd-ops/service-kit';
import type { NotifyOptions } from '../options/alarm-options.ts';
import type { WithFilesOptions } from '../options/host-files-options.ts';
import { type IdentityOptions } from '../options/packing-options.ts';
import type { RehearsalOptions } from '../options/rehearsal-options.ts';
import { cancelOnSignal } from '../output/cancel-on-signal.ts';
import { ProgressLine, type ProgressMode } from '../output/progress-line.ts';
import {
  announceDefaultStorage,
  checkEtcd,
  type Daemon,
  HostFilesAlert,
  natsAccess,
  type NatsOptions,
  registerDaemon,
  startLastingDaemon,
  stateDirectory,
  warnOfV2Keys,
  type RegisteredDaemon,
  HostFilesBackup,
  runOnceFromMajority,
  runWhenElected,
} from '@etcd-ops/daemon';
import { identitiesAtStart } from './identities-at-start.ts';
import { clusterFromOptions, type ClusterOptions } from './cluster-from-options.ts';
import { emitFull } from './emit-full.ts';
import { notificationsFromOptions } from './notifications-from-options.ts';
import { terminalLanguage } from '@etcd-ops/texts';

export interface SnapshotOptions
  extends RehearsalOptions, ClusterOptions, IdentityOptions, WithFilesOptions, NotifyOptions, NatsOptions {
  stateDir?: string;
  http: string;
  restoreRoot?: string[];
  once?: boolean;
  standby?: boolean;
  output?: 'table' | 'json';
  progress?: ProgressMode;
  metricsCompat?: MetricsCompat;
  logLevel?: LogLevel;
  verbose?: boolean;
}

/** Runs something else, such as the console, for as long as `run` lasts. */
export type Beside = (
  daemon: Daemon,
  place: Pick<RegisteredDaemon, 'stateDir' | 'nats' | 'identityFiles'>,
  run: () => Promise<void>,
) => Promise<void>;

export const ALONE: Beside = async (_daemon, _place, run) => await run();

/** Runs the daemon until SIGTERM or SIGINT; a second signal forces the exit. */
export async function runSnapshot(options: SnapshotOptions, beside = ALONE): Promise<void> {
  const cluster = clusterFromOptions(options);
  const { output = 'table', progress = 'auto', once = false } = options;
  const line = new ProgressLine(process.stderr, progress);
  const isInteractive = once && process.stderr.isTTY;
  const logger = createLogger({
    level: options.logLevel ?? (isInteractive ? 'warn' : 'info'),
    name: 'etcd-ops',
    pretty: process.stderr.isTTY,
    forPeople: options.verbose === true ? undefined : terminalLanguage(),
    stream: isInteractive ? line.aside() : process.stderr,
  });
  warnOfPlainText(cluster, logger);
  const v2 = warnOfV2Keys(cluster, logger);
  // Report a typing error in a key now, not at the first backup.
  if (cluster.encryption !== undefined) await readRecipients(cluster.encryption);
  const identities = await identitiesAtStart(options, logger);
  using hostFiles = await HostFilesBackup.open(options, { cluster, identities, logger });
  const http = parseAddress(options.http);
  const nats = natsAccess(options);
  const stateDir = options.stateDir ?? stateDirectory(options);
  if (once) {
    using cancel = cancelOnSignal();
    const full = await runOnceFromMajority({ stateDir, cluster, nats, logger, progress: line, signal: cancel.signal });
    const audience = { output, progress: line };
    // If the files of the host cannot be stored, the result names the full alone, and the command fails.
    const files = await hostFiles?.storeBeside(String(full.summary['key'])).catch((error: unknown) => {
      emitFull(cluster, full, audience);
      throw error;
    });
    emitFull(cluster, files === undefined ? full : { summary: { ...full.summary, hostFiles: files } }, audience);
    return await v2;
  }
  const notifications = await notificationsFromOptions(options);
  const waitsFor = await checkEtcd(cluster);
  if (waitsFor !== undefined) {
    logger.warn({ error: waitsFor }, 'etcd cannot be backed up yet; the daemon starts and retries until it can');
  }
  using _announcement = announceDefaultStorage([cluster], logger);
  const alert = new HostFilesAlert(cluster.name, stateDir);
  // An earlier daemon may have left one.
  await alert.clear();
  void hostFiles?.follow(alert);
  const addMetrics = hostFiles === undefined ? undefined : alert.addTo;
  using _register = registerDaemon({ stateDir, nats, identityFiles: options.identityFile }, processEnvironment());
  const start = (): Promise<Daemon> =>
    startLastingDaemon({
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
  const run = (daemon: Daemon): Promise<void> =>
    beside(daemon, { stateDir, nats, identityFiles: options.identityFile }, () =>
      runUntilSignal(daemon, { logger, announce: { cluster: cluster.name, endpoints: cluster.endpoints } }),
    );
  if (options.standby !== true) return await run(await start());
  await runWhenElected({ cluster, stateDir, http, logger, addMetrics, start, run, cancelOnSignal });
}

export interface RunOptions {
  logger: Logger;
  /** Fields of the log line that reports the daemon as running. */
  announce: object;
}

/** Runs until a signal arrives; a second one forces the exit. */
export async function runUntilSignal(
  daemon: Pick<Daemon, 'ended' | 'httpPort' | 'stop'>,
  { logger, announce }: RunOptions,
): Promise<void> {
  const stopListening = listenForSignals({
    onDrain: (signal) => {
      logger.info({ signal }, 'Draining; storing the last delta');
      void daemon.stop();
    },
    onForce: (_, exitCode) => exitProcess(exitCode),
  });
  // Only after the listeners are set: a script may wait for this line and send the signal at once.
  logger.info({ ...announce, httpPort: daemon.httpPort }, 'Backing up');
  try {
    await daemon.ended;
  } finally {
    await daemon.stop();
    stopListening();
  }
}

/** Endpoints without a scheme use TLS if certificates are given; without certificates, everything is sent unencrypted. */
export function warnOfPlainText(cluster: ClusterSpec, logger: Logger): void {
  const plain = cluster.endpoints.filter((endpoint) => !parseEndpoint(endpoint, cluster.tls).secure);
  if (plain.every(isLoopback)) return;
  logger.warn(
    { cluster: cluster.name, endpoints: plain },
    'The connection to etcd is not encrypted: write https:// or give --cacert, --cert and --key',
  );
}

function isLoopback(endpoint: string): boolean {
  return /^(?:http:\/\/)?(?:localhost|127\.[\d.]+|\[::1\])(?::|$)/.test(endpoint);
}

export function parseAddress(address: string): { host: string; port: number } {
  const separator = address.lastIndexOf(':');
  const port = Number(address.slice(separator + 1));
  if (separator < 1 || !Number.isInteger(port) || port < 0 || port > 65_535) {
    throw new EtcdOpsError('USAGE', {
      message: { en: `--http ${address} is not host:port`, zh: `--http ${address} 不是 host:port 的形式` },
      remedy: {
        en: 'Write it as 127.0.0.1:9100; port 0 takes any that is free.',
        zh: '请写成 127.0.0.1:9100；端口 0 表示任一空闲端口。',
      },
    });
  }
  return { host: address.slice(0, separator).replace(/^\[(.*)\]$/, '$1'), port };
}
