import { readFileSync, writeFileSync } from 'node:fs';
import { eventually, startNats } from '@etcd-ops/test-kit';
import { expect } from 'vitest';
import { AGE_KEY } from '../../fixture/age-keys.ts';
import { runCli, startProduction, type Production } from '../../fixture/index.ts';
import type { UserShell } from '../../fixture/user-shell.ts';
import { startService, type ServiceProcess } from '../../fleet/run-services.ts';

const SERVICES = ['scheduler', 'scheduler-2', 'watcher', 'uploader', 'garbage-collector', 'maintainer', 'restorer'];
export const WAIT = { timeoutMs: 420_000, intervalMs: 500 };

/** What backs up the cluster of the production fixture. */
export interface Installation {
  production: Production;
  /** Returns the shell of the operator. */
  shell(): UserShell;
  /** The flags with which `status` and `check` reach the services. */
  flags: string[];
  uiFlags(): string[];
  metricsUrl(): Promise<string>;
  natsPid(): number;
  /** Restarts each process that can send notifications, one at a time. */
  restart(): Promise<void>;
  log(): string;
  /** Only a fleet has processes for single services. */
  services?: { kill(name: string): Promise<void>; start(name: string): Promise<void> };
}

/** Three daemons with private NATS servers, of which two stand by. */
export async function startDaemons(owned: AsyncDisposableStack): Promise<Installation> {
  const production = owned.use(await startProduction({ withHeartbeat: true }));
  const { hosts } = production;
  const active = () => hosts.find(({ role }) => role === 'active') ?? production.host('standby');
  return {
    production,
    shell: () => active().shell,
    flags: [],
    uiFlags: () => ['--state-dir', active().stateDir],
    metricsUrl: () => Promise.resolve(`${active().httpUrl}/metrics`),
    natsPid: () => (JSON.parse(readFileSync(`${active().stateDir}/nats.json`, 'utf8')) as { pid: number }).pid,
    async restart() {
      for (const host of hosts) await host.restartDaemon();
    },
    log: () => hosts.map((host) => host.log()).join(''),
  };
}

/** Starts the six services and a second scheduler, on a NATS server with the accounts and permissions from `nats-config`. */
export async function startFleet(owned: AsyncDisposableStack): Promise<Installation> {
  const production = owned.use(await startProduction({ withoutDaemons: true }));
  const { scratch, hosts, client, s3, network, storeEndpoint, webhookUrl } = production;
  await runCli(['nats-config', '--dir', scratch.file('nats'), '--auth', 'password']);
  const passwordFile = (role: string): string => scratch.file('nats', 'users', role, 'password');
  const login = (role: string, prefix = 'NATS') => ({
    [`ETCD_OPS_${prefix}_USER`]: role,
    [`ETCD_OPS_${prefix}_PASSWORD_FILE`]: passwordFile(role),
  });
  const access = { user: 'operator', pass: readFileSync(passwordFile('operator'), 'utf8').trim() };
  const nats = owned.use(
    await startNats({ config: readFileSync(scratch.file('nats', 'accounts.conf'), 'utf8'), access }),
  );
  const shell = production.newSeat('operator', { ...login('operator'), ...login('operator-ops', 'NATS_OPS') });
  const flags = ['--nats', nats.url];
  const cluster = {
    name: 'prod',
    endpoints: hosts.map(({ member }) => member.endpoint),
    tls: { caFile: client.caFile, certFile: client.certFile, keyFile: client.keyFile },
    store: { ...s3.spec, endpoint: storeEndpoint },
    encryption: { recipients: [AGE_KEY.recipient] },
    snapshots: { deltaPeriodMs: 1_000 },
  };
  writeFileSync(scratch.file('clusters.yaml'), JSON.stringify({ clusters: [cluster] }));
  const applied = await shell.run(['apply', '--config', scratch.file('clusters.yaml'), ...flags]);
  expect(applied.exitCode, applied.stderr).toBe(0);

  const notifications = {
    webhook: { url: `${webhookUrl}/notify` },
    heartbeat: { url: `${webhookUrl}/heartbeat` },
    intervalMs: 1_000,
  };
  const running = new Map<string, ServiceProcess>();
  const all: ServiceProcess[] = [];
  const processes = owned.use(new AsyncDisposableStack());
  const start = async (name: string): Promise<void> => {
    const role = name.replace(/-2$/, '');
    await running.get(name)?.stop();
    const service = startService(role, {
      ...network.variables,
      ETCD_OPS_NATS_URL: nats.url,
      ...login(role),
      ...(role === 'restorer' && {
        ...login('restorer-ops', 'NATS_OPS'),
        ETCD_OPS_IDENTITY_FILE: production.identityFile,
      }),
      ETCD_OPS_SCHEDULER_JITTER_MS_MAX: '0',
      ETCD_OPS_SCHEDULER_NOTIFICATIONS: JSON.stringify(notifications),
      ETCD_OPS_STATE_DIR: scratch.file(`state-${name}`),
      ETCD_OPS_SPOOL_DIR: scratch.file(`spool-${name}`),
    });
    running.set(name, processes.use(service));
    all.push(service);
    await service.httpAddress();
  };
  await Promise.all(SERVICES.map(start));
  await production.stored(await eventually(() => hosts[0].keys.revision(), WAIT));
  return {
    production,
    shell: () => shell,
    flags,
    uiFlags: () => [...flags, '--nats-user', 'operator-ops', '--nats-password-file', passwordFile('operator-ops')],
    metricsUrl: async () => `http://${await running.get('scheduler')!.httpAddress()}/metrics`,
    natsPid: () => nats.pid,
    async restart() {
      for (const name of ['scheduler', 'scheduler-2', 'watcher', 'restorer']) await start(name);
    },
    log: () => all.map((service) => service.errors()).join(''),
    services: { kill: async (name) => void (await running.get(name)!.stop('SIGKILL')), start },
  };
}
