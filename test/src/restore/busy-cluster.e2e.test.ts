import { Random } from '@etcd-ops/core';
import { etcdVersions, missingServers, skipFor, startEtcd, tempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { startCli } from '../fixture/index.ts';
import { BusyLoad, storedRevision, untilSampled, untilStored } from './busy-load.ts';
import { judgeRestored } from './judge-restored.ts';

const SEED = Number(process.env['ETCD_OPS_TEST_SEED'] ?? 20_261_226);
/** The number of restores of each cluster. Increase it for a longer drill. */
const RESTORES = Number(process.env['ETCD_OPS_TEST_RESTORES'] ?? 2);
const WRITES = 220;
const VALUE_BYTES = 200_000;
const CLUSTER = 'busy';

const versions = etcdVersions({ withBuilt: true });
/** The oldest reports its quota only in its metrics, the newest in its status. `boot-restored` starts those between. */
const tested = [...new Set([...versions.slice(0, 1), ...versions.slice(-1)])];

/** About 45 MB of changes to 2 MB of keys, with compactions, defragmentations, and phases without either that reach the quota. */
async function run(load: BusyLoad, random: Random, bucket: string): Promise<void> {
  // A daemon that gets no CPU would first see the file when this load has made it large again.
  const defragment = async (): Promise<void> => {
    await load.defragment();
    await untilSampled(bucket, CLUSTER, await load.inspect());
  };
  for (let write = 0; write < WRITES; write++) {
    if (!(await load.write(VALUE_BYTES))) {
      await untilStored(bucket, CLUSTER, load.revision);
      await load.compact(load.revision);
      await defragment();
      await load.disarm();
    }
    // Only what is stored: a compaction ahead of the capture would leave a gap.
    if (random.fraction() < 0.04) await load.compact(await storedRevision(bucket, CLUSTER));
    if (random.fraction() < 0.015) await defragment();
    if (random.fraction() < 0.15 || write === WRITES - 1) await load.checkpoint();
  }
}

test.for(versions.length === 0 ? ['of any version'] : tested)(
  `etcd %s comes back at its size, equal and writable, from random revisions (seed ${SEED})`,
  { timeout: 600_000, ...skipFor(missingServers()) },
  async (version) => {
    const random = new Random(SEED + versions.indexOf(version));
    const quotaBytes = random.integer(10, 20) * 1_000_000;
    await using scratch = tempDir();
    const bucket = scratch.file('backups');
    const repository = ['--bucket', bucket, '--cluster-name', CLUSTER];
    await using etcd = await startEtcd({ version, extraFlags: [`--quota-backend-bytes=${quotaBytes}`] });
    await using daemon = startCli([
      'snapshot',
      ...repository,
      `--endpoints=${etcd.endpoint}`,
      '--delta-snapshot-period=200ms',
    ]);
    await untilStored(bucket, CLUSTER, 1);
    using load = await BusyLoad.open(etcd.endpoint, random);
    await run(load, random, bucket);
    await untilStored(bucket, CLUSTER, load.revision);
    daemon.child.kill('SIGTERM');
    await daemon.result;
    await etcd.kill();

    const { checkpoints } = load;
    const chosen = [checkpoints.at(-1)!, ...Array.from({ length: RESTORES - 1 }, () => random.pick(checkpoints))];
    for (const at of chosen) {
      const judged = await judgeRestored({ bucket, cluster: CLUSTER, version, quotaBytes }, at);
      const facts = JSON.stringify({ quotaBytes, at, judged: [judged.databaseBytes, judged.compactRevision] });
      expect(judged.databaseBytes, facts).toBeLessThanOrEqual(Math.min(at.databaseBytes * 1.25 + 4e6, quotaBytes));
    }
  },
);
