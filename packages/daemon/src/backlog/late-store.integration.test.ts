import { renameSync, rmSync, symlinkSync } from 'node:fs';
import { clusterSpecSchema, fleetId, flushEvents, lastEvent, readStreamFiles, TASKS_STREAM } from '@etcd-ops/bus';
import { endWriter, EtcdOpsError, restorableRanges } from '@etcd-ops/core';
import { TestRepository } from '@etcd-ops/core/testing';
import { EtcdKeys } from '@etcd-ops/etcd-client';
import { testLogger } from '@etcd-ops/service-kit/testing';
import { eventually, missingServers, QUIET_SCHEDULE, skipFor, startEtcd, tempDir } from '@etcd-ops/test-kit';
import { describe, expect, test } from 'vitest';
import { rowsOf } from '../roles/testing/backlog.ts';
import { startLastingDaemon } from '../run/lasting-daemon.ts';
import { openPrivateBus } from '../run/private-store.ts';
import { readSetAsideProblems } from '../run/set-aside.ts';
import { startDaemon, type Daemon, type DaemonOptions } from '../run/start-daemon.ts';

const WAIT = { timeoutMs: 40_000 };

/** Returns a host whose daemon has uploaded revision 2, and has stopped with the revisions 3 to 5 in its backlog. */
async function hostWithBacklog(signal: AbortSignal) {
  await using starting = new AsyncDisposableStack();
  const dir = starting.use(tempDir());
  const { endpoints } = starting.use(await startEtcd());
  const keys = starting.use(new EtcdKeys({ endpoints }, { signal }));
  const bucket = dir.file('store');
  const repository = new TestRepository(bucket);
  const cluster = clusterSpecSchema.parse({
    version: 1,
    name: 'test',
    endpoints,
    store: { provider: 'Local', bucket },
    snapshots: { schedule: QUIET_SCHEDULE, deltaPeriodMs: 1_000 },
    proof: { schedule: QUIET_SCHEDULE },
  });
  const optionsOf = (host: string): DaemonOptions => ({
    stateDir: dir.file(host),
    clusters: [cluster],
    restoreRoots: [],
    logger: testLogger(host),
    http: { host: '127.0.0.1', port: 0 },
  });
  let head = 1;
  const writeUpTo = async (revision: number, daemon?: Daemon): Promise<void> => {
    for (; head < revision; head++) {
      await keys.write([], [{ key: Buffer.from('k'), value: Buffer.from('v'), lease: 0n }]);
    }
    if (daemon !== undefined) await eventually(async () => (await lastEvent(daemon.bus, 'test'))?.last === head, WAIT);
  };
  const readEnds = async (): Promise<string[]> =>
    restorableRanges(await repository.inventory()).map(({ timeline, to }) => `${timeline}@${to}`);
  const awaitEnds = (...ends: string[]) => eventually(async () => expect(await readEnds()).toEqual(ends), WAIT);

  await writeUpTo(2);
  const pause: { error?: EtcdOpsError } = {};
  await using first = await startDaemon({ ...optionsOf('first'), uploadPause: () => pause.error });
  await awaitEnds('1@2');
  await flushEvents(first.bus, 'test');
  pause.error = new EtcdOpsError('STORE_UNREACHABLE', { message: 'The store is down' });
  await writeUpTo(5, first);
  await first.stop();
  {
    await using own = await openPrivateBus(optionsOf('first'));
    await endWriter(repository.store, { cluster: 'test', writer: await fleetId(own.bus), signal });
    // NATS would deliver the paused delta task again only after 30 seconds.
    await (await own.bus.jsm()).streams.purge(TASKS_STREAM);
  }

  /** Makes each request to the store fail, until the result is disposed. */
  const breakStore = (): Disposable => {
    renameSync(bucket, `${bucket}-away`);
    symlinkSync(bucket, bucket);
    return {
      [Symbol.dispose]: () => {
        rmSync(bucket);
        renameSync(`${bucket}-away`, bucket);
      },
    };
  };
  /** Starts the host without its store, captures the changes up to `revision`, and then brings the store back. */
  const returnBeforeStore = async (revision: number): Promise<Daemon> => {
    using _ = breakStore();
    const daemon = resources.use(await startLastingDaemon(optionsOf('first')));
    await writeUpTo(revision, daemon);
    return daemon;
  };
  const readSetAside = async (): Promise<number[]> => {
    const [problem] = await readSetAsideProblems(dir.file('first'));
    const found = problem?.id === 'nats-set-aside' ? await Array.fromAsync(readStreamFiles(problem.facts.path)) : [];
    const blocks = found.flatMap((one) => (one instanceof Error ? [] : (one.event.rows ?? [])));
    return blocks.flatMap((rows) => Array.from({ length: rows.rowCount }, (_, row) => rows.main(row)));
  };
  const resources = starting.move();
  const helpers = { optionsOf, writeUpTo, awaitEnds, breakStore, returnBeforeStore, readSetAside };
  return { repository, ...helpers, [Symbol.asyncDispose]: () => resources.disposeAsync() };
}

describe('a daemon that starts before its store', skipFor(missingServers()), () => {
  test('sets aside the old and the new changes if a successor has stored other ones', async ({ signal }) => {
    await using host = await hostWithBacklog(signal);
    await host.repository.addWriter({ host: 'successor', endpoints: [], state: 'ended', ttlMs: 1_000 });
    const key = await host.repository.addDelta(rowsOf(3, 6, 'other'), { timeline: 1 });
    await host.returnBeforeStore(8);
    await host.awaitEnds('1@6', '2@8');
    expect((await host.repository.inventory()).timelines[0]!.deltas).toMatchObject([{ key }]);
    expect(await host.readSetAside()).toEqual([3, 4, 5, 6, 7, 8]);
  });

  test('uploads the new changes if a successor has stored the same ones', async ({ signal }) => {
    await using host = await hostWithBacklog(signal);
    {
      await using successor = await startDaemon(host.optionsOf('successor'));
      await host.writeUpTo(6, successor);
    }
    await host.awaitEnds('1@6');
    await host.returnBeforeStore(8);
    await host.awaitEnds('1@8');
    expect(await host.readSetAside()).toEqual([]);
  });

  test('fails as a single backup, and uploads everything as a daemon without a successor', async ({ signal }) => {
    await using host = await hostWithBacklog(signal);
    {
      using _ = host.breakStore();
      await expect(startDaemon({ ...host.optionsOf('first'), services: 'capture' })).rejects.toMatchObject({
        exitCode: 9,
      });
    }
    await host.returnBeforeStore(8);
    await host.awaitEnds('1@8');
    expect(await host.readSetAside()).toEqual([]);
  });
});
