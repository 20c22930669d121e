import { rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import type { Random } from '@etcd-ops/core';
import { eventually, startEtcd } from '@etcd-ops/test-kit';
import { UserShell, type CliResult } from '../../../fixture/index.ts';
import { PATIENT_COMMAND } from '../../oracle/new-machine.ts';
import type { Oracle } from '../../oracle/oracle.ts';
import type { Host } from '../host.ts';
import { WAIT, type HostStage } from './host-stage.ts';
import type { Act } from './stage.ts';

/** The path of an earlier release's `etcd-ops`. Without it, the drill tests no upgrades. */
export const EARLIER_RELEASE = process.env['ETCD_OPS_TEST_EARLIER_RELEASE'];
/** The largest clock skew that counts as harmless. S3 rejects a host whose clock is off by 15 minutes. */
const SKEW_SECONDS_MAX = 600;
/** The time that a daemon needs to start and upload deltas, or to become a standby. */
const RUN_MS = 40_000;

/** The harmless acts on hosts. Each strikes the active host, unless its name says otherwise. */
export const HOST_ACTS = {
  reboot: ({ active }) => active().whileDown(() => delay(5_000)),
  'cut-power': cutPower,
  'restart-daemon': ({ active }) => restart(active(), 'SIGTERM'),
  'kill-daemon': ({ active }) => restart(active(), 'SIGKILL'),
  'pause-daemon': ({ active }, random) => active().pauseDaemon(random.integer(20, 90) * 1_000),
  'restart-member': ({ active }) => active().whileMemberDown(() => delay(5_000)),
  'manual-backup': async ({ active }) => requireSuccess(await active().run(['snapshot', '--once'])),
  rehearse,
  'set-clock-back': ({ active, oracle }, random) => skew(active(), oracle, -random.integer(20, SKEW_SECONDS_MAX)),
  'set-clock-ahead': ({ active, oracle }, random) => skew(active(), oracle, random.integer(20, SKEW_SECONDS_MAX)),
  'recreate-container': ({ active }, random) => recreate(active(), random, { hasVolume: true }),
  'recreate-without-volume': ({ active }, random) => recreate(active(), random, { hasVolume: false }),
  'fail-over': failOver,
  upgrade,
} satisfies Record<string, Act<HostStage>>;

/** The harmless acts that need standbys. */
export const STANDBY_ACTS = {
  'hand-over': handOver,
  'restart-standby': ({ hosts, active }, random) =>
    restart(random.pick(hosts.filter((host) => host !== active())), random.pick(['SIGTERM', 'SIGKILL'] as const)),
  'restart-all-members': async ({ hosts }) => {
    for (const host of hosts) await host.whileMemberDown(() => delay(5_000));
  },
} satisfies Record<string, Act<HostStage>>;

async function restart(host: Host, signal: NodeJS.Signals): Promise<void> {
  await host.stopDaemon(signal);
  host.startDaemon();
}

/** If there are standbys, the power stays off until one of them has taken over. */
async function cutPower({ active, hosts, machines }: HostStage): Promise<void> {
  const host = active();
  await host.whilePowerIsCut(async () => {
    await (hosts.length > 1 ? eventually(() => active() !== host, WAIT) : delay(5_000));
    machines.renewBootId(host.name);
  });
}

/** Stops the active daemon until a standby has taken over. */
async function handOver({ active }: HostStage): Promise<string> {
  await eventually(() => active().role === 'active', WAIT);
  const host = active();
  await host.stopDaemon();
  await eventually(() => active() !== host, WAIT);
  host.startDaemon();
  return `from ${host.name} to ${active().name}`;
}

async function skew(host: Host, oracle: Oracle, seconds: number): Promise<string> {
  oracle.noteClock(seconds * 1_000);
  await host.setClock(seconds * 1_000);
  return `the clock is off by ${seconds} s`;
}

async function recreate(host: Host, random: Random, { hasVolume }: { hasVolume: boolean }): Promise<void> {
  await host.stopDaemon();
  if (!hasVolume) await rm(join(host.home, '.local', 'state'), { recursive: true, force: true });
  host.container = `container-${random.integer(1, 1_000_000)}`;
  host.startDaemon();
}

/** Stops the daemon for long enough that a standby with a wrong clock takes over. */
async function failOver(stage: HostStage, random: Random): Promise<string> {
  const { hosts, peers, owned, scratch, oracle, machines } = stage;
  const host = stage.active();
  const name = `peer-${peers.length + 1}`;
  // The peer has no member of its own, so it reaches the sole member as any other machine would.
  const endpoint = hosts.length === 1 ? machines.advertisedUrlOf(host.etcd) : undefined;
  const peer = owned.use(await host.addPeer({ name, disk: scratch.file(name), machine: machines.add(name) }, endpoint));
  peers.push(peer);
  const note = await skew(peer, oracle, random.integer(-SKEW_SECONDS_MAX, SKEW_SECONDS_MAX));
  peer.startDaemon();
  await Promise.all([stage.openSeat(peer), delay(RUN_MS)]);
  await host.stopDaemon(random.pick(['SIGTERM', 'SIGKILL'] as const));
  await delay(RUN_MS);
  host.startDaemon();
  return note;
}

/** Lets the earlier release work on the state and the backups, and then replaces it. */
async function upgrade({ active }: HostStage): Promise<void> {
  const host = active();
  if (EARLIER_RELEASE === undefined) throw new Error('An upgrade needs ETCD_OPS_TEST_EARLIER_RELEASE.');
  for (const executable of [EARLIER_RELEASE, undefined]) {
    await host.stopDaemon();
    host.executable = executable;
    host.startDaemon();
    await delay(RUN_MS);
  }
}

/** Runs a recovery drill: restores the backups on a spare host, and tries to set up that host with the production cluster's name. */
async function rehearse({ host, scratch, s3, safe, machines }: HostStage): Promise<void> {
  const [dataDir, keyFile] = [scratch.file('rehearsed'), scratch.file('from-the-safe.txt')];
  await rm(dataDir, { recursive: true, force: true });
  await writeFile(keyFile, safe.recoveryKey, { mode: 0o600 });
  const alone = ['--initial-cluster', 'default=http://localhost:2380', '--initial-cluster-token', 'spare'];
  requireSuccess(await host.run(['restore', '--data-dir', dataDir, ...alone]));
  await using etcd = await startEtcd({ dataDir, name: 'default' });
  const { stderr } = await new UserShell(scratch.file('spare'), s3.variables).run(
    [
      ...['init', '--yes', '--overwrite', '--role', 'host', '--cluster-name', 'prod', '--endpoints', etcd.endpoint],
      ...['--bucket', 's3://backups', '--store-endpoint', s3.spec.endpoint, '--identity-file', keyFile],
      ...['--config', scratch.file('spare', 'config.yaml')],
    ],
    { ...PATIENT_COMMAND, through: machines.add('spare')() },
  );
  if (!stderr.includes('does not continue the backups')) {
    throw new Error(`init has not refused a rehearsal:\n${stderr}`);
  }
}

function requireSuccess({ exitCode, stderr }: CliResult): void {
  if (exitCode !== 0) throw new Error(`exit ${exitCode}\n${stderr}`);
}
