import { setTimeout as delay } from 'node:timers/promises';
import { readConnectionFile } from '@etcd-ops/bus';
import { fillDisk } from './disk.ts';
import type { Fault } from './draw-round.ts';
import type { Site } from './site.ts';

/** A slow server holds each answer back for this long, which is below all timeouts. */
const SLOW_MS = 1_500;
const AWAKE_MS = 100;

/**
 * Starts and ends one fault at its planned times. Restarts whatever it has killed, except a private NATS, which its daemon must restart.
 */
export async function strike({ kind, service, fromSeconds, toSeconds }: Fault, site: Site): Promise<void> {
  await delay(fromSeconds * 1_000);
  const ms = (toSeconds - fromSeconds) * 1_000;
  const during = async (begin: () => unknown, end: () => unknown): Promise<void> => {
    await begin();
    await delay(ms);
    await end();
  };
  const freeze = (send: (signal: NodeJS.Signals) => unknown) =>
    during(
      () => send('SIGSTOP'),
      () => send('SIGCONT'),
    );
  const setStore = (fault: 'refuse' | 'blackHole', isOn: boolean) => () => {
    site.storeProxy.faults[fault] = isOn;
    site.storeProxy.cut();
  };
  const delayStore = (delayMs: number) => () => (site.storeProxy.faults.delayMs = delayMs);
  const { nats } = site;
  const member = site.etcd.members[0]!;
  const name = nats === undefined ? 'daemon' : service;
  const command = site.processes.get(name)!;
  const natsPid = nats?.pid ?? (await readConnectionFile(site.stateDir))?.pid;
  const faults: Record<Fault['kind'], () => Promise<void>> = {
    'store refuses': () => during(setStore('refuse', true), setStore('refuse', false)),
    'store is silent': () => during(setStore('blackHole', true), setStore('blackHole', false)),
    'store is slow': () => during(delayStore(SLOW_MS), delayStore(0)),
    'etcd is slow': () => stutter((signal) => member.signal(signal), ms),
    'etcd down': () =>
      during(
        () => member.kill(),
        () => member.spawn(),
      ),
    'etcd frozen': () => freeze((signal) => member.signal(signal)),
    // NATS does not start on a full disk. Its supervisor tries again when all faults are over.
    'NATS down': () =>
      during(
        () => signalIfThere(natsPid, 'SIGKILL'),
        () => nats?.start().catch(() => undefined),
      ),
    'NATS frozen': () => freeze((signal) => signalIfThere(natsPid, signal)),
    'service down': () =>
      during(
        () => command.stop('SIGKILL'),
        () => site.start(name),
      ),
    'service frozen': () => freeze((signal) => command.child.kill(signal)),
    'NATS disk full': () => fillDisk(site.disks.nats, ms),
    'spool disk full': () => fillDisk(site.disks.spool, ms),
  };
  await faults[kind]();
}

async function stutter(send: (signal: NodeJS.Signals) => unknown, ms: number): Promise<void> {
  for (const endMs = Date.now() + ms; Date.now() < endMs; await delay(AWAKE_MS)) {
    send('SIGSTOP');
    await delay(SLOW_MS);
    send('SIGCONT');
  }
}

/** Starts the processes that have ended by themselves, as systemd or a kubelet would, and returns their names. */
export async function supervise({ nats, processes, start }: Site): Promise<string[]> {
  const ended = [...processes].filter(([, { child }]) => child.exitCode !== null).map(([name]) => name);
  ended.forEach(start);
  if (nats === undefined || signalIfThere(nats.pid, 0)) return ended;
  await nats.start();
  return [...ended, 'NATS'];
}

/** Returns false if another fault has ended the process. */
function signalIfThere(pid: number | undefined, signal: NodeJS.Signals | 0): boolean {
  try {
    return pid !== undefined && process.kill(pid, signal);
  } catch {
    return false;
  }
}
