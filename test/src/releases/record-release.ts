/**
 * Records what a release leaves behind, for `releases.e2e.test.ts`. Run it once after each release:
 *
 *     node test/src/releases/record-release.ts <checkout of the release> <its version, such as 0.2>
 *
 * The release's daemon backs up a busy etcd and is killed, so its state directory holds revisions that are in no delta yet.
 * On a busy machine the kill may come before the last compactions are recorded. A restore then keeps more history than the test allows.
 */
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { Random } from '@etcd-ops/core';
import { startEtcd, tempDir } from '@etcd-ops/test-kit';
import { BusyLoad, untilStored, type Checkpoint } from '../restore/busy-load.ts';

/** The file `recorded.json` in an archive; beside it are `backups`, `state`, and the cluster's `last.db`. */
export interface RecordedRelease {
  cluster: string;
  initialCluster: string;
  token: string;
  /** Revisions that the repository has. */
  stored: Checkpoint[];
  /** The cluster's last revision, which only the state directory and `last.db` have. */
  last: Checkpoint;
}

const CLUSTER = 'released';
const TOKEN = 'released';
const [checkout, release] = process.argv.slice(2);
if (checkout === undefined || release === undefined) throw new Error('Name a checkout and its version');

await using scratch = tempDir();
await using etcd = await startEtcd({ version: '3.4', token: TOKEN });
const bucket = scratch.file('backups');
const flags = [`--bucket=${bucket}`, `--cluster-name=${CLUSTER}`, `--state-dir=${scratch.file('state')}`];
const packing = ['--compress-snapshots', '--compression-policy=zstd', '--delta-snapshot-period=5s'];
const daemon = spawn(
  join(checkout, 'bin', 'etcd-ops'),
  ['snapshot', ...flags, ...packing, `--endpoints=${etcd.endpoint}`],
  { stdio: 'inherit' },
);
try {
  await untilStored(bucket, CLUSTER, 1);
  using load = await BusyLoad.open(etcd.endpoint, new Random(1));
  for (let round = 0; round < 4; round++) {
    for (let write = 0; write < 40; write++) await load.write(100_000);
    await untilStored(bucket, CLUSTER, load.revision);
    await load.compact(load.revision - 1);
    await load.checkpoint();
  }
  const stored = [...load.checkpoints];
  for (let write = 0; write < 5; write++) await load.write(100);
  const recorded: RecordedRelease = {
    cluster: CLUSTER,
    initialCluster: etcd.initialCluster,
    token: TOKEN,
    stored,
    last: await load.checkpoint(),
  };
  writeFileSync(scratch.file('recorded.json'), JSON.stringify(recorded));
  await sleep(1_000);
} finally {
  daemon.kill('SIGKILL');
  await once(daemon, 'exit');
}
// The private NATS server ends by itself once its daemon is gone.
await sleep(5_000);
await etcd.etcdctl('snapshot', 'save', scratch.file('last.db'));
const archive = join(import.meta.dirname, 'fixtures', `${release}.tar.gz`);
const content = ['recorded.json', 'backups', 'state', 'last.db'];
// The ids of processes and the address of the server would belong to others when the archive is unpacked.
const ofProcesses = ['daemon.lock.*', 'nats.json', 'nats.conf', 'nats.log', 'nats.pid'].map(
  (name) => `--exclude=${name}`,
);
execFileSync('tar', [...ofProcesses, '--owner=0', '--group=0', '-czf', archive, '-C', scratch.path, ...content]);
