import { writeFile } from 'node:fs/promises';
import { eventually, freePorts, tempDir } from '@etcd-ops/test-kit';
import { enterUi } from '../../../console/start-ui.ts';
import { startPrometheus } from '../../../observe/prometheus.ts';
import { Backlog } from '../../oracle/backlog.ts';
import type { Truth } from '../../oracle/reports.ts';
import type { Host } from '../host.ts';
import { startSite } from '../site.ts';
import { HANDOVER_MS, SCRAPE_MS } from './limits.ts';
import { Machines } from './machines.ts';
import { observersOn, rulesObserver, webhookObserver, type Seat } from './observers.ts';
import { OF_OUTAGE, truthsOf, type Stage } from './stage.ts';
import { setUpWorkstation, WORKSTATION } from './workstation.ts';

export const ACTIVE = 'the active host';
export const STANDBY = 'a standby';
/** A takeover after a crash takes up to three minutes. */
export const WAIT = { timeoutMs: 300_000, intervalMs: 250 };
/** `check` fails if the clocks differ by this much (docs/operations/monitoring.md). */
const SKEW_MS_MAX = 60_000;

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
  });
  const newMachine = machines.add('new-machine', { hasCertificates: false });
  const site = await startSite(owned, { host: partsOf('production', 0), through: newMachine() });
  const { host, s3, scratch, webhook } = site;
  const hosts = [host];
  const backlog = owned.use(
    new Backlog('prod', s3.bucket, () => (hosts.find((one) => !one.isMemberDown) ?? host).keys.revision()),
  );
  const { exitCode, stderr } = await site.init(...machines.tlsFlags);
  if (exitCode !== 0) throw new Error(`init has ended with ${exitCode}:\n${stderr}`);
  host.startDaemon();
  await eventually(() => backlog.hasFull && host.role === 'active', WAIT);
  const activeSinceMs = Date.now();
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

  const peers: Host[] = [];
  let lastActive = host;
  const all = (): Host[] => [...hosts, ...peers];
  /** Returns the host whose daemon backs up, or did so last. */
  const active = (): Host => (lastActive = [lastActive, ...all()].find(({ role }) => role === 'active') ?? lastActive);
  const seatsOf = (chosen: Host[]): Seat[] =>
    chosen.filter((one) => !one.isDown).flatMap((one) => seats.get(one) ?? []);
  const stage: Stage = {
    webhook,
    oracle: site.oracle,
    actsFromMs: 0,
    pastTruths: [{ ids: ['no-daemon'], fromMs: 0, untilMs: activeSinceMs }],
    observers: [
      ...observersOn(ACTIVE, () => seatsOf([active()])),
      ...(count > 1 ? observersOn(STANDBY, () => seatsOf(all().filter((one) => one !== active()))) : []),
      ...observersOn(WORKSTATION, () => workstation),
      webhookObserver(webhook),
      rulesObserver(prometheus),
    ],
    truths: () => [...truthsOf(backlog), ...truthsOfHosts(all(), count)],
    views: () => ({ targets: all(), run: (words) => active().run(words) }),
    askStatus: async () => (await active().run(['status'])).stdout,
    async end() {
      await Promise.all(all().map((one) => one.stopDaemon('SIGKILL')));
      return all().map((one) => one.log());
    },
  };
  return { ...site, ...stage, machines, hosts, peers, active, openSeat };
}

function truthsOfHosts(hosts: readonly Host[], members: number): Truth[] {
  const isSkewed = hosts.some(({ clockOffsetMs }) => Math.abs(clockOffsetMs) >= SKEW_MS_MAX - 2_000);
  // The first host of a sole member reaches it on loopback, so as a standby it does not announce itself (docs/internals/FORMAT.md).
  const announced = members === 1 ? hosts.slice(1) : hosts;
  // A handover is the normal work of a standby, so it is no problem until it is late. A host does not hand over to itself.
  const isHandedOver = hosts
    .filter(({ releasedMs }) => Date.now() - releasedMs < HANDOVER_MS)
    .some((released) => announced.some((other) => other !== released && other.role === 'standby'));
  return [
    ...(isHandedOver || hosts.some(({ role }) => role === 'active') ? [] : [{ ids: ['no-daemon'] }]),
    ...hosts.filter(({ role }) => role === 'paused').map(({ name }) => ({ ids: ['no-daemon'], machine: name })),
    // A possible clone writes nothing to the bucket, so the workstation sees only that the uploads have stopped.
    ...(hosts.some((host) => host.isWaitingAsClone) ? [{ ids: ['no-daemon'], machine: 'workstation' }] : []),
    ...(members === 1 && hosts.some(({ isMemberDown }) => isMemberDown) ? [{ ids: OF_OUTAGE }] : []),
    // `check` says that it does not know the age of a full snapshot that is dated in the future (docs/operations/monitoring.md).
    ...(isSkewed ? [{ ids: ['etcd.clock', 'store.clock', 'backup.clock', 'full-old', 'backup.full'] }] : []),
  ];
}
