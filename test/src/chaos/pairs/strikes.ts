import { rm, stat, truncate, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Random } from '@etcd-ops/core';
import { Keys } from '../../fixture/index.ts';
import { refuseWrites } from '../small-disks/churn.ts';
import { system, type Host } from './host.ts';
import type { Fault } from './ledger.ts';
import type { Site } from './site.ts';

interface Scene {
  site: Site;
  /** The host that wrote last. */
  host: Host;
  random: Random;
  findings: string[];
}

/** The free space of a tight disk. It is far below the reserved space, but ample for etcd. */
const TIGHT_BYTES = 450 * 2 ** 20;

const DAMAGES: Record<string, (path: string) => Promise<void>> = {
  'its files are empty': (path) => truncate(path),
  'its files are gone': (path) => rm(path),
  'its files are cut in half': async (path) => await truncate(path, Math.floor((await stat(path)).size / 2)),
  'the files of NATS are overwritten': async (path) => {
    if (path.includes('/jetstream/')) await writeFile(path, Buffer.alloc((await stat(path)).size, 'damage'));
  },
};

/** The functions that inject each fault. If a fault has several variants, its function returns the chosen variant. */
export const STRIKES: Record<Fault, (scene: Scene) => Promise<string | void>> = {
  'store-refuses': async ({ site, random }) => {
    const refused = random.pick(['connections', 'writes']);
    if (refused === 'writes') refuseWrites(site.s3);
    else site.relay.close();
    site.network.isSilent = false;
    site.relay.reset();
    return await Promise.resolve(refused);
  },
  'store-silent': async ({ site }) => {
    site.network.isSilent = true;
    await site.relay.open();
  },
  'disk-tight': async ({ host: { disk } }) => {
    const freeBytes = Number(/\d+/.exec(await system('df', '--block-size=1', '--output=avail', disk))![0]);
    await system('fallocate', '--length', String(freeBytes - TIGHT_BYTES), join(disk, 'syslog'));
  },
  restart: async ({ host, findings }) => {
    if (!(await host.stopDaemon())) findings.push('the daemon has not stopped within the time of its unit');
    await host.startDaemon();
  },
  'power-cut': async ({ site }) => {
    const members = site.members();
    await Promise.all([...site.hosts, ...members].map((one) => one.kill()));
    await Promise.all(members.map((member) => member.restart()));
    await Promise.all(site.hosts.map((host) => host.startDaemon()));
  },
  'state-damaged': async ({ host, random }) => {
    const [variant, damage] = random.pick(Object.entries(DAMAGES));
    await host.kill();
    for (const path of await host.stateFiles()) await damage(path);
    await host.startDaemon();
    return variant;
  },
  'host-lost': async ({ site: { hosts, etcd }, host }) => {
    hosts.splice(hosts.indexOf(host), 1);
    await Promise.all([host.kill(), etcd.members.find(({ name }) => name === host.name)!.kill()]);
  },
  compaction: async ({ site }) => {
    const [member] = site.members();
    if (member === undefined) return;
    const keys = new Keys(member);
    await keys.compact(await keys.revision());
  },
  'etcd-lost': ({ site }) => loseEtcd(site),
};

export async function loseEtcd({ etcd }: Site): Promise<void> {
  await etcd.kill();
  for (const { dataDir } of etcd.members) await rm(dataDir, { recursive: true, force: true });
}

export async function bringStoreBack({ s3, network, relay }: Site): Promise<void> {
  s3.server.faults.clear();
  if (network.isSilent) relay.reset();
  network.isSilent = false;
  await relay.open();
}
