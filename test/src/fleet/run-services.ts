import type { TempDir } from '@etcd-ops/test-kit';
import { startCli, type RunningCli } from '../fixture/index.ts';
import { metricsPortIn } from '../fixture/metrics-port.ts';

export interface ServiceProcess extends RunningCli {
  readonly name: string;
  /** Returns `127.0.0.1:PORT` of its health and metrics, once it serves them. */
  httpAddress(): Promise<string>;
}

/** Starts one service as a separate process, as a container does. */
export function startService(name: string, environment: Readonly<Record<string, string>>): ServiceProcess {
  const service = startCli(['service', name], { env: { ETCD_OPS_HTTP_HOST: '127.0.0.1', ...environment } });
  const port = (): string | false => metricsPortIn(service.errors()) ?? false;
  return { ...service, name, httpAddress: async () => `127.0.0.1:${await service.until(port)}` };
}

/** Starts the restorer of one host, which writes below `root`. */
export function startRestorer(
  natsUrl: string,
  { pool, root, scratch }: { pool: string; root: string; scratch: TempDir },
): ServiceProcess {
  return startService('restorer', {
    ETCD_OPS_NATS_URL: natsUrl,
    ETCD_OPS_STATE_DIR: scratch.file(`state-${pool}`),
    ETCD_OPS_SPOOL_DIR: scratch.file(`spool-${pool}`),
    ETCD_OPS_RESTORE_ROOTS: root,
    ETCD_OPS_RESTORE_POOL: pool,
  });
}
