import { writeFile } from 'node:fs/promises';
import { setTimeout as delay } from 'node:timers/promises';
import { dispatchTask, lastDone, lastDoneKey, readSummary, type TaskSummary } from '@etcd-ops/bus';
import { laterAuthChange, readInventory, readWriters } from '@etcd-ops/core';
import { EtcdCluster } from '@etcd-ops/etcd-client';
import {
  etcdReleases,
  etcdVersions,
  eventually,
  findBinary,
  missingBinary,
  missingServers,
  skipFor,
  startEtcd,
  tempDir,
} from '@etcd-ops/test-kit';
import { expect, test, vi } from 'vitest';
import type { CaptureTelemetry } from '../metrics.ts';
import type { ClusterRecorder } from '../resume/cluster-recorder.ts';
import { CLUSTER, put, WatcherFixture } from '../testing/watcher-fixture.ts';
import { followAuth, type AuthAnswers } from './auth-follower.ts';

const AUTH_POLL_MS = 200;

// etcd 3.4 has no AuthStatus, so its state is read in another way.
test.for(etcdReleases('3.4', '3.5'))(
  'on etcd %s, new users and the switch each lead to one full',
  async (line, ctx) => {
    const version = etcdVersions().find((one) => one.startsWith(`${line}.`));
    if (version === undefined) ctx.skip(missingBinary('etcd', line));
    if (findBinary('nats-server') === undefined) ctx.skip(missingBinary('nats-server'));
    await using etcd = await startEtcd({ version: version! });
    await put(etcd, 3);
    await etcd.etcdctl('user', 'add', 'root:secret');
    await etcd.etcdctl('role', 'add', 'root');
    await using dir = tempDir();
    await writeFile(dir.file('root'), 'secret');
    const access = { auth: { username: 'root', passwordFile: dir.file('root') } };
    await using fixture = await WatcherFixture.open(etcd, { ...access, snapshots: { schedule: '0 0 1 1 *' } });
    await using uploader = await fixture.spawnUploader();
    await using watcher = await fixture.startWatcher({ authPollMs: AUTH_POLL_MS });
    await watcher.watching();
    const lastFull = async () => {
      const found = await lastDone(fixture.bus).get(lastDoneKey('full', CLUSTER));
      if (found?.value.ok !== true) throw new Error(`no full yet: ${uploader.log().slice(-500)}`);
      return found.value;
    };
    const fullAfter = async ({ taskId }: { taskId: string }) =>
      await eventually(async () => {
        const last = await lastFull();
        return last.taskId === taskId ? false : last;
      });
    const first = await eventually(lastFull);
    // The snapshot and the cluster have the same auth revision, so no new full snapshot is requested.
    await delay(AUTH_POLL_MS * 4);
    expect((await lastFull()).taskId).toBe(first.taskId);

    await etcd.etcdctl('user', 'grant-role', 'root', 'root');
    const second = await fullAfter(first);
    expect(readSummary('full', second.summary).authRevision).toBe(readSummary('full', first.summary).authRevision! + 1);
    await delay(AUTH_POLL_MS * 4);
    expect((await lastFull()).taskId).toBe(second.taskId);
    const raftIndex = async () => /"raftIndex":(\d+)/.exec(await etcd.etcdctl('endpoint', 'status', '-w', 'json'))![1];
    const idle = await raftIndex();
    await delay(AUTH_POLL_MS * 4);
    expect(await raftIndex()).toBe(idle);

    await etcd.etcdctl('auth', 'enable');
    const third = await fullAfter(second);
    expect(third.summary).toMatchObject({
      authEnabled: true,
      authRevision: readSummary('full', second.summary).authRevision,
    });
    const { store } = fixture;
    const inventory = await readInventory(store, CLUSTER);
    const writers = (await readWriters(store, CLUSTER, inventory.writers ?? [])).map(({ record }) => record);
    // The writer record causes a warning even if the last full snapshot was never uploaded.
    const [before] = inventory.timelines[0]!.fulls;
    expect(laterAuthChange(before!, { ...inventory, timelines: [] }, writers)).toMatchObject([
      { id: 'authEnabledLater' },
    ]);
  },
);

test('no second full is requested for users that the running full has', skipFor(missingServers()), async () => {
  await using etcd = await startEtcd();
  await etcd.etcdctl('user', 'add', 'root:secret');
  await using fixture = await WatcherFixture.open(etcd);
  const context = await fixture.createContext('watcher');
  const at = new Date().toISOString();
  const recordFull = (summary: TaskSummary<'full'>) =>
    lastDone(fixture.bus).put(lastDoneKey('full', CLUSTER), {
      version: 1,
      taskId: 'a',
      finishedAt: at,
      ok: true,
      summary,
    });
  await recordFull({ authRevision: 0, authEnabled: false });
  // No uploader runs, so this task keeps the queue busy.
  const running = { version: 1, id: 'b', kind: 'full', cluster: CLUSTER, pool: 'any', cause: 'request' } as const;
  await dispatchTask(fixture.bus, { ...running, createdAt: at });
  const publish = vi.spyOn(context.bus.js, 'publish');
  const noteAuth = vi.fn<ClusterRecorder['noteAuth']>(async () => {});
  const stop = new AbortController();
  const following = followAuth({
    spec: fixture.spec,
    context,
    telemetry: { cluster: CLUSTER, logger: context.logger } as CaptureTelemetry,
    settings: { authPollMs: AUTH_POLL_MS, fullRequestDelayMs: 20 },
    async nextStatus() {
      await context.clock.sleep(AUTH_POLL_MS, stop.signal);
      await using loan = await context.etcd.borrow(fixture.spec, { signal: stop.signal });
      return await loan.cluster.anyStatus();
    },
    recorder: { noteAuth },
    authAnswers: new Map(),
    signal: stop.signal,
  });
  try {
    await eventually(() => publish.mock.calls.length > 1);
    const [{ authRevision, authEnabled }] = noteAuth.mock.lastCall!;
    await recordFull({ authRevision, authEnabled });
    // The follower polls again only after it has given up its request.
    await eventually(() => !noteAuth.mock.lastCall![1].isUrgent);
    expect(await fixture.fullCauses()).toEqual(['request']);
  } finally {
    stop.abort();
    await following;
  }
});

test(
  'two clusters with the same etcd leave it idle, and both notice a new user',
  skipFor(missingServers()),
  async () => {
    await using etcd = await startEtcd({ version: '3.5' });
    await using fixture = await WatcherFixture.open(etcd);
    const context = await fixture.createContext('watcher');
    const stop = new AbortController();
    // The context's own connections check their permissions in the background, which would add raft entries.
    await using cluster = await EtcdCluster.connect({ endpoints: etcd.endpoints });
    vi.spyOn(context.etcd, 'borrow').mockResolvedValue({ cluster, [Symbol.asyncDispose]: async () => {} });
    const authAnswers: AuthAnswers = new Map();
    const followers = ['first', 'second'].map((name) => {
      const steps = { poll: Promise.withResolvers<void>(), noted: Promise.withResolvers<number | undefined>() };
      stop.signal.addEventListener('abort', () => steps.poll.resolve());
      const ended = followAuth({
        spec: { ...fixture.spec, name },
        context,
        telemetry: { cluster: name, logger: context.logger } as CaptureTelemetry,
        settings: { authPollMs: AUTH_POLL_MS, fullRequestDelayMs: 20 },
        async nextStatus() {
          await steps.poll.promise;
          steps.poll = Promise.withResolvers();
          return await cluster.anyStatus({ signal: stop.signal });
        },
        recorder: { noteAuth: async ({ authRevision }) => steps.noted.resolve(authRevision) },
        authAnswers,
        signal: stop.signal,
      });
      return { steps, ended };
    });
    /** Lets each follower poll once, and returns the auth revisions that they found. */
    const pollEach = async (): Promise<unknown[]> => {
      const found = [];
      for (const { steps } of followers) {
        steps.noted = Promise.withResolvers();
        steps.poll.resolve();
        found.push(await steps.noted.promise);
      }
      return found;
    };
    try {
      expect(await pollEach()).toEqual([1, 1]);
      const { raftIndex } = await cluster.anyStatus();
      await pollEach();
      await pollEach();
      expect((await cluster.anyStatus()).raftIndex).toBe(raftIndex);
      await etcd.etcdctl('user', 'add', 'root:secret');
      expect(await pollEach()).toEqual([2, 2]);
    } finally {
      stop.abort();
      await Promise.all(followers.map(({ ended }) => ended));
    }
  },
);
