import { clusterSpecSchema, fleetId, flushEvents, lastEvent } from '@etcd-ops/bus';
import { openStore, readWriter, repositoryHead, systemClock } from '@etcd-ops/core';
import { faultyStore } from '@etcd-ops/core/testing';
import { createLogger } from '@etcd-ops/service-kit';
import { QUIET_SCHEDULE, eventually, freePorts, missingServers, startEtcd, tempDir } from '@etcd-ops/test-kit';
import { expect, test, vi } from 'vitest';
import { FenceFiles, WriterPoll } from '@etcd-ops/writer';
import { runWhenElected } from './stand-by.ts';
import { startDaemon, type Daemon } from '../run/start-daemon.ts';

const POLL_PERIOD_MS = 300;
const WAIT = { timeoutMs: 120_000 };

test('of three daemons one backs the cluster up, and exactly one other takes over when it stops', async (context) => {
  const reason = missingServers();
  if (reason !== undefined) return context.skip(reason);
  await using scratch = tempDir();
  await using etcd = await startEtcd();
  const cluster = clusterSpecSchema.parse({
    version: 1,
    name: 'prod',
    endpoints: [etcd.endpoint],
    store: { provider: 'Local', bucket: scratch.file('store') },
    snapshots: { schedule: QUIET_SCHEDULE },
    proof: { schedule: QUIET_SCHEDULE },
  });
  const logger = createLogger({ level: 'silent', name: 'test' });
  // A daemon that gets a signal just as it announces its takeover must not start.
  const stop = new AbortController();
  const signalled = createLogger({ level: 'silent', name: 'signalled' });
  vi.spyOn(signalled, 'info').mockImplementation((event) => {
    if (event === 'taking-over') stop.abort();
  });
  await runWhenElected({
    cluster,
    stateDir: scratch.file('signalled'),
    writers: new WriterPoll(cluster.name, () => openStore(cluster.store), systemClock),
    fenceFiles: new FenceFiles(scratch.file('signalled'), cluster),
    http: { host: '127.0.0.1', port: 0 },
    logger: signalled,
    cancelOnSignal: () => ({ signal: stop.signal, [Symbol.dispose]: () => undefined }),
    pollPeriodMs: POLL_PERIOD_MS,
    start: () => Promise.reject(new Error('The daemon was started after its signal')),
    run: () => Promise.resolve(false),
  });

  const atWork = new Map<number, Daemon>();
  const ends: Promise<void>[] = [];
  const ports = await freePorts(3);
  let starts = 0;
  for (const port of ports) {
    const http = { host: '127.0.0.1', port };
    const stateDir = scratch.file(`state-${port}`);
    ends.push(
      runWhenElected({
        cluster,
        stateDir,
        writers: new WriterPoll(cluster.name, () => openStore(cluster.store), systemClock),
        fenceFiles: new FenceFiles(stateDir, cluster),
        http,
        logger,
        cancelOnSignal: () => ({ signal: context.signal, [Symbol.dispose]: () => undefined }),
        pollPeriodMs: POLL_PERIOD_MS,
        start: (ofRole) => {
          starts++;
          return startDaemon({ ...ofRole, stateDir, clusters: [cluster], restoreRoots: [], logger, http });
        },
        run: async (daemon) => {
          atWork.set(port, daemon);
          await daemon.ended;
          await daemon.stop();
          atWork.delete(port);
          return false;
        },
      }),
    );
  }
  const probe = async (port: number): Promise<string> => {
    const answer = await fetch(`http://127.0.0.1:${port}/readyz`);
    return `${answer.status} ${await answer.text()}`;
  };
  const running = new Set(ports);
  while (running.size > 0) {
    await eventually(async () => {
      expect(atWork.size).toBe(1);
      const own = { cluster: cluster.name, writer: await fleetId([...atWork.values()][0]!.bus) };
      expect((await readWriter(await openStore(cluster.store), own))?.record.state).toBe('writes');
      for (const port of running) {
        expect(await probe(port)).toMatch(
          atWork.has(port) ? /^200 .*"watcher"/ : /^200 .*"standby".* backs up the cluster"/,
        );
      }
    }, WAIT);
    expect(starts).toBe(ports.length - running.size + 1);
    const [[port, daemon]] = [...atWork] as [[number, Daemon]];
    running.delete(port);
    await daemon.stop();
    await eventually(() => !atWork.has(port), WAIT);
  }
  await Promise.all(ends);
});

test.for([
  { daemon: 'without a record looks for a rival in every poll', isActive: false },
  { daemon: 'that backs up lists the writers less often', isActive: true },
])('a daemon $daemon', async ({ isActive }, context) => {
  const reason = missingServers();
  if (reason !== undefined) return context.skip(reason);
  await using scratch = tempDir();
  await using etcd = await startEtcd();
  const store = { provider: 'Local', bucket: scratch.file('store') };
  const cluster = clusterSpecSchema.parse({ version: 1, name: 'prod', endpoints: [etcd.endpoint], store });
  const stateDir = scratch.file('state');
  const http = { host: '127.0.0.1', port: 0 };
  const logger = createLogger({ level: 'silent', name: 'test' });
  const writers = new WriterPoll(cluster.name, () => openStore(cluster.store), systemClock);
  const fenceFiles = new FenceFiles(stateDir, cluster);
  let skipped = 0;
  await runWhenElected({
    cluster,
    stateDir,
    writers,
    fenceFiles,
    http,
    logger,
    cancelOnSignal: () => ({ signal: context.signal, [Symbol.dispose]: () => undefined }),
    pollPeriodMs: POLL_PERIOD_MS,
    // A daemon without a cluster writes no record, like one that waits for its predecessor.
    start: () => startDaemon({ stateDir, clusters: isActive ? [cluster] : [], restoreRoots: [], logger, http }),
    run: async (daemon) => {
      await using _running = { [Symbol.asyncDispose]: () => daemon.stop() };
      // Each poll reads the fence, and then lists the writers unless it skips that.
      const [polls, listings] = [vi.spyOn(fenceFiles, 'readRefusal'), vi.spyOn(writers, 'list')];
      // Make listings return immediately. On a slow disk, delayed polls arrive together, and if seven of them wait for the same empty
      // listing, one listing is skipped.
      if (!isActive) listings.mockResolvedValue([]);
      await eventually(() => {
        skipped =
          polls.mock.settledResults.filter(({ type }) => type === 'fulfilled').length - listings.mock.calls.length;
        return isActive ? skipped > 0 : polls.mock.calls.length > 15;
      }, WAIT);
      return true;
    },
  });
  expect(skipped > 0).toBe(isActive);
});

test('the last writer captures without the store, and stores what waits without etcd', async (context) => {
  const reason = missingServers();
  if (reason !== undefined) return context.skip(reason);
  await using scratch = tempDir();
  await using etcd = await startEtcd();
  const cluster = clusterSpecSchema.parse({
    version: 1,
    name: 'prod',
    endpoints: [etcd.endpoint],
    store: { provider: 'Local', bucket: scratch.file('store') },
    snapshots: { schedule: QUIET_SCHEDULE, deltaPeriodMs: 1_000 },
    proof: { schedule: QUIET_SCHEDULE },
  });
  const store = await openStore(cluster.store);
  // Only the election finds the store unreachable, so an upload that ignored the pause would succeed.
  const ofElection = faultyStore(store);
  const common = {
    stateDir: scratch.file('state'),
    http: { host: '127.0.0.1', port: 0 },
    logger: createLogger({ level: 'silent', name: 'test' }),
  };
  const stop = new AbortController();
  const serve = (work: (daemon: Daemon) => Promise<unknown>): Promise<void> =>
    runWhenElected({
      ...common,
      cluster,
      writers: new WriterPoll('prod', async () => ofElection, systemClock),
      fenceFiles: new FenceFiles(common.stateDir, cluster),
      cancelOnSignal: () => ({ signal: AbortSignal.any([stop.signal, context.signal]), [Symbol.dispose]: () => {} }),
      pollPeriodMs: POLL_PERIOD_MS,
      start: (ofRole) => startDaemon({ ...common, ...ofRole, clusters: [cluster], restoreRoots: [] }),
      run: async (daemon) => {
        await using _running = daemon;
        await work(daemon);
        return true;
      },
    });
  const untilStored = (revision: number) =>
    eventually(async () => (await repositoryHead(store, 'prod'))?.revision === revision, WAIT);
  const capture = async ({ bus }: Daemon, revision: number): Promise<void> => {
    await etcd.etcdctl('put', 'key', String(revision));
    await eventually(async () => (await lastEvent(bus, 'prod'))?.last === revision, WAIT);
  };
  const takeStoreAway = () => ofElection.faults.push({ call: 'list', nth: 0, kind: 'before' });
  await serve(() => untilStored(1));

  takeStoreAway();
  await serve(async (daemon) => {
    const probe = async () => (await fetch(`http://127.0.0.1:${daemon.httpPort}/readyz`)).status;
    await capture(daemon, 2);
    expect(await probe()).toBe(503);
    ofElection.faults.length = 0;
    await untilStored(2);
    await eventually(async () => (await probe()) === 200, WAIT);
  });

  takeStoreAway();
  const before = await Array.fromAsync(store.list(''));
  await serve(async (daemon) => {
    await capture(daemon, 3);
    expect(await flushEvents(daemon.bus, 'prod', { timeoutMs: 200 })).toBeDefined();
  });
  expect(await Array.fromAsync(store.list(''))).toEqual(before);

  await etcd.members[0]!.stop();
  ofElection.faults.length = 0;
  const standing = serve(() => Promise.reject(new Error('It took over without etcd')));
  await Promise.all([standing, untilStored(3).finally(() => stop.abort())]);
});
