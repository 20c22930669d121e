import { mkdirSync } from 'node:fs';
import { ensureEventStream, EventWriter, lastEvent, streamFacts, trimEvents, type ClusterSpec } from '@etcd-ops/bus';
import { EtcdOpsError, RowBlockBuilder, WAL_FILE_BYTES } from '@etcd-ops/core';
import { ManualClock } from '@etcd-ops/core/testing';
import { ServiceFixture, testLogger } from '@etcd-ops/service-kit/testing';
import { eventually, missingServers, skipFor, startEtcd } from '@etcd-ops/test-kit';
import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest';
import { startDaemon } from './start-daemon.ts';
import { readStateProblems } from './state-problems.ts';
import { StreamGuard } from './stream-guard.ts';

const MIB = 2 ** 20;
const logger = testLogger('daemon');

interface Scene {
  head?: { clusterId?: bigint; revision?: number } | 'lost';
  /** The space that etcd is missing for a WAL file. A stream of this test has 20 kB. */
  lacksBytes?: number;
  containsEtcd?: 'yes' | 'no';
  ageMs?: number;
  isDrained?: boolean;
  deltaPeriodMs?: number;
  /** Runs while etcd is asked. */
  meanwhile?: (name: string) => Promise<void>;
}

describe('on a disk that etcd is about to fill', skipFor(missingServers()), () => {
  let fixture: ServiceFixture;
  let streams = 0;
  beforeAll(
    async () => void (fixture = await ServiceFixture.start({ spec: { name: 'prod', endpoints: ['127.0.0.1:1'] } })),
  );
  afterAll(() => fixture[Symbol.asyncDispose]());

  /** Publishes a frame for each of these revisions together with the next. */
  async function capture(name: string, ...revisions: number[]): Promise<void> {
    const { writer } = await EventWriter.open(fixture.bus, name);
    const common = { timeline: 1, clusterId: 7n, observedMs: 1, digest: null };
    if (revisions[0] === 2) await writer.publish({ ...common, kind: 'start', cause: 'first', revision: 1 });
    for (const first of revisions) {
      const rows = new RowBlockBuilder();
      for (const main of [first, first + 1]) rows.append(main, 0, false, Buffer.alloc(5_000));
      await writer.publish({
        ...common,
        kind: 'rows',
        first,
        last: first + 1,
        rowBlock: rows.take(),
        leases: [],
        digestRows: 1,
      });
    }
  }

  /** Gives each scene a cluster with three messages up to revision 5, and returns how many the guard leaves of them. */
  async function relieve(...scenes: Scene[]): Promise<number[]> {
    const { bus } = fixture;
    const {
      lacksBytes = 1_000,
      containsEtcd = 'unknown',
      isDrained = false,
      ageMs = 3_600_000,
      deltaPeriodMs = 1_000,
    } = scenes[0]!;
    const specs = scenes.map((scene) => ({ ...scene, name: `c${++streams}`, snapshots: { deltaPeriodMs } }));
    for (const { name } of specs) {
      await ensureEventStream(bus, name, { bytesMax: 8 * MIB });
      await capture(name, 2, 4);
      if (isDrained) await trimEvents(bus, name, 3);
    }
    const count = () => Promise.all(specs.map(async ({ name }) => (await streamFacts(bus, name)).messages));
    const unread = new Set<string>();
    const borrow = async ({ name, head, meanwhile }: (typeof specs)[number]) => {
      unread.add(name);
      const chooseForWatch = async () => {
        unread.delete(name);
        if (head === 'lost') throw new EtcdOpsError('ETCD_UNREACHABLE', { message: 'It is lost' });
        await meanwhile?.(name);
        return { head: { clusterId: 7n, revision: 5, ...head } };
      };
      return { cluster: { chooseForWatch }, [Symbol.asyncDispose]: async () => undefined };
    };
    const clock = new ManualClock(Date.parse((await streamFacts(bus, specs[0]!.name)).firstStoredAt) + ageMs);
    const stateDir = fixture.dir.file(`state-${streams}`);
    mkdirSync(stateDir);
    const context = { bus, stateDir, clock, logger, etcd: { borrow }, clusters: { all: () => specs } };
    // One drop frees enough space.
    const readFreeSpace = async () => ({
      freeBytes: (await count()).includes(1) && !isDrained ? 900 * MIB : WAL_FILE_BYTES - lacksBytes,
      reserveBytes: 1_000 * MIB,
    });
    const poll = () =>
      new StreamGuard(context as never, readFreeSpace, () => containsEtcd).relieveDisk(new AbortController().signal);
    await poll();
    // If a stalled NATS fails the read of a stream, the guard decides nothing until its next poll.
    if (unread.size > 0) await poll();
    const left = await count();
    const told = async (laterMs: number) =>
      (await readStateProblems(stateDir, clock.now() + laterMs)).map(({ id }) => id);
    expect([await told(0), await told(600_000)]).toEqual([
      !isDrained && left.some((one) => one < 3) ? ['changes-dropped'] : [],
      [],
    ]);
    return left;
  }

  test.for<[string, Scene]>([
    ['etcd has exactly these', {}],
    ['etcd is known to use this disk', { containsEtcd: 'yes' }],
    ['etcd has only just space', { lacksBytes: -1_000 }],
    ['etcd has gone on', { head: { revision: 6 } }],
    ['two delta periods have passed', { ageMs: 2_000 }],
    ['20 s of a long period have passed', { ageMs: 20_000, deltaPeriodMs: 60_000 }],
  ])('waiting changes are dropped if %s', async ([, scene]) => {
    expect(await relieve(scene)).toEqual([1]);
  });

  test.for<[string, Scene]>([
    ['etcd lacks the last of them', { head: { revision: 4 } }],
    ['etcd is another cluster', { head: { clusterId: 8n, revision: 99 } }],
    ['etcd is lost', { head: 'lost' }],
    ['etcd has space for a WAL file', { lacksBytes: -MIB }],
    ['their space would not make a WAL file', { lacksBytes: 30_000 }],
    ['etcd has another disk', { containsEtcd: 'no' }],
    ['their second delta period has not ended', { ageMs: 1_999 }],
    ['they have not waited for 20 s of a long period', { ageMs: 19_999, deltaPeriodMs: 60_000 }],
  ])('waiting changes stay if %s', async ([, scene]) => {
    expect(await relieve(scene)).toEqual([3]);
  });

  test('changes that were not compared with etcd stay', async () => {
    expect(await relieve({ meanwhile: (name) => capture(name, 6, 8) })).toEqual([2]);
  });

  test('the last message of a drained stream is not reported as dropped', async () => {
    expect(await relieve({ isDrained: true })).toEqual([1]);
  });

  test('a lost cluster is passed over, and no more is dropped than the disk needs', async () => {
    expect(await relieve({ head: 'lost' }, {}, {})).toEqual([3, 1, 3]);
  });

  test('the changes of several clusters count together, but not those of a lost one', async () => {
    expect(await relieve({ lacksBytes: 30_000 }, {})).toEqual([1, 3]);
    expect(await relieve({ lacksBytes: 30_000 }, { head: 'lost' })).toEqual([3, 3]);
  });

  test('a daemon runs the guard, and captures no frame until the guard has space for it', async () => {
    await using etcd = await startEtcd();
    let isFull = true;
    let refusals = 0;
    using relieveDisk = vi.spyOn(StreamGuard.prototype, 'relieveDisk').mockResolvedValue();
    using requireSpace = vi.spyOn(StreamGuard.prototype, 'requireSpace').mockImplementation(async (_, bytes) => {
      if (!isFull || bytes < 1_000) return;
      refusals++;
      throw new EtcdOpsError('DISK_FAILED', { message: 'It is full' });
    });
    const clusters: ClusterSpec[] = [{ ...fixture.spec, endpoints: etcd.endpoints }];
    const http = { host: '127.0.0.1', port: 0 };
    await using daemon = await startDaemon({
      stateDir: fixture.dir.file('daemon'),
      clusters,
      restoreRoots: [],
      logger,
      http,
    });
    const captured = async () => (await lastEvent(daemon.bus, 'prod'))?.last;
    await eventually(async () => (await captured()) === 1);
    expect(requireSpace, 'no watch is opened without space').toHaveBeenCalledWith('prod', 0);
    await etcd.etcdctl('put', 'key', 'x'.repeat(1_000));
    await eventually(async () => refusals > 0 || (await captured()) === 2);
    expect(await captured()).toBe(1);
    isFull = false;
    await eventually(async () => (await captured()) === 2 && relieveDisk.mock.calls.length > 0);
  });
});
