import { execFileSync } from 'node:child_process';
import { mkdirSync, readdirSync, rmSync, statfsSync, statSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { openStore, readInventory, readRetentionRecords, restorableRanges } from '@etcd-ops/core';
import { QUIET_VARIABLES, startEtcd, tempDir } from '@etcd-ops/test-kit';
import { Keys, runCli, runCliOk, startCli, startS3Bucket, startWebhook, type CliOptions } from '../../fixture/index.ts';
import { mountPrivateDisk } from '../../installed/private-disk.ts';
import type { CommandLine } from './command-lines.ts';

const MIB = 2 ** 20;
const DISK_BYTES = 2_048 * MIB;
/** By default, a tenth of the disk is reserved. A `tight` disk has less free space than that, but enough for three etcd WAL files. */
const FREE_BYTES = { roomy: 600 * MIB, tight: 195 * MIB };
export type Disk = keyof typeof FREE_BYTES;
export const DISKS = Object.keys(FREE_BYTES) as Disk[];
const FILLER = 'filler';
/** The timeout of a command line. Each takes a few seconds unless it hangs. */
const WAIT_MS_MAX = 60_000;
const CLUSTER = 'prod';

/** What a script can rely on after a command. Times and sizes are left out, because they differ from run to run. */
export interface Outcome {
  exit: number | 'waits';
  store: string;
  offsite: string;
  etcd: string;
  defragmented: boolean;
  /** The names in the folder `out`, where lines write their files. */
  written: string;
}

export type Installation = Awaited<ReturnType<typeof install>>;

/** Sets up a host with the `init` of a release. Its etcd shares the disk, and both of its stores are buckets. */
export async function install(main: string) {
  await using owned = new AsyncDisposableStack();
  const disk = owned.use(await mountPrivateDisk(DISK_BYTES));
  const [home, saved] = [disk.outside(disk.path), owned.use(tempDir())];
  const etcd = owned.use(await startEtcd({ dataDir: join(home, 'etcd') }));
  const keys = new Keys(etcd);
  const [first, offsite] = [await startStore(owned), await startStore(owned)];
  const host: CliOptions = {
    through: [
      ...disk.through,
      'env',
      '-u',
      'ETCD_OPS_DISK_RESERVE_BYTES',
      '-u',
      'XDG_STATE_HOME',
      '-u',
      'XDG_CACHE_HOME',
    ],
    env: { HOME: disk.path, TMPDIR: disk.path, ...QUIET_VARIABLES },
  };
  const credentials = saved.file('credentials.json');
  writeFileSync(
    credentials,
    JSON.stringify({ accessKeyID: first.variables.AWS_ACCESS_KEY_ID, secretAccessKey: first.secret }),
  );
  const init = [
    ...['init', '--yes', '--role', 'host', '--cluster-name', CLUSTER, '--endpoints', etcd.endpoint],
    ...['--bucket', 's3://backups', '--store-endpoint', first.spec.endpoint, '--store-credentials-file', credentials],
    ...['--offsite-bucket', 's3://backups', '--offsite-endpoint', offsite.spec.endpoint],
    ...['--offsite-credentials-file', credentials, '--notify-url', owned.use(await startWebhook()).url],
  ];
  await writeHistory(keys, init, (words) => runCliOk(words, { ...host, main }));
  await etcd.stop();
  mkdirSync(join(home, 'out'));
  copyFolder(home, saved.file('home'));
  const storeResets = [await first.save(), await offsite.save()];

  /** Every copy has the same paths and addresses, because the settings and the records name them. */
  const reset = async (): Promise<void> => {
    await etcd.kill();
    for (const name of readdirSync(home)) if (name !== FILLER) rmSync(join(home, name), { recursive: true });
    copyFolder(saved.file('home'), home);
    await Promise.all([etcd.restart(), ...storeResets.map((resetStore) => resetStore())]);
    fillDisk(home, FREE_BYTES.roomy);
  };
  // A defragmentation renames a new file over the database.
  const databaseInode = (): number => statSync(join(home, 'etcd/member/snap/db')).ino;

  const kept = owned.move();
  return {
    /** Runs a line with a program on a fresh copy. `printed` is for the message of a failed comparison. */
    async run(
      { line, hasDaemon }: CommandLine,
      program: string,
      diskState: Disk,
    ): Promise<{ outcome: Outcome; printed: string }> {
      await reset();
      const options = { ...host, main: program };
      await using daemon = hasDaemon ? startCli(['snapshot'], options) : undefined;
      await daemon?.printed('Backing up');
      fillDisk(home, FREE_BYTES[diskState]);
      const inode = databaseInode();
      const { exitCode, stdout, stderr } = await runCli(line.split(' '), { ...options, timeoutMs: WAIT_MS_MAX });
      // Wait for the off-site copy, because a daemon copies a new full snapshot in the background.
      await daemon?.until(async () => (await offsite.countFulls()) === (await first.countFulls()));
      await daemon?.stop();
      const outcome: Outcome = {
        exit: exitCode ?? 'waits',
        store: await first.describe(),
        offsite: await offsite.describe(),
        etcd: await describeEtcd(keys),
        defragmented: databaseInode() !== inode,
        written: readdirSync(join(home, 'out')).toSorted().join(' '),
      };
      return { outcome, printed: stdout + stderr };
    },
    [Symbol.asyncDispose]: () => kept.disposeAsync(),
  };
}

/** Creates full snapshots at revisions 4, 6 and 8, the last with a name. Also leaves 1 MB in etcd that a defragmentation can free. */
async function writeHistory(keys: Keys, init: string[], run: (words: string[]) => Promise<unknown>): Promise<void> {
  await keys.putAll([
    ['/config/mode', 'old'],
    ['/shop/a', '1'],
    ['/shop/b', '2'],
  ]);
  await keys.putAll(Array.from({ length: 10 }, (_, n) => [`/cache/${n}`, 'x'.repeat(130_000)]));
  await keys.deletePrefix('/cache/');
  await run(init);
  await keys.compact(await keys.put('/shop/c', '3'));
  await keys.put('/config/mode', 'new');
  await run(['backup']);
  await keys.deletePrefix('/shop/');
  await keys.put('/config/size', '9');
  await run(['backup', '--name', 'audit']);
}

/** Fills the disk with a file until `freeBytes` remain. A smaller disk would not work, because less space would be reserved on it. */
function fillDisk(folder: string, freeBytes: number): void {
  const path = join(folder, FILLER);
  const { bavail, bsize } = statfsSync(folder);
  const size = statSync(path, { throwIfNoEntry: false })?.size ?? 0;
  const surplus = bavail * bsize - freeBytes;
  if (surplus > 0) execFileSync('fallocate', ['--offset', String(size), '--length', String(surplus), path]);
  else truncateSync(path, size + surplus);
}

function copyFolder(from: string, to: string): void {
  execFileSync('cp', ['-a', '--sparse=always', `${from}/.`, to]);
}

async function describeEtcd(keys: Keys): Promise<string> {
  const { revision, compactRevision } = await keys.hashKV();
  const pairs = (await keys.list()).map(({ key, value }) => `${key}=${value}`);
  return `revisions ${compactRevision}-${revision}; ${pairs.join(' ')}`;
}

async function startStore(owned: AsyncDisposableStack) {
  const bucket = owned.use(await startS3Bucket());
  const store = owned.use(await openStore(bucket.spec));
  const listKeys = async (): Promise<string[]> => (await Array.fromAsync(store.list(''))).map(({ key }) => key);
  return {
    ...bucket,
    /** Returns the function that brings the present objects back. */
    async save() {
      const objects = await Promise.all((await listKeys()).map(async (key) => ({ key, body: await store.get(key) })));
      return async (): Promise<void> => {
        await store.delete(await listKeys());
        await Promise.all(objects.map(({ key, body }) => store.put(key, body)));
      };
    },
    countFulls: async () => (await readInventory(store, CLUSTER)).timelines.flatMap(({ fulls }) => fulls).length,
    async describe(): Promise<string> {
      const inventory = await readInventory(store, CLUSTER);
      const { pins, marks } = await readRetentionRecords(store, CLUSTER);
      const parts = {
        restores: restorableRanges(inventory).map(({ from, to, timeline }) => `${from}-${to}@${timeline}`),
        fulls: inventory.timelines.flatMap(({ fulls }) => fulls.map(({ revision }) => revision)),
        deltas: inventory.timelines.flatMap(({ deltas }) => deltas.map(({ first, last }) => `${first}-${last}`)),
        pins: pins.map(({ record }) => String(record.revision)).toSorted(),
        marks: marks.length === 0 ? [] : [marks.length],
      };
      return Object.entries(parts)
        .flatMap(([name, values]) => (values.length === 0 ? [] : `${name} ${values.join(' ')}`))
        .join('; ');
    },
  };
}
