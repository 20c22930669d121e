import type { RestoreAnswer } from '@etcd-ops/bus';
import { DeltaEncoder, deltaKey, LocalStore, readInventory, RowBlock, RowBlockBuilder } from '@etcd-ops/core';
import { rowsOfHistory } from '@etcd-ops/core/testing';
import { missingServers, skipFor, startEtcd, tempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { Keys, Repository, runCli, startDaemon } from '../fixture/index.ts';

/** Stores a delta in which revision 2 writes the key `lost`, as a previous host captured it a minute ago. */
async function uploadLate({ bucket, cluster }: Repository): Promise<void> {
  const store = new LocalStore(bucket);
  const { clusterId } = (await readInventory(store, cluster)).timelines[0]!.fulls[0]!.manifest;
  const encoder = new DeltaEncoder({ clusterId: BigInt(`0x${clusterId}`), timeline: 1, epoch: '0'.repeat(32) });
  const [rows, lastObservedMs] = [new RowBlockBuilder(), Date.now() - 60_000];
  rows.append(2, 0, false, rowsOfHistory([[{ key: 'lost' }]])[0]!.value);
  encoder.addRows(RowBlock.parse(rows.take()));
  encoder.addTime(2, lastObservedMs);
  await store.put(deltaKey({ cluster, timeline: 1, first: 2, last: 2, lastObservedMs }), encoder.finish().bytes);
}

test('a late upload is restored only by choice', skipFor(missingServers()), async () => {
  await using scratch = tempDir();
  await using etcd = await startEtcd();
  const [repository, keys] = [new Repository(scratch.file('backups')), new Keys(etcd)];
  const flags = [...repository.flags, '--endpoints', etcd.endpoint];
  await using daemon = await startDaemon([...flags, '--restore-root', scratch.path], { stateDir: repository.stateDir });
  await repository.reaches(1);
  await keys.put('kept', 'first');
  await daemon.tasks.store(await keys.put('kept', 'second'));
  await uploadLate(repository);

  /** Runs a command that must be refused, and returns the arguments of the commands that it prints. */
  const offered = async (...command: string[]): Promise<string[][]> => {
    const { exitCode, stderr } = await runCli([...command, '--revision', '2']);
    expect(exitCode, stderr).toBe(11);
    return [...stderr.matchAll(/`etcd-ops ([^`]+)`/g)].map(([, line]) => line!.split(' '));
  };
  const read: string[] = [];
  for (const command of await offered('get', 'a', 'z', ...repository.flags)) read.push((await runCli(command)).stdout);
  expect(read.map((text) => [text.includes('first'), text.includes('lost')])).toEqual([
    [true, false],
    [false, true],
  ]);

  const ask = async (fields: object): Promise<RestoreAnswer> =>
    (await daemon.tasks.bus.nc.request('etcdops.restore', JSON.stringify(fields), { timeout: 120_000 })).json();
  const { error } = await ask({ cluster: repository.cluster, revision: 2, dataDir: scratch.file('data'), wait: true });
  expect(error).toMatchObject({ code: 'PROOF_FAILED', choices: [{ revision: 2 }, { revision: 2 }] });
  expect(await ask(error!.choices![1]!.request!)).toMatchObject({ state: 'done', summary: { revision: 2 } });

  await repository.json(['backup', '--endpoints', etcd.endpoint]);
  const [rollback] = await offered('rollback', 'kept', '--yes', ...flags);
  expect(await runCli(rollback!)).toMatchObject({ exitCode: 0 });
  expect((await runCli(['get', 'kept', ...repository.flags])).stdout).toContain('first');
});
