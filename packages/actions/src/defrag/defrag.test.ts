import { EtcdOpsError, systemClock } from '@etcd-ops/core';
import { createLogger } from '@etcd-ops/service-kit';
import { fakeDisk } from '@etcd-ops/core/testing';
import { serveMemberPages } from '@etcd-ops/etcd-client/testing';
import { expect, test, vi } from 'vitest';
import { MemberReader } from '@etcd-ops/health/members';
import { before, MIB, ModelEtcd, outcomeOf, type Scenario } from '../members/testing/model-etcd.ts';
import { defragCluster, type DefragOptions } from './defrag.ts';

const loose = { dbBytes: 50 * MIB };
const THREE = [loose, loose, loose];
const IN_TURN = 'defragment m2, defragment m3, lead m2, defragment m1';
const logger = createLogger({ level: 'silent', name: 'test' });

function defragment(etcd: ModelEtcd, options: Partial<DefragOptions> = {}) {
  const { access, signal } = etcd.context;
  const limits = { reclaimBytesMin: 10 * MIB, reclaimRatioMin: 0.2, lagEntriesMax: 1_000 };
  const timeouts = { defragTimeoutMs: 1_000, recoveryTimeoutMs: 10_000, requestTimeoutMs: 1_000 };
  return defragCluster(access, { limits, ...timeouts, clock: systemClock, logger, signal, ...options });
}

const SCENARIOS: Record<string, Scenario> = {
  'one member pauses at a time, and no leader': [THREE, IN_TURN, 'done'],
  'a member without free pages is left alone': [[{}, loose, {}], 'defragment m2', 'done'],
  'none pauses while another is away': [[loose, loose, { state: 'hidden' }], '', 'DEFRAG_REFUSED'],
  'a member that has to catch up is awaited': [
    THREE,
    IN_TURN,
    'done',
    before('defragment m2', (etcd) => {
      etcd.member(2).lag = 2_000;
      etcd.onSleep = () => (etcd.member(2).lag = 0);
    }),
  ],
  'a member that does not return ends the run': [
    THREE,
    'defragment m2',
    'DEFRAG_REFUSED',
    before('defragment m2', (etcd) => (etcd.member(2).state = 'lost')),
  ],
  'a defragmentation that fails ends the run': [
    THREE,
    '',
    'ETCD_TIMEOUT',
    before('defragment m2', () => {
      throw new EtcdOpsError('ETCD_TIMEOUT', { message: 'slow' });
    }),
  ],
};

test.for(Object.entries(SCENARIOS))('%s', async ([, [members, calls, outcome, event]]) => {
  using etcd = new ModelEtcd(members);
  event?.(etcd);
  const found = await outcomeOf(() => defragment(etcd));
  expect([etcd.calls.join(', '), found]).toEqual([calls, outcome]);
});

test('no member is begun after the window, or after a cancellation', async () => {
  using etcd = new ModelEtcd(THREE);
  const stop = new AbortController();
  before('defragment', () => stop.abort())(etcd);
  expect(await outcomeOf(() => defragment(etcd, { signal: stop.signal }))).toBe('CANCELLED');
  before('defragment', () => systemClock.sleep(5_000))(etcd);
  const { members, reclaimedBytes } = await defragment(etcd, { startBeforeMs: systemClock.now() + 5_000 });
  expect(etcd.calls).toEqual(['defragment m2', 'defragment m3']);
  expect([members.map(({ outcome }) => outcome), reclaimedBytes]).toEqual([
    ['defragmented', 'left-alone', 'left-alone'],
    49 * MIB,
  ]);
});

test.for(['a member that does not return ends the run', 'a defragmentation that fails ends the run'])(
  'nothing is retried after %s',
  async (name) => {
    using etcd = new ModelEtcd(THREE);
    SCENARIOS[name]![3]!(etcd);
    await expect(defragment(etcd)).rejects.toMatchObject({
      retriable: false,
      message: expect.stringContaining('stopped at m2'),
    });
  },
);

test('a member that was away before anything began is worth another attempt', async () => {
  using etcd = new ModelEtcd([loose, loose, { state: 'lost' }]);
  await expect(defragment(etcd)).rejects.toMatchObject({ retriable: true });
});

test('a full is awaited before each member, and each wait has the whole timeout', async () => {
  using etcd = new ModelEtcd([{}, loose, loose]);
  let pollsLeft = 2;
  etcd.onCall = () => void (pollsLeft = 2);
  etcd.onSleep = () => void (--pollsLeft === 0 && etcd.calls.push('full ends'));
  await defragment(etcd, { isFullRunning: async () => pollsLeft > 0, snapshotTimeoutMs: 3_000 });
  expect(etcd.calls).toEqual(['full ends', 'defragment m2', 'full ends', 'defragment m3']);
});

test('a full that does not end stops the run, unless there is nothing to do', async () => {
  using etcd = new ModelEtcd([{}]);
  const stalled = { isFullRunning: async () => true, snapshotTimeoutMs: 10_000 };
  expect(await outcomeOf(() => defragment(etcd, stalled))).toBe('done');
  Object.assign(etcd.member(1), loose);
  await expect(defragment(etcd, stalled)).rejects.toMatchObject({ code: 'DEFRAG_REFUSED', retriable: true });
  expect(etcd.calls).toEqual([]);
});

/** Lets the second member of the model run on this host, with its data in /data. */
async function withLocalMember() {
  const pages = Object.assign(await serveMemberPages(), { flags: ['--data-dir=/data'] });
  const observe = vi.spyOn(MemberReader.prototype, 'observe');
  const ofModel = observe.getMockImplementation()!;
  observe.mockImplementation(async (options) => {
    const facts = await ofModel(options);
    Object.assign(facts.members[1]!, { endpoint: pages.endpoint });
    return facts;
  });
  return pages;
}

test('no step begins while any member sends a snapshot, also to another program', async () => {
  using etcd = new ModelEtcd([loose, {}, {}]);
  await using member = await withLocalMember();
  member.open.Snapshot = 2;
  etcd.onSleep = () => void (--member.open.Snapshot === 0 && etcd.calls.push('snapshots end'));
  await defragment(etcd, { isFullRunning: async () => false });
  expect(etcd.calls).toEqual(['snapshots end', 'lead m2', 'defragment m1']);
});

test('the disk of a member is measured before each step, and a lack of space fails the run for good', async () => {
  using etcd = new ModelEtcd(THREE);
  await using _member = await withLocalMember();
  using _disk = fakeDisk((path) => (path === '/data' && etcd.calls.length > 0 ? 2 : 3) * MIB);
  await expect(defragment(etcd, { stateDir: '/state' })).rejects.toMatchObject({
    code: 'DEFRAG_REFUSED',
    retriable: false,
  });
  expect(etcd.calls).toEqual(['defragment m2']);
  await defragment(etcd, { skipDiskCheck: true });
  expect(etcd.calls.join(', ')).toBe(IN_TURN);
});

test('a scheduled run says how to measure the disk that it has skipped, and is not retried', async () => {
  using etcd = new ModelEtcd([{}, loose, {}]);
  await using member = await withLocalMember();
  member.flags = ['--data-dir=/', '--wal-dir=/'];
  using _disk = fakeDisk(() => 1, { sizeBytes: 0 });
  const limits = { reclaimBytesMin: 2 * MIB, reclaimRatioMin: 0.2, lagEntriesMax: 1_000, isScheduled: true };
  await expect(defragment(etcd, { limits })).rejects.toMatchObject({
    code: 'DEFRAG_REFUSED',
    message: expect.stringMatching(/skipped m2.* at \/ cannot be measured/),
    remedy: expect.stringContaining('bind-mount'),
    retriable: false,
  });
  expect(etcd.calls).toEqual([]);
});
