import { connect } from 'node:http2';
import { defragAndDisarm, defragCluster, readClusterView, type DefragOptions } from '@etcd-ops/actions/defrag';
import {
  clusterKey,
  clusterSpecs,
  clusterSpecSchema,
  connectBus,
  dispatchTask,
  ensureTopology,
  lastDone,
  lastDoneKey,
  readSummary,
  type LastDone,
} from '@etcd-ops/bus';
import { fakeDisk } from '@etcd-ops/core/testing';
import { countOpenCalls, EtcdCluster, openEtcd3, readMemberDisk } from '@etcd-ops/etcd-client';
import {
  createLogger,
  createMetrics,
  createServiceContext,
  runServices,
  systemClock,
  type Clock,
} from '@etcd-ops/service-kit';
import {
  skipFor,
  PATIENT,
  etcdVersions,
  eventually,
  findBinary,
  missingBinary,
  startEtcd,
  startNats,
  tempDir,
  type TestEtcd,
} from '@etcd-ops/test-kit';
import { describe, expect, it } from 'vitest';
import { createMaintainerService } from './service.ts';

const logger = createLogger({ level: 'silent', name: 'test' });
const KIB = 1024;
const versions = ['3.4', '3.5'].filter((version) => etcdVersions().some((found) => found.startsWith(version)));

const options = (changes: Partial<DefragOptions> = {}): DefragOptions => ({
  limits: { reclaimBytesMin: 100 * KIB, reclaimRatioMin: 0.1, lagEntriesMax: 1_000 },
  defragTimeoutMs: 60_000,
  recoveryTimeoutMs: 60_000,
  requestTimeoutMs: 30_000,
  clock: systemClock,
  logger,
  signal: new AbortController().signal,
  ...changes,
});

/** Writes, overwrites and compacts, so that most pages of every file are free. */
async function makeHoles(etcd: TestEtcd): Promise<void> {
  const value = 'x'.repeat(40 * KIB);
  const client = await openEtcd3({ endpoints: etcd.endpoints });
  for (let write = 0; write < 60; write++) await client.put('k').value(value);
  client.close();
  await using cluster = await EtcdCluster.connect({ endpoints: etcd.endpoints });
  const first = cluster.members()[0]!;
  // Its status would give an older revision while it lags behind the leader.
  const { revision } = await first.linearizableRead();
  await first.compact(revision, { physical: true });
  await eventually(async () => {
    // Pages that a transaction frees are free for others only once the next one has begun.
    await etcd.etcdctl('put', 'k2', 'x');
    const view = await readClusterView(cluster);
    for (const { status } of view.members) expect(status!.dbBytes - status!.dbInUseBytes).toBeGreaterThan(1_000 * KIB);
  });
}

describe.each(versions)('etcd %s', skipFor(versions.length === 0 ? 'no etcd' : undefined), (version) => {
  it('defragments both followers, then the former leader after moving its leadership', async () => {
    // On a busy machine, the leader keeps its role until the test moves it.
    await using etcd = await startEtcd({ version, members: 3, extraFlags: ['--election-timeout=5000'] });
    await makeHoles(etcd);
    await using cluster = await EtcdCluster.connect({ endpoints: etcd.endpoints });
    const before = await readClusterView(cluster);
    const leader = before.members.find(({ status }) => status?.isLeader === true)!;
    // Once the window is over, no further member is begun.
    const late = { ms: 0 };
    const clock: Clock = { now: () => Date.now() + late.ms, sleep: (ms, signal) => systemClock.sleep(ms, signal) };
    const window = { startBeforeMs: Date.now() + 3_600_000, clock, onProgress: () => void (late.ms = 3_600_000) };
    const cut = await defragCluster(cluster, options(window));
    expect(cut.members.map(({ outcome }) => outcome)).toEqual(['defragmented', 'left-alone', 'left-alone']);
    expect(cut.members[1]!.reason).toBe('the time window is over');

    const phases: string[] = [];
    const report = await defragCluster(
      cluster,
      options({ onProgress: (phase) => phases.push(phase.en.split(' ')[0]!) }),
    );

    expect(phases).toEqual(['defragmenting', 'moving', 'defragmenting']);
    expect(report.leaderMoves).toHaveLength(1);
    const all = [...cut.members, ...report.members].filter(({ outcome }) => outcome === 'defragmented');
    expect(all.at(-1)!.name).toBe(leader.name);
    expect(new Set(all.map(({ name }) => name)).size).toBe(3);
    for (const { bytesBefore, bytesAfter } of all) expect(bytesAfter).toBeLessThan(bytesBefore);
    const after = await readClusterView(cluster);
    expect(after.members.find(({ status }) => status?.isLeader === true)!.id).not.toBe(leader.id);
    expect(cut.reclaimedBytes + report.reclaimedBytes).toBeGreaterThan(3_000 * KIB);

    // A repeated run finds nothing to gain and changes no member.
    const again = await defragCluster(cluster, options());
    expect(again.members.map(({ outcome }) => outcome)).toEqual(['left-alone', 'left-alone', 'left-alone']);
    expect(again.leaderMoves).toEqual([]);

    // A member that is not well stops everything.
    const leads = (await readClusterView(cluster)).members.find(({ status }) => status?.isLeader === true)!;
    // The leader of all: until there is another one, not even the question for alarms is answered.
    await etcd.members.find(({ name }) => name === leads.name)!.kill();
    await expect(defragCluster(cluster, options({ requestTimeoutMs: 500 }))).rejects.toMatchObject({
      code: 'DEFRAG_REFUSED',
      message: expect.stringContaining('nothing was defragmented'),
    });
  });

  it("waits outside etcd while another program's snapshot stands still, and sees the disk of a local member", async () => {
    await using etcd = await startEtcd({ version });
    await makeHoles(etcd);
    await using cluster = await EtcdCluster.connect({ endpoints: etcd.endpoints });
    const endpoint = etcd.endpoints[0]!;
    expect(await readMemberDisk(endpoint, { name: etcd.members[0]!.name })).toEqual({
      kind: 'measured',
      data: {
        path: expect.stringContaining(etcd.members[0]!.dataDir),
        freeBytes: expect.toSatisfy((bytes: number) => bytes > 0),
      },
    });
    // grpc-js would buffer the whole answer.
    const session = connect(endpoint).on('error', () => undefined);
    using _session = { [Symbol.dispose]: () => session.destroy() };
    const call = {
      ':method': 'POST',
      ':path': '/etcdserverpb.Maintenance/Snapshot',
      'content-type': 'application/grpc',
    };
    const unread = session.request(call).end(Buffer.alloc(5));
    await eventually(async () => (await countOpenCalls('Snapshot', endpoint, {})) === 1);
    const limits = { reclaimBytesMin: 0, reclaimRatioMin: 0, lagEntriesMax: 1_000 };
    await expect(defragCluster(cluster, options({ limits, snapshotTimeoutMs: 1 }))).rejects.toThrow('still running');

    unread.resume();
    expect(await defragCluster(cluster, options({ limits }))).toMatchObject({ members: [{ outcome: 'defragmented' }] });
  });

  it('refuses under NOSPACE when no space can be gained, and gives the reason', async () => {
    await using etcd = await startEtcd({ version, extraFlags: ['--quota-backend-bytes', String(2 * 1024 * KIB)] });
    const value = 'x'.repeat(30 * KIB);
    for (let key = 0; key < 40; key++) await etcd.etcdctl('put', `k9${key}`, 'x');
    // Different keys: all of it is live.
    await eventually(async () => {
      for (let key = 0; ; key++) {
        const full = await etcd.etcdctl('put', `k1${key}`, value).then(
          () => false,
          (error: unknown) => String(error).includes('space exceeded'),
        );
        if (full) return true;
      }
    });
    await using cluster = await EtcdCluster.connect({ endpoints: etcd.endpoints });
    const large = options({ limits: { reclaimBytesMin: 64 * 1024 * KIB, reclaimRatioMin: 0.9, lagEntriesMax: 1_000 } });
    await expect(defragCluster(cluster, large)).rejects.toMatchObject({
      code: 'DEFRAG_REFUSED',
      message: expect.stringMatching(/NOSPACE.*compact the history or delete keys first/),
    });
    // The alarm of a full database is back at once.
    await expect(defragAndDisarm(cluster, large)).rejects.toMatchObject({
      code: 'DEFRAG_REFUSED',
    });
    expect(await etcd.etcdctl('alarm', 'list')).toContain('NOSPACE');

    // Once there are free pages, defragmentation runs, and leaves the alarm for an operator to disarm.
    await etcd.etcdctl('del', 'k1', '--prefix');
    const member = cluster.members()[0]!;
    await member.compact((await member.status()).revision, { physical: true });
    let spare = 0;
    const report = await eventually(async () => {
      // A deletion is the one write that the alarm lets through; it releases the pages that the compaction freed.
      await etcd.etcdctl('del', `k9${spare++}`);
      return await defragCluster(cluster, large);
    });
    expect(report).toMatchObject({ noSpaceAlarmStays: true, members: [{ outcome: 'defragmented' }] });
    expect(await etcd.etcdctl('alarm', 'list')).toContain('NOSPACE');

    // As after a kill at this point: the next run finds nothing to gain, and disarms.
    await expect(defragCluster(cluster, large)).rejects.toMatchObject({ code: 'DEFRAG_REFUSED' });
    expect(await defragAndDisarm(cluster, large)).toMatchObject({ noSpaceAlarmStays: false });
    expect(await etcd.etcdctl('alarm', 'list')).toBe('');
    await etcd.etcdctl('put', 'k1', 'x');
  });
});

it('processes a task of the scheduler with the settings of the spec, also after the cluster id has changed', async ({
  skip,
}) => {
  skip(findBinary('nats-server') === undefined, missingBinary('nats-server'));
  skip(findBinary('etcd') === undefined, missingBinary('etcd'));
  await using etcd = await startEtcd();
  await makeHoles(etcd);
  await using dir = tempDir();
  await using nats = await startNats();
  await using bus = await connectBus({ url: nats.url, name: 'test', ...PATIENT });
  await ensureTopology(bus);
  await clusterSpecs(bus).put(
    clusterKey('prod'),
    clusterSpecSchema.parse({
      version: 1,
      name: 'prod',
      endpoints: etcd.endpoints,
      store: { provider: 'Local', bucket: dir.file('bucket') },
      defrag: { minReclaimBytes: 100 * KIB },
    }),
  );
  const metrics = createMetrics('test');
  await using context = await createServiceContext({
    bus,
    logger,
    metrics,
    stateDir: dir.file('state'),
    spoolDir: dir.file('spool'),
  });
  await context.etcd.use(context.clusters.get('prod')!, {}, async (cluster) => {
    cluster.members()[0]!.expectCluster(1n, 'the cluster before a restore');
  });
  const stop = new AbortController();
  const ended = runServices([createMaintainerService(context)], {
    logger,
    signal: stop.signal,
    drainTimeoutMs: 60_000,
  });
  ended.catch(() => undefined);
  const run = async (id: string, cause: 'schedule' | 'request'): Promise<LastDone> => {
    const task = {
      version: 1,
      id,
      kind: 'defrag',
      cluster: 'prod',
      cause,
      createdAt: new Date().toISOString(),
    } as const;
    await eventually(async () => (await dispatchTask(bus, task)) !== 'busy');
    return await eventually(async () => {
      const last = (await lastDone(bus).get(lastDoneKey('defrag', 'prod')))?.value;
      return last?.taskId === id && last;
    });
  };
  // Only a request may use a disk that reports no size.
  using _disk = fakeDisk(() => 1, { sizeBytes: 0 });
  expect(await run('d0', 'schedule')).toMatchObject({ ok: false, summary: { failure: { code: 'DEFRAG_REFUSED' } } });
  const done = await run('d1', 'request');
  expect(done).toMatchObject({ ok: true, taskId: 'd1' });
  expect(readSummary('defrag', done.summary).members).toMatchObject([{ outcome: 'defragmented' }]);
  expect(await metrics.text()).toMatch(/etcdops_defrag_reclaimed_bytes_total{cluster="prod"} [1-9]/);
  stop.abort();
  await ended;
});
