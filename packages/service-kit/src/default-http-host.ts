import { existsSync } from 'node:fs';
import { processEnvironment } from './config/process-environment.ts';

/** Docker creates the first file, and Podman the second (podman-run(1)). The etcd-ops image has the third under any runtime. */
const CONTAINER_MARKERS = ['/.dockerenv', '/run/.containerenv', '/usr/local/bin/etcd-ops-ready'];

/**
 * Returns the address on which a service serves its health checks and metrics by default. They need no login, so they stay on loopback. In
 * a container, probes and published ports cannot reach loopback. The kubelet sets KUBERNETES_SERVICE_HOST in every container.
 */
export function defaultHttpHost(environment = processEnvironment(), exists = existsSync): string {
  const isContainer = Boolean(environment['KUBERNETES_SERVICE_HOST']) || CONTAINER_MARKERS.some((path) => exists(path));
  return isContainer ? '0.0.0.0' : '127.0.0.1';
}
