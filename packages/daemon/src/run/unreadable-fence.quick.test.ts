import { existsSync, mkdirSync, renameSync, rmdirSync, rmSync, symlinkSync } from 'node:fs';
import { dirname } from 'node:path';
import { fleetId, privateStorePath } from '@etcd-ops/bus';
import { systemClock } from '@etcd-ops/core';
import { createLogger } from '@etcd-ops/service-kit';
import { eventually, freePorts, missingServers, skipFor } from '@etcd-ops/test-kit';
import { reviewCluster, WriterPoll } from '@etcd-ops/writer';
import { storedSite } from '@etcd-ops/writer/testing';
import { describe, expect, test } from 'vitest';
import { discardBacklog } from '../backlog/discard-backlog.ts';
import { hasWaiting } from '../backlog/judge-backlog.ts';
import { captureBacklog } from '../roles/testing/backlog.ts';
import { Candidate } from '../standby/candidate.ts';
import { runWhenElected } from '../standby/stand-by.ts';
import { attendFences } from './attend-fences.ts';
import { openPrivateBus } from './private-store.ts';
import { readSetAsideProblems } from './set-aside.ts';
import { UnflushedMark } from './unflushed-mark.ts';

const FENCING = { reason: 'diverged', host: 'successor', at: '2026-11-20T06:00:00.000Z', isProven: true } as const;

/** Returns a host with a backlog. Its etcd is down. */
async function createHost() {
  const site = await storedSite();
  const { spec: cluster, files: fenceFiles, repository } = site;
  const log: string[] = [];
  const logger = createLogger({
    level: 'error',
    name: 'test',
    stream: { write: (line: string) => void log.push(line) },
  });
  const writers = new WriterPoll(cluster.name, async () => repository.store, systemClock);
  const options = { cluster, fenceFiles, writers, logger, stateDir: dirname(fenceFiles.fencePath) };
  await using own = await openPrivateBus(options);
  await captureBacklog(own.bus, cluster);
  const countReports = (): number => log.filter((line) => line.includes('"fence-unreadable"')).length;
  return { ...site, options, path: fenceFiles.fencePath, own: await fleetId(own.bus), countReports };
}

describe('while the fence file is unreadable', skipFor(missingServers()), () => {
  test('no backlog is discarded, and the start of a daemon is not blocked', async ({ signal }) => {
    await using host = await createHost();
    const { options, path } = host;
    await using own = await openPrivateBus(options);
    mkdirSync(path);
    await reviewCluster(options.cluster, options.fenceFiles, signal);
    await expect(discardBacklog(own.bus, options)).rejects.toMatchObject({ code: 'FENCE_UNREADABLE' });
    expect([await hasWaiting(own.bus, 'test'), await readSetAsideProblems(options.stateDir)]).toEqual([true, []]);
    rmdirSync(path);
    await discardBacklog(own.bus, options);
    expect(await hasWaiting(own.bus, 'test')).toBe(false);
  });

  test('a starting standby reports that it is not ready, and keeps its backlog until it reads a fence', async () => {
    await using host = await createHost();
    const { options, path } = host;
    const [port] = await freePorts(1);
    const stop = new AbortController();
    symlinkSync(path, path);
    const running = runWhenElected({
      ...options,
      http: { host: '127.0.0.1', port: port! },
      cancelOnSignal: () => ({ signal: stop.signal, [Symbol.dispose]: () => undefined }),
      start: () => Promise.reject(new Error('The daemon was started')),
      run: () => Promise.resolve(false),
    });
    try {
      await eventually(() => host.countReports() === 1);
      const answer = await fetch(`http://127.0.0.1:${port}/readyz`);
      expect([answer.status, await answer.text()]).toEqual([503, expect.stringContaining('FENCE_UNREADABLE')]);
      expect(existsSync(privateStorePath(options.stateDir))).toBe(true);
      await options.fenceFiles.fence(FENCING);
      await eventually(() => !existsSync(privateStorePath(options.stateDir)));
    } finally {
      stop.abort();
      await running;
    }
  });

  test('a standby neither takes over nor uploads its backlog', async ({ signal }) => {
    await using host = await createHost();
    const { options, path, own } = host;
    await new UnflushedMark(options.stateDir, 'test').set();
    const candidate = new Candidate({ ...options, own, clock: systemClock, signal, hasYielded: false });
    mkdirSync(path);
    expect(await candidate.observe('standby')).toEqual({ vacantPolls: 0, hasBacklog: false });
    expect(candidate.health).toMatchObject({ ready: false, failure: { code: 'FENCE_UNREADABLE' } });
    rmdirSync(path);
    expect(await candidate.observe('standby')).toMatchObject({ hasBacklog: true });
  });

  test('the state directory of a dispute stays, and is removed once the fence is gone', async () => {
    await using host = await createHost();
    const { options, path } = host;
    const ofDispute = path.replace(/\.json$/, '-2');
    const stop = new AbortController();
    await options.fenceFiles.fence({ ...FENCING, disputes: 2 });
    let polls = 0;
    const clusters = () => (polls++, [options.cluster]);
    const running = attendFences(clusters, { ...options, pollPeriodMs: 10 }, stop.signal);
    const passPolls = async (): Promise<void> => {
      const before = polls;
      await eventually(() => polls > before + 2);
    };
    try {
      await passPolls();
      // The rename leaves no moment without a file.
      symlinkSync(path, `${path}.loop`);
      renameSync(`${path}.loop`, path);
      await passPolls();
      expect([existsSync(ofDispute), host.countReports()]).toEqual([true, 1]);
      rmSync(path);
      await passPolls();
      expect(existsSync(ofDispute)).toBe(false);
      mkdirSync(path);
      await passPolls();
      expect(host.countReports()).toBe(2);
    } finally {
      stop.abort();
      await running;
    }
  });
});
