import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { readdirSync, statfsSync } from 'node:fs';
import { join } from 'node:path';
import { openStore, WAL_FILE_BYTES } from '@etcd-ops/core';
import { eventually, findBinary, startEtcd, tempDir } from '@etcd-ops/test-kit';
import { bootRestored, Keys, startDaemon, untilRestorable } from '../../fixture/index.ts';
import { mountDisk, resizeDisk } from '../healing/disk.ts';
import { SHORT_WAL_FLAGS } from './churn.ts';
import { PATIENCE, type Round } from './run-round.ts';

const MIB = 2 ** 20;
/** Each change becomes a delta below 1 MiB, as those of most clusters are. */
const VALUE_BYTES = 900_000;
const WAL_FILES_AFTER_REFUSAL = 2;

/** Lets nothing but a folder of backups fill etcd's disk. Returns the figures of the round, and throws at any finding. */
export async function runOwnStoreRound({ diskMib, natsVersion }: Round): Promise<string> {
  await using dir = tempDir('etcd-ops-own-store-');
  const disk = dir.file('disk');
  await using _disk = await mountDisk(disk, `size=${diskMib}m`);
  await using etcd = await startEtcd({ dataDir: join(disk, 'etcd'), extraFlags: SHORT_WAL_FLAGS });
  const [keys, stateDir, bucket] = [new Keys(etcd), join(disk, 'state'), join(disk, 'backups')];
  const flags = ['--bucket', bucket, '--cluster-name', 'prod'];
  const env = { ETCD_OPS_DISK_RESERVE_BYTES: '', ETCD_OPS_NATS_SERVER: findBinary('nats-server', natsVersion)! };
  await using daemon = await startDaemon([...flags, '--endpoints', etcd.endpoint, '--state-dir', stateDir], {
    stateDir,
    cluster: 'prod',
    env,
  });
  const freeMib = (): number => Math.floor((statfsSync(disk).bavail * statfsSync(disk).bsize) / MIB);
  const walFiles = (): string[] =>
    readdirSync(join(disk, 'etcd'), { recursive: true, encoding: 'utf8' }).filter((name) => name.endsWith('.wal'));
  /** Writes a value, and lets etcd remove an old WAL file, as it does in the days that a store takes to fill a disk. */
  const change = async (): Promise<number> => {
    await keys.compact((await keys.put('value', randomBytes(VALUE_BYTES))) - 1);
    const tick = async () => {
      const revision = await keys.put('tick', '');
      return walFiles().length === 1 && revision;
    };
    return await eventually(tick, { ...PATIENCE, intervalMs: 500 });
  };
  const isStored = (revision: number): Promise<boolean> =>
    daemon.tasks.store(revision).then(
      () => true,
      (error: unknown) => {
        if (!daemon.errors().includes('STORE_FAILED')) throw error;
        return false;
      },
    );
  try {
    let deltas = 0;
    let leastMib = Infinity;
    while (await isStored(await change())) {
      deltas++;
      leastMib = freeMib();
    }
    assert.ok(leastMib >= (2 * WAL_FILE_BYTES) / MIB, `a delta left only ${leastMib} MiB`);
    assert.ok(deltas > 100, `only ${deltas} deltas were stored`);
    const seen = new Set(walFiles());
    for (const limit = seen.size + WAL_FILES_AFTER_REFUSAL; seen.size < limit; await change()) {
      for (const name of walFiles()) seen.add(name);
    }

    await resizeDisk(disk, `size=${2 * diskMib}m`);
    const [store, revision] = [await openStore({ provider: 'Local', bucket }), await keys.put('value', 'last')];
    await eventually(() => daemon.tasks.store(revision).then(() => untilRestorable(store, 'prod', revision)), PATIENCE);
    await using restored = await bootRestored(flags);
    assert.deepEqual(await new Keys(restored).list(), await keys.list());
    return `${deltas} deltas left ${leastMib} MiB free, and etcd then filled ${WAL_FILES_AFTER_REFUSAL} more WAL files`;
  } catch (error) {
    console.log(daemon.errors());
    throw error;
  }
}
