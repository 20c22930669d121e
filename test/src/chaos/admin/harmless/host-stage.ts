import { writeFile } from 'node:fs/promises';
import { eventually, freePorts, tempDir } from '@etcd-ops/test-kit';
import { enterUi } from '../../../console/start-ui.ts';
import { startPrometheus } from '../../../observe/prometheus.ts';
import type { Host } from '../host.ts';
import { startSite } from '../site.ts';
import { Application } from './application.ts';
import { SCRAPE_MS } from './limits.ts';
import { Machines } from './machines.ts';
import { observersOn, rulesObserver, webhookObserver, type Seat } from './observers.ts';
import { Refusal } from './refusal.ts';
import type { Stage } from './stage.ts';
import { StoredChain } from './stored-chain.ts';
import { setUpWorkstation, WORKSTATION } from './workstation.ts';

export const ACTIVE = 'the active host';
export const STANDBY = 'a standby';
/** A takeover after a crash takes up to three minutes. */
export const WAIT = { timeoutMs: 300_000, intervalMs: 250 };

export type HostStage = Awaited<ReturnType<typeof startHosts>>;

/** Sets up a daemon beside each member of an etcd, and a workstation. The standbys get the settings that `init` has written on the first host. */
export async function startHosts(count: number, owned: AsyncDisposableStack) {
  const machines = new Machines(owned.use(tempDir('etcd-ops-machines-')));
  const members = await machines.startEtcd('prod', count, owned);
  const ports = await freePorts(count);
  const partsOf = (name: string, index: number) => ({
    machine: machines.add(name),
    etcd: members[index]!,
    keys: machines.keysOf(members[index]!),
    httpPort: ports[index]!,
    isQuiet: true,
  });
  const newMachine = machines.add('new-machine', { hasCertificates: false });
  const site = await startSite(owned, { host: partsOf('production', 0), through: newMachine() });
  const { host, s3, scratch, webhook } = site;
  const hosts = [host];
  const peers: Host[] = [];
  const all = (): Host[] => [...hosts, ...peers];
  // A peer shares the member of another host, and can stop it too.
  const isServing = ({ etcd }: Host): boolean => !all().some((one) => one.etcd === etcd && one.isMemberDown);
  const application = owned.use(new Application(() => (hosts.find(isServing) ?? host).keys));
  const [chain, refusal, registeredMs] = [new StoredChain('prod', s3.bucket), new Refusal(s3), Date.now()];
  const { exitCode, stderr } = await site.init(...machines.tlsFlags);
  if (exitCode !== 0) throw new Error(`init has ended with ${exitCode}:\n${stderr}`);
  host.startDaemon();
  await eventually(() => chain.read().storedRevision > 0 && host.role === 'active', WAIT);
  const keyFile = scratch.file('key-of-the-team.txt');
  await writeFile(keyFile, site.safe.recoveryKey, { mode: 0o600 });
  for (let index = 1; index < count; index++) {
    const name = `host-${index + 1}`;
    hosts.push(owned.use(await host.addPeer({ name, disk: scratch.file(name), ...partsOf(name, index) })));
    hosts[index]!.startDaemon();
  }

  const seats = new Map<Host, Seat>();
  const openSeat = async (one: Host): Promise<void> => {
    const ui = owned.use(await enterUi(one.start(['ui', '--port', '0'])));
    seats.set(one, { machine: one.name, cluster: 'prod', run: (words) => one.run(words), ui });
  };
  const [workstation, prometheus] = await Promise.all([
    setUpWorkstation({ machines, scratch, s3, clusters: ['prod'], flags: ['--identity-file', keyFile] }, owned),
    startPrometheus(
      ports.map((port) => `127.0.0.1:${port}`),
      SCRAPE_MS,
    ).then((started) => owned.use(started)),
    ...hosts.map(openSeat),
    eventually(() => hosts.slice(1).every(({ role }) => role === 'standby'), WAIT),
  ]);

  let lastActive = host;
  /** Returns the host whose daemon backs up, or did so last. */
  const active = (): Host => (lastActive = [lastActive, ...all()].find(({ role }) => role === 'active') ?? lastActive);
  const seatsOf = (chosen: Host[]): Seat[] =>
    chosen.filter((one) => !one.isDown).flatMap((one) => seats.get(one) ?? []);
  const stage: Stage = {
    webhook,
    oracle: site.oracle,
    actsFromMs: 0,
    observers: [
      ...observersOn(ACTIVE, () => seatsOf([active()])),
      ...(count > 1 ? observersOn(STANDBY, () => seatsOf(all().filter((one) => one !== active()))) : []),
      ...observersOn(WORKSTATION, () => workstation, 'etcd'),
      webhookObserver(webhook),
      rulesObserver(prometheus),
    ],
    moments() {
      const roles = all().map(({ role }) => role);
      const isRunning = roles.some((role) => role !== 'stopped' && role !== 'paused');
      const { ackedRevision, ackedMs } = application;
      return [
        {
          cluster: 'prod',
          atMs: Date.now(),
          registeredMs,
          ackedRevision,
          ackedMs,
          ...chain.read(),
          hasWriter: isRunning,
          hasSender: isRunning,
          isProcessDown: roles.some((role) => role !== 'active' && role !== 'standby'),
          isMemberDown: !hosts.every(isServing),
          refusesUploads: refusal.isOn,
          isClockWrong: all().some(({ clockOffsetMs }) => clockOffsetMs !== 0),
        },
      ];
    },
    views: () => ({ targets: all(), run: (words) => active().run(words) }),
    askStatus: async () => (await active().run(['status'])).stdout,
    async end() {
      await Promise.all(all().map((one) => one.stopDaemon('SIGKILL')));
      return all().map((one) => one.log());
    },
  };
  return { ...site, ...stage, machines, hosts, peers, refusal, active, openSeat };
}
