import { hostname } from 'node:os';
import { exitProcess, firstFailure, isEtcdOpsError, usePodLimits } from '@etcd-ops/core';
import type { z } from 'zod';
import { baseSettings, type BaseSettings } from './config/base-settings.ts';
import { loadServiceConfig, unknownVariables, type Environment } from './config/load-config.ts';
import { processEnvironment } from './config/process-environment.ts';
import { connect, connectBuses, type ConnectAs } from './connect-buses.ts';
import { defaultHttpHost } from './default-http-host.ts';
import { startHealthServer } from './health-server.ts';
import { limitsOfPod } from './limits-of-pod.ts';
import { createLogger, type Logger } from './logger.ts';
import { createMetrics } from './metrics.ts';
import { serveCompatMetrics } from './metrics-compat.ts';
import { orCancelled } from './or-cancelled.ts';
import { Redaction } from './redaction.ts';
import { retry } from './retry.ts';
import { runServices } from './run-services.ts';
import { createServiceContext, type ServiceContext } from './service-context.ts';
import type { Service } from './service.ts';
import { listenForSignals } from './signals.ts';

export interface MainOptions<Shape extends z.ZodRawShape> {
  /** The service's name in the container image and in the logs, such as `garbage-collector`. */
  name: string;
  /** The service's own settings, which are read from `ETCD_OPS_*` environment variables in addition to the common settings. */
  settings: z.ZodObject<Shape>;
  create: (context: ServiceContext, settings: z.output<z.ZodObject<Shape>>, connectAs: ConnectAs) => Service;
  /** False for a service whose NATS user may not read the cluster specs. Default: true. */
  readsClusters?: boolean;
  environment?: Environment;
}

/**
 * Runs a service process from start to exit. A service's `main.ts` calls nothing else. The exit codes are:
 * - 0 after a graceful shutdown.
 * - The error's own exit code (see `ERROR_CODES`) when the service failed or could not start.
 * - 1 for a bug or a shutdown timeout.
 * - 143 or 130 when a second signal forced the exit.
 */
export async function runMain<Shape extends z.ZodRawShape>(options: MainOptions<Shape>): Promise<never> {
  const redaction = new Redaction();
  // This logger is replaced once the settings have been read.
  let logger = createLogger({ level: 'info', name: options.name, redaction });
  const stop = new AbortController();
  listenForSignals({
    onDrain: (signalName) => {
      logger.info('draining', { signal: signalName });
      stop.abort();
    },
    onForce: (signalName, exitCode) => {
      logger.warn('exit-forced', { signal: signalName, exitCode });
      exitProcess(exitCode);
    },
  });
  process.on('uncaughtException', (error) => {
    logger.fatal('uncaught-exception', { error });
    exitProcess(1);
  });
  try {
    const environment = options.environment ?? processEnvironment();
    const schema = baseSettings.extend(options.settings.shape);
    // Validate all settings together first, so that every error is reported at once. Then load the common and the service's settings
    // separately, each with its own type.
    loadServiceConfig(environment, schema);
    const common = loadServiceConfig(environment, baseSettings);
    const serviceSettings = loadServiceConfig(environment, options.settings);
    logger = createLogger({
      level: common.logLevel,
      name: options.name,
      pretty: common.logFormat === 'pretty',
      redaction,
    });
    for (const warning of unknownVariables(environment, schema, options.name)) {
      logger.warn('setting-unknown', { warning });
    }
    await runProcess({
      name: options.name,
      common,
      logger,
      redaction,
      signal: stop.signal,
      create: (context, connectAs) => options.create(context, serviceSettings, connectAs),
      readsClusters: options.readsClusters ?? true,
    });
    logger.info('ended');
    exitProcess(0);
  } catch (thrown) {
    const error = firstFailure(thrown);
    // A shutdown during the start is not a failure.
    if (stop.signal.aborted && isEtcdOpsError(error, 'CANCELLED')) exitProcess(0);
    logger.fatal('failed', { error });
    exitProcess(isEtcdOpsError(error) ? error.exitCode : 1);
  }
}

interface ProcessOptions {
  name: string;
  common: BaseSettings;
  logger: Logger;
  redaction: Redaction;
  signal: AbortSignal;
  create: (context: ServiceContext, connectAs: ConnectAs) => Service;
  readsClusters: boolean;
}

async function runProcess(options: ProcessOptions): Promise<void> {
  const { name, common, logger, redaction, signal, create, readsClusters } = options;
  const limits = limitsOfPod(name, common);
  using _limits = limits && usePodLimits(limits);
  const metrics = createMetrics(name);
  serveCompatMetrics(metrics, common.metricsCompat);
  const running: { service?: Service } = {};
  // Serve the health endpoints from the start, so that a process that is waiting for NATS is reported as live but not ready.
  const healthProxy: Service = {
    name,
    run: () => Promise.resolve(),
    health: () => running.service?.health() ?? { live: true, ready: false, detail: 'connecting to NATS' },
  };
  await using _health = await startHealthServer({
    host: common.httpHost ?? defaultHttpHost(),
    port: common.httpPort,
    services: [healthProxy],
    metrics,
    logger,
  });
  await using buses = await connectBuses(common, { name, logger, redaction, signal });
  const { bus, ops } = buses;
  const { stateDir, spoolDir, secretsDir, secretsRefreshMs } = common;
  // With a machine name, the instances of a service check which of them has the credential files for each cluster. Pods that read
  // Kubernetes Secrets all have the same files, so they get no machine name.
  const machine = secretsDir === undefined ? hostname() : undefined;
  const hostSettings = { machine, stateDir, spoolDir, secretsDir, secretsRefreshMs };
  // Creating the context reads the cluster specs from NATS, so it is retried until that works.
  await using context = await orCancelled(
    retry(() => createServiceContext({ bus, ops, logger, metrics, readsClusters, ...hostSettings }), {
      signal,
      onRetry: ({ error, delayMs }) => logger.warn('clusters-awaited', { error, delayMs }),
    }),
    signal,
  );
  running.service = create(context, async (user) => await connect(user, common, { name, logger, redaction, signal }));
  await runServices([running.service], { logger, signal, drainTimeoutMs: common.drainTimeoutMs });
}
