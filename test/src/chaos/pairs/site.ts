/**
 * `init` costs more than the rest of a round. So it runs once, and each round boots copies of its disks and of its bucket.
 * Each site has a network and mounts of its own, in which all ports and paths are those that `init` saw.
 */
import { cp, mkdir, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { deserialize, serialize } from 'node:v8';
import { listWriters, openStore, readInventory, readWriters, restorableRanges } from '@etcd-ops/core';
import { eventually, startEtcd } from '@etcd-ops/test-kit';
import { Keys, startS3Bucket, untilRestorable } from '../../fixture/index.ts';
import { Relay } from '../drill/relay.ts';
import { mountDisk } from '../healing/disk.ts';
import { copyObjects, PATIENT_COMMAND, type Remains } from '../oracle/new-machine.ts';
import { Host, system } from './host.ts';

export interface SiteOptions {
  /** The folder that keeps the state that `init` has set up. */
  folder: string;
  hosts: number;
  renewMs: number | undefined;
}

export type Site = Awaited<ReturnType<typeof startSite>>;

const CLUSTER = 'prod';
const PORTS = { store: 9_000, client: 9_100, peer: 9_200 };
/** The disk size at which the default reserved space reaches its maximum. The image is sparse, so only written data uses disk space. */
const DISK_SIZE = '20G';
/** Rounds share the processor, so a member may be late without being dead. */
const PATIENT_MEMBERS = ['--heartbeat-interval=500', '--election-timeout=5000'];

/** Runs `init` on each host and on a workstation, lets the first daemon work, and shuts all down. */
export async function installSite(options: SiteOptions): Promise<void> {
  const { folder } = options;
  const site = await startSite(options, (image) =>
    system('mkfs.ext4', '-q', '-m0', '-N8192', '-Jsize=4', '-O^resize_inode', '-Enodiscard', image, DISK_SIZE),
  );
  const { hosts, etcd, workstation } = site;
  const [first, keyFile, keys] = [hosts[0]!, join(folder, 'recovery-key.txt'), new Keys(etcd)];
  const store = ['--bucket', 's3://backups', '--store-endpoint', `http://127.0.0.1:${PORTS.store}`];
  await keys.put('/installed', 'not yet');
  for (const [index, host] of hosts.entries()) {
    await host.init([
      ...[...store, '--role', 'host', '--no-start-service', '--cluster-name', CLUSTER],
      ...['--endpoints', etcd.endpoints[index]!, host === first ? '--recovery-key-file' : '--identity-file', keyFile],
    ]);
    // Without a unit, `init` takes a single backup. With one, a further host only stands by, and has no such state.
    if (host !== first) await rm(host.stateDir, { recursive: true, force: true });
  }
  await first.startDaemon();
  await workstation.init([...store, '--role', 'workstation', '--identity-file', keyFile]);
  const revision = await keys.delete('/installed');
  await eventually(() => untilRestorable(site.store, CLUSTER, revision), { ...PATIENT_COMMAND, intervalMs: 1_000 });
  await first.stopDaemon();
  await first.kill();
  await etcd.stop();
  for (const { name, disk } of hosts) {
    await system('umount', disk);
    await system('cp', '--sparse=always', `${disk}.img`, join(folder, name));
  }
  await cp(workstation.disk, join(folder, workstation.name), { recursive: true });
  await writeFile(join(folder, 'bucket'), serialize(copyObjects(site.s3)));
}

/** Starts a copy of the installed site, without its daemons. */
export async function copySite(options: SiteOptions): Promise<Site> {
  const { folder } = options;
  const site = await startSite(options, (image, name) => system('cp', join(folder, name), image));
  await cp(join(folder, site.workstation.name), site.workstation.disk, { recursive: true });
  const objects = deserialize(await readFile(join(folder, 'bucket'))) as Remains['objects'];
  for (const [key, object] of objects) site.s3.bucket.write(key, object);
  return site;
}

/** Nothing here is disposed of, because it all ends with the namespaces of this process. */
async function startSite(
  { folder, hosts: count, renewMs }: SiteOptions,
  makeImage: (path: string, name: string) => Promise<unknown>,
) {
  const root = join(folder, 'site');
  await system('ip', 'link', 'set', 'lo', 'up');
  await mountDisk(root);
  process.env['TMPDIR'] = root;
  const s3 = await startS3Bucket();
  const network = { isSilent: false };
  const relay = new Relay({
    port: PORTS.store,
    target: () => Number(new URL(s3.spec.endpoint).port),
    isCut: () => network.isSilent,
  });
  await relay.open();
  const variables = { ...s3.variables, ...(renewMs !== undefined && { ETCD_OPS_WRITER_RENEW_MS: String(renewMs) }) };
  /** The hosts that are not lost. */
  const hosts: Host[] = [];
  for (let number = 1; number <= count; number++) {
    const [name, disk] = [`cp${number}`, join(root, `cp${number}`)];
    await mkdir(disk);
    await makeImage(`${disk}.img`, name);
    await system('mount', '-o', 'loop', `${disk}.img`, disk);
    hosts.push(new Host(name, disk, variables));
  }
  const etcd = await startEtcd({
    members: hosts.map(({ name, disk }, index) => ({
      name,
      dataDir: join(disk, 'etcd'),
      clientPort: PORTS.client + index,
      peerPort: PORTS.peer + index,
    })),
    fsync: true,
    extraFlags: PATIENT_MEMBERS,
    readyTimeoutMs: PATIENT_COMMAND.timeoutMs,
  });
  const store = await openStore(s3.spec);
  let known = { listing: '', ranges: [] as ReturnType<typeof restorableRanges> };
  return {
    s3,
    store,
    relay,
    network,
    hosts,
    etcd,
    workstation: new Host('workstation', join(root, 'workstation'), s3.variables),
    /** Returns the members that run. */
    members: () => etcd.members.filter(({ running }) => running),
    async restorable() {
      const listing = s3.bucket.keys().join();
      if (listing !== known.listing) known = { listing, ranges: restorableRanges(await readInventory(store, CLUSTER)) };
      return known.ranges;
    },
    /** Returns the host that wrote last, or another one if that is lost. */
    async findWriter(): Promise<Host | undefined> {
      const writers = await readWriters(store, CLUSTER, await listWriters(store, CLUSTER));
      const rank = ({ record }: (typeof writers)[number]): number => Number(record.state === 'writes');
      const [last] = writers.toSorted(
        (left, right) => rank(right) - rank(left) || right.modifiedAtMs - left.modifiedAtMs,
      );
      return hosts.find(({ name }) => name === last?.record.host) ?? hosts[0];
    },
  };
}
