/**
 * Measures the effect on etcd's clients while the daemon uses the same disk as the leader:
 *
 *     TMPDIR=/dev/shm bin/bench shared-disk [--megabytes 500,2000] [--rates 125,30]
 *       [--jobs full,proof] [--random-share 0.25] [--followers DIR]
 *
 * A client begins 25 writes a second, whether or not the earlier ones have ended. `written` and `space` are multiples
 * of the database, and `written` leaves out what the client's writes cost an idle disk.
 * Needs root, FUSE, and free space in TMPDIR of twelve times the size of the database.
 * `--followers` moves the data of the other two members to an idle disk, which frees memory for the etcd of a large test restore.
 *
 * The daemon compresses and encrypts, and uploads to MinIO. The I/O of the etcd that a test restore starts is not throttled, and neither
 * are the daemon's reads while it checks the pages of the database.
 */
import { rm } from 'node:fs/promises';
import { cpus, loadavg } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { EtcdKeys } from '@etcd-ops/etcd-client';
import { JOBS } from './shared-disk/jobs.ts';
import { startSite, type Site } from './shared-disk/site.ts';

const { values } = parseArgs({
  options: {
    megabytes: { type: 'string', default: '500,2000' },
    rates: { type: 'string', default: '125,30' },
    jobs: { type: 'string', default: Object.keys(JOBS).join() },
    'random-share': { type: 'string', default: '0.25' },
    followers: { type: 'string' },
  },
});
const WRITE_EVERY_MS = 40;
const IDLE_MS = 5_000;
const COLUMNS = ['job', 'MB', 'MB/s', 'seconds', 'p99 ms', 'max ms', 'failed', 'elections', 'written', 'space', 'load'];

const names = values.jobs.split(',');
if (names.some((name) => !(name in JOBS))) throw new Error(`The jobs are ${Object.keys(JOBS).join(', ')}`);
console.log(`node ${process.version}, ${cpus().length} x ${cpus()[0]?.model}, ${new Date().toISOString()}`);
printRow(COLUMNS);
for (const megabytes of values.megabytes.split(',').map(Number)) {
  await using stack = new AsyncDisposableStack();
  const randomShare = Number(values['random-share']);
  const { followers } = values;
  const site = await startSite(stack, { followers, databaseBytes: megabytes * 1e6, randomShare });
  await site.write(1);
  await site.compact();
  await site.startDaemon();
  await site.disk.limit(0);
  const idle = await observe(site, () => sleep(IDLE_MS));
  for (const name of names) {
    for (const rate of values.rates.split(',').map(Number)) {
      await measure(site, name, rate, idle.writtenBytes / idle.seconds);
    }
  }
}

async function measure(site: Site, name: string, rate: number, idleBytesPerSecond: number): Promise<void> {
  const job = JOBS[name]!;
  const round = { site, rate, databaseBytes: await sizeOf(site), output: join(site.disk.path, 'output') };
  await job.prepare?.(round);
  await site.makeFirstLead();
  const bytes = await sizeOf(site);
  await site.disk.limit(rate);
  const { seconds, latencies, failed, elections, writtenBytes, peakBytes } = await observe(site, () => job.run(round));
  const felt = [0.99, 1].map((share) => Math.round(latencies[Math.ceil(share * latencies.length) - 1]!));
  const cost = [Math.max(0, writtenBytes - seconds * idleBytesPerSecond), peakBytes].map((part) =>
    (part / bytes).toFixed(2),
  );
  printRow([
    name,
    Math.round(bytes / 1e6),
    rate,
    seconds.toFixed(1),
    ...felt,
    failed,
    elections,
    ...cost,
    loadavg()[0]!.toFixed(1),
  ]);
  for (const path of [round.output, site.elsewhere]) await rm(path, { recursive: true, force: true });
  await site.disk.limit(0);
}

async function observe({ etcd, client, disk }: Site, work: () => Promise<unknown>) {
  // Unlike `client`, this one does not repeat a write that has failed.
  using keys = new EtcdKeys({ endpoints: [etcd.endpoint] });
  const put = { key: Buffer.from('/client'), value: Buffer.alloc(1_000), lease: 0n };
  await keys.write([], [put]);
  const readTerm = async (): Promise<number> => Number((await client.maintenance.status()).raftTerm);
  const before = {
    term: await readTerm(),
    written: disk.writtenBytes(),
    used: disk.usedBytes(),
    ms: performance.now(),
  };
  const writes: Promise<number>[] = [];
  let [failed, peakBytes] = [0, 0];
  const write = async (): Promise<number> => {
    peakBytes = Math.max(peakBytes, disk.usedBytes() - before.used);
    const beganMs = performance.now();
    await keys.write([], [put]).catch(() => failed++);
    return performance.now() - beganMs;
  };
  const writing = setInterval(() => writes.push(write()), WRITE_EVERY_MS);
  await work().finally(() => clearInterval(writing));
  const [seconds, writtenBytes] = [(performance.now() - before.ms) / 1_000, disk.writtenBytes() - before.written];
  const latencies = (await Promise.all(writes)).toSorted((left, right) => left - right);
  return { seconds, latencies, failed, elections: (await readTerm()) - before.term, writtenBytes, peakBytes };
}

async function sizeOf({ client }: Site): Promise<number> {
  return Number((await client.maintenance.status()).dbSize);
}

function printRow([name, ...cells]: (string | number)[]): void {
  console.log(String(name).padEnd(14) + cells.map((cell) => String(cell).padStart(10)).join(''));
}
