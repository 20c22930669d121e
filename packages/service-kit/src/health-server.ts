import { writeFile } from 'node:fs/promises';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { pipeline } from 'node:stream/promises';
import { EtcdOpsError, stretched } from '@etcd-ops/core';
import { processEnvironment } from './config/process-environment.ts';
import type { Logger } from './logger.ts';
import type { Metrics } from './metrics.ts';
import type { Service, ServiceHealth } from './service.ts';

export interface HealthServerOptions {
  /**
   * The address to listen on. The default is 127.0.0.1, because a daemon is not meant to be reached from other hosts. A service process
   * sets the address from ETCD_OPS_HTTP_HOST.
   */
  host?: string;
  /** Port 0 selects a free port. */
  port: number;
  services: readonly Service[];
  metrics: Metrics;
  logger: Logger;
}

export interface HealthServer extends AsyncDisposable {
  readonly host: string;
  readonly port: number;
  readonly url: string;
  close(): Promise<void>;
}

const REQUEST_TIMEOUT_MS = 5_000;
const CONNECTIONS_MAX = 100;

/**
 * Starts the HTTP server for health checks and metrics. `/livez` and `/readyz` respond with 200 or 503, and a JSON object that lists each
 * service. `/healthz` is an alias of `/readyz`, and `/metrics` is for Prometheus. `/readyz?exclude=clusters` checks only the process, and
 * ignores the state of its clusters.
 * @throws EtcdOpsError CONFIG_INVALID when it cannot listen on the address.
 */
export async function startHealthServer(options: HealthServerOptions): Promise<HealthServer> {
  const { host = '127.0.0.1', logger } = options;
  const server = createServer(
    { requestTimeout: stretched(REQUEST_TIMEOUT_MS), headersTimeout: stretched(REQUEST_TIMEOUT_MS) },
    (request, response) => {
      handleRequest(request, response, options).catch((error: unknown) => {
        logger.error('health-request-failed', { error });
        if (!response.headersSent) response.writeHead(500);
        response.end();
      });
    },
  );
  server.maxConnections = CONNECTIONS_MAX;
  await new Promise<void>((resolve, reject) => {
    server.once('error', (cause) =>
      reject(
        new EtcdOpsError('CONFIG_INVALID', {
          message: {
            en: `Cannot listen on ${host}:${options.port} for health and metrics`,
            zh: `无法在 ${host}:${options.port} 上提供健康检查与指标`,
          },
          cause,
        }),
      ),
    );
    server.listen(options.port, host, resolve);
  });
  const { port } = server.address() as AddressInfo;
  logger.info('health-served', { host, port });
  await recordAddress(host, port, logger);
  const close = (): Promise<void> =>
    new Promise((resolve) => {
      server.close(() => resolve());
      server.closeAllConnections();
    });
  const shownHost = host.includes(':') ? `[${host}]` : host;
  return { host, port, url: `http://${shownHost}:${port}`, close, [Symbol.asyncDispose]: close };
}

/** Writes the address to a file for the container image's health check. The entry point (deploy/etcd-ops.sh) sets the file's path. */
async function recordAddress(host: string, port: number, logger: HealthServerOptions['logger']): Promise<void> {
  const path = processEnvironment()['HEALTH_ADDRESS_FILE'];
  if (path === undefined) return;
  await writeFile(path, `${host} ${port}\n`).catch((error: unknown) => {
    logger.warn('health-address-not-recorded', { error });
  });
}

async function handleRequest(
  request: IncomingMessage,
  response: ServerResponse,
  options: HealthServerOptions,
): Promise<void> {
  const [path, query] = (request.url ?? '/').split('?', 2);
  if (request.method !== 'GET' && request.method !== 'HEAD') {
    return send(response, 405, 'text/plain', 'Only GET and HEAD are understood.\n', { allow: 'GET, HEAD' });
  }
  switch (path) {
    case '/livez':
      // `sendHealth` always requires that the services are live, so no further test is needed.
      return sendHealth(response, options.services, () => true);
    case '/readyz':
    case '/healthz': {
      const excludesClusters = new URLSearchParams(query).has('exclude', 'clusters');
      return sendHealth(response, options.services, ({ ready, readyWithoutClusters = ready }) =>
        excludesClusters ? readyWithoutClusters : ready,
      );
    }
    case '/metrics':
      return await sendMetrics(response, options.metrics);
    default:
      return send(response, 404, 'text/plain', 'Try /livez, /readyz or /metrics.\n');
  }
}

function sendHealth(
  response: ServerResponse,
  services: readonly Service[],
  passes: (health: ServiceHealth) => boolean,
): void {
  const reports = services.map((service) => ({ service: service.name, ...service.health() }));
  const isHealthy = reports.every((report) => report.live && passes(report));
  send(
    response,
    isHealthy ? 200 : 503,
    'application/json',
    `${JSON.stringify({ status: isHealthy ? 'ok' : 'failing', services: reports })}\n`,
  );
}

async function sendMetrics(response: ServerResponse, metrics: Metrics): Promise<void> {
  response.writeHead(200, { 'content-type': metrics.registry.contentType, 'cache-control': 'no-store' });
  if (response.req.method === 'HEAD') response.end();
  else await pipeline(metrics.exposition(), response);
}

function send(
  response: ServerResponse,
  status: number,
  type: string,
  body: string,
  headers: Record<string, string> = {},
): void {
  response.writeHead(status, { 'content-type': type, 'cache-control': 'no-store', ...headers });
  response.end(response.req.method === 'HEAD' ? undefined : body);
}
