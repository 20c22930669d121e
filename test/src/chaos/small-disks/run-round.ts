import assert from 'node:assert/strict';
import { appendFileSync, rmSync, statfsSync } from 'node:fs';
import { join } from 'node:path';
import { openStore } from '@etcd-ops/core';
import { eventually, faultProxy, findBinary, startEtcd, tempDir } from '@etcd-ops/test-kit';
import {
  bootRestored,
  Keys,
  runCli,
  startDaemon,
  startS3Bucket,
  startWebhook,
  untilRestorable,
} from '../../fixture/index.ts';
import { mountDisk } from '../healing/disk.ts';
import { after, churn, refuseWrites, SHORT_WAL_FLAGS } from './churn.ts';

export interface Round {
  diskMib: number;
  store: 'is away' | 'refuses writes' | 'shares the disk';
  hasNeighbour: boolean;
  natsVersion: string;
}

const MIB = 2 ** 20;
/** Under this load, etcd has up to four WAL files and a small database. */
const ETCD_MIB = 320;
const NEIGHBOUR_STEP_MIB = 20;
export const PATIENCE = { timeoutMs: 300_000, intervalMs: 3_000 };
const READS = [
  ['get', 'round'],
  ['history', 'round'],
  ['verify', '--prove'],
];

/** Returns the figures of a round. It throws at the first write that fails, and at any other finding. */
export async function runRound(round: Round): Promise<string> {
  await using dir = tempDir('etcd-ops-small-disk-');
  const disk = dir.file('disk');
  await using _disk = await mountDisk(disk, `size=${round.diskMib}m`);
  await using etcd = await startEtcd({ dataDir: join(disk, 'etcd'), extraFlags: SHORT_WAL_FLAGS });
  await using s3 = await startS3Bucket();
  await using proxy = await faultProxy(s3.spec.endpoint);
  await using webhook = await startWebhook();
  const [keys, stateDir, flags] = [new Keys(etcd), join(disk, 'state'), [...s3.flags, '--cluster-name', 'prod']];
  const env = {
    ETCD_OPS_DISK_RESERVE_BYTES: '',
    ETCD_OPS_NATS_SERVER: findBinary('nats-server', round.natsVersion)!,
    TMPDIR: disk,
    XDG_CACHE_HOME: disk,
  };
  await churn(keys, after(3));
  await using daemon = await startDaemon(
    [
      ...flags.map((word) => (word === s3.spec.endpoint ? proxy.url : word)),
      ...['--endpoints', etcd.endpoint, '--state-dir', stateDir, '--delta-snapshot-period', '2s'],
      ...['--notify-url', webhook.url],
    ],
    { stateDir, cluster: 'prod', env },
  );
  let leastMib = Infinity;
  using _gauge = setInterval(() => {
    const { bavail, bsize } = statfsSync(disk);
    leastMib = Math.min(leastMib, Math.floor((bavail * bsize) / MIB));
  }, 50);
  try {
    if (round.store === 'is away') proxy.faults.refuse = true;
    else refuseWrites(s3);
    proxy.cut();
    let bytes = await churn(keys, () =>
      /full, except for the space that is reserved|waiting-changes-dropped/.test(daemon.errors()),
    );
    let leftMib = round.hasNeighbour ? round.diskMib - ETCD_MIB : 0;
    bytes += await churn(keys, () => {
      if ((leftMib -= NEIGHBOUR_STEP_MIB) >= 0) {
        appendFileSync(join(disk, 'other'), Buffer.alloc(NEIGHBOUR_STEP_MIB * MIB));
      }
      return leftMib < 0;
    });
    const [moreBytes, refused] = await Promise.all([churn(keys, after(30)), readPast(flags, env)]);
    await eventually(() => webhook.calls.some(({ body }) => body.includes('The disk that contains')), PATIENCE);

    rmSync(join(disk, 'other'), { force: true });
    proxy.faults.refuse = false;
    s3.server.faults.clear();
    const [store, revision] = [await openStore(s3.spec), await keys.put('round', 'last')];
    await eventually(() => untilRestorable(store, 'prod', revision), PATIENCE);
    await store.close?.();
    await using restored = await bootRestored(flags);
    assert.deepEqual(await new Keys(restored).list(), await keys.list());
    assert.match((await runCli(['status', ...flags, '--state-dir', stateDir, '-o', 'json'], { env })).stdout, /"gap"/);
    const waiting = daemon.errors().includes('waiting-changes-dropped') ? 'dropped' : 'kept';
    return `etcd took ${(bytes + moreBytes) / 1e6} MB with at least ${leastMib} MiB free; the waiting changes were ${waiting}; ${refused} commands refused`;
  } catch (error) {
    console.log(daemon.errors());
    throw error;
  }
}

/** Returns how many of the commands refused. */
async function readPast(flags: readonly string[], env: Record<string, string>): Promise<number> {
  let refused = 0;
  for (const words of READS) {
    const { exitCode, stderr } = await runCli([...words, ...flags], { env });
    if (exitCode === 0) continue;
    assert.match(stderr, /--(?:temp|cache)-dir/);
    refused++;
  }
  return refused;
}
