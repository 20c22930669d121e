import { systemClock, type Clock, type EtcdOpsError } from '@etcd-ops/core';
import { MirrorTarget, type Skip } from '@etcd-ops/etcd-client/mirror-records';
import { MemoryEtcd } from '@etcd-ops/etcd-client/testing';
import { expect, test, vi } from 'vitest';
import type { MirrorOptions } from './mirror-options.ts';
import { follow, Pair, type Change, type SetUp } from './testing/mirror-pair.ts';
import { asRevisions, modelBackups, timeOf } from './testing/model-backups.ts';

const POLL_MS = 777;
const HOUR_MS = 3_600_000;
/** The leases of a state after a gap have no known TTL. */
const PLAIN: SetUp = { prefix: 'app/', toPrefix: 'copy/', leases: 'none', operationsMax: 128, slowness: 0 };
const put = (key: string, value?: string): Change => ({ key, value, lease: 0n });
const counting = (count: number, key = 'app/a'): Change[][] =>
  Array.from({ length: count }, (_, at) => [put(key, String(at))]);

/** Runs a mirror of backups until it waits for new ones. */
async function catchUp(
  pair: Pair,
  options: Pick<MirrorOptions, 'repository'> & Partial<MirrorOptions>,
  nowMs = timeOf(0, 9),
) {
  const stop = new AbortController();
  const clock: Clock = {
    now: () => nowMs,
    sleep(ms, signal) {
      if (ms === POLL_MS) stop.abort();
      return systemClock.sleep(ms, signal);
    },
  };
  using mirror = pair.mirror({ clock, signal: stop.signal, pollMs: POLL_MS, ...options });
  return await mirror.run();
}

/** Returns a pair whose backups have these revisions, in deltas of three. */
async function backedUp(history: Change[][], backups: ReturnType<typeof modelBackups>): Promise<Pair> {
  const pair = new Pair(PLAIN);
  for (const changes of history) pair.write(changes);
  const { last, addFull, addDelta } = backups.of(history);
  await addFull(2);
  for (let first = 3; first <= last; first += 3) await addDelta(first, first + 2);
  return pair;
}

/** All backups of a test are of the cluster 1, so it is the checkpoint that names another source. */
async function renameSource(pair: Pair, other: { clusterId?: string; timeline?: number }): Promise<void> {
  const target = new MirrorTarget(pair.target.keys, { name: 'prod' });
  await target.load();
  await target.advance([], { ...target.checkpoint!, source: { ...target.checkpoint!.source, ...other } });
}

test('a delayed mirror has no change that is younger than its delay, and never goes back', async () => {
  await using backups = modelBackups();
  const pair = await backedUp(asRevisions(counting(13)), backups);
  const reached: (number | undefined)[] = [];
  for (const dueMs of [timeOf(1), timeOf(5) - 1, timeOf(5), timeOf(10), timeOf(6), timeOf(11)]) {
    await catchUp(pair, { ...backups.options, delayMs: HOUR_MS }, dueMs + HOUR_MS);
    reached.push(pair.revision);
  }
  expect(reached).toEqual([undefined, 2, 5, 8, 8, 11]);
});

test.for([
  [{ promoteAt: 7 }, 7],
  [{ promoteAt: 7, promoteTimeline: 1 }, 7],
  [{ promoteAt: 'latest' }, 14],
] as const)('the request %j overrides the delay, and after it nothing is written', async ([requests, revision]) => {
  await using backups = modelBackups();
  const pair = await backedUp(asRevisions(counting(13)), backups);
  const options = { ...backups.options, delayMs: HOUR_MS };
  await catchUp(pair, options, timeOf(2) + HOUR_MS);
  await pair.writeRequests({ ...requests, paused: true });
  expect([await catchUp(pair, options), pair.revision]).toEqual(['stopped', 2]);
  using single = pair.mirror({ ...options, clock: systemClock, signal: new AbortController().signal });
  await expect(single.bringTo({ kind: 'latest' })).rejects.toMatchObject({ facts: { ofMirror: 'paused' } });

  await pair.writeRequests(requests);
  expect([await catchUp(pair, options, timeOf(2) + HOUR_MS), pair.revision]).toEqual(['promoted', revision]);
  const before = pair.target.revision;
  await expect(catchUp(pair, { ...options, replace: true })).rejects.toMatchObject({ code: 'MIRROR_PROMOTED' });
  expect(pair.target.revision).toBe(before);
});

test('a running mirror writes nothing from a pause until it is resumed', async () => {
  const pair = new Pair(PLAIN);
  pair.write([put('app/a', 'first')]);
  const run = follow(pair);
  await run.until(() => pair.revision === 2);
  await pair.writeRequests({ paused: true });
  pair.write([put('app/a', 'second')]);
  await run.clock.advance(10_000);
  expect(pair.revision).toBe(2);
  await pair.writeRequests({ promoteAt: 3 });
  await run.until();
  expect([await run.ended, pair.revision]).toEqual(['promoted', 3]);
});

test('a promotion at a revision that the source has not reached waits for it', async () => {
  const pair = new Pair(PLAIN);
  pair.write([put('app/a', 'first')]);
  const run = follow(pair);
  await run.until(() => pair.revision === 2);
  await pair.writeRequests({ promoteAt: 4 });
  for (const value of ['second', 'third']) {
    await run.clock.advance(10_000);
    pair.write([put('app/a', value)]);
  }
  await run.until();
  expect([await run.ended, pair.revision]).toEqual(['promoted', 4]);
});

test.for([8, 9, 12])(
  'after a restore of the source at revision 9, the target has revision %i of the new timeline',
  async (last) => {
    await using backups = modelBackups();
    const old = asRevisions([...counting(5), [put('app/lost', 'x')], [put('app/a')], []]);
    const pair = await backedUp(old, backups);
    await catchUp(pair, backups.options);
    await renameSource(pair, { clusterId: '2' });
    const history = [...old.slice(0, 3), ...asRevisions(counting(last - 4, 'app/b'))];
    const { addFull, addDelta } = backups.of(history, 2);
    await addFull(4);
    await addDelta(5);
    pair.source = new MemoryEtcd({ clusterId: 3n });
    for (const changes of history) pair.write(changes);
    await catchUp(pair, backups.options);
    expect(pair.revision).toBe(last);
    pair.expectEqual();
  },
);

test.for(['is killed', 'is paused'].flatMap((how) => [1, 2].map((after) => ({ how, after }))))(
  'a copy that $how after $after transactions does not pass for a state, and is finished by the next run',
  async ({ how, after }) => {
    await using backups = modelBackups();
    const pair = await backedUp(asRevisions(counting(4)), backups);
    const write = pair.target.keys.write.bind(pair.target.keys);
    let writes = 0;
    vi.spyOn(pair.target.keys, 'write').mockImplementation(async (...request) => {
      if (writes++ !== after) return await write(...request);
      if (how === 'is killed') throw new Error('killed');
      await pair.writeRequests({ paused: true });
      return await write(...request);
    });
    const ended = await catchUp(pair, backups.options).catch((error: unknown) => (error as Error).message);
    expect([ended, pair.revision]).toEqual([how === 'is killed' ? 'killed' : 'stopped', undefined]);
    await pair.writeRequests({});
    await catchUp(pair, backups.options);
    expect(pair.revision).toBe(5);
  },
);

test.for([
  [{ clusterId: '2' }, 'MIRROR_RANGE_OCCUPIED'],
  [{ timeline: 2 }, 'stopped'],
] as const)('a target that has the source %j gets nothing from these backups: %s', async ([other, outcome]) => {
  await using backups = modelBackups();
  const pair = await backedUp(asRevisions(counting(4)), backups);
  await catchUp(pair, { ...backups.options, delayMs: HOUR_MS }, timeOf(2) + HOUR_MS);
  await renameSource(pair, other);
  const ended = await catchUp(pair, backups.options).catch((error: unknown) => (error as EtcdOpsError).code);
  expect([ended, pair.revision]).toEqual([outcome, 2]);
});

/** The accident is in the backups, but not in the source of the pair, with which the target is compared. */
const ACCIDENT = 9;
const SKIPS: Readonly<Record<string, Skip>> = {
  'its revision': { revision: ACCIDENT, timeline: 1 },
  'its time': { deletionsBelow: 'app/a/k', beforeMs: timeOf(11) },
  'the head at the order': { deletionsBelow: 'app/a/k', beforeMs: 0, upTo: { timeline: 1, revision: ACCIDENT } },
};

test.for([
  ...Object.keys(SKIPS).flatMap((by) => [undefined, 12].map((gapAt) => ({ by, gapAt }))),
  { by: 'its revision', gapAt: 3 },
])(
  'an accident that is skipped by $by never arrives, and all else does, with a gap at $gapAt',
  async ({ by, gapAt }) => {
    await using backups = modelBackups();
    const historyWith = (accident: Change[]): Change[][] =>
      asRevisions([
        [put('app/a/kept', 'x'), put('app/a/kept-until-later', 'x'), put('app/a/b', 'x')],
        ...counting(ACCIDENT - 3),
        accident,
        ...counting(6, 'app/b'),
        [put('app/a/kept-until-later')],
      ]);
    const pair = new Pair(PLAIN);
    const beside = by === 'its revision' ? [] : [put('app/a/b'), put('app/a/kept-anew', 'x')];
    for (const changes of historyWith(beside)) pair.write(changes);
    const { last, addFull, addDelta } = backups.of(historyWith([put('app/a/kept'), ...beside]));
    await addFull(2);
    await catchUp(pair, backups.options);
    await pair.writeRequests({ skips: [SKIPS[by]!, { revision: 4, timeline: 2 }] });
    for (let first = 3; first <= last; first += 3) {
      await (first === gapAt ? addFull(first + 2) : addDelta(first, first + 2));
    }
    await catchUp(pair, backups.options);
    expect(pair.revision).toBe(last);
  },
);

test('neither of two skipped accidents arrives with the copy after a gap', async () => {
  await using backups = modelBackups();
  const historyWith = (first: Change[], second: Change[]) =>
    asRevisions([[put('app/one', 'x'), put('app/two', 'x')], ...counting(4), first, ...counting(1), second]);
  const pair = new Pair(PLAIN);
  for (const changes of historyWith([], [])) pair.write(changes);
  const { last, addFull, addDelta } = backups.of(historyWith([put('app/one')], [put('app/two')]));
  await addFull(2);
  await catchUp(pair, backups.options);
  await pair.writeRequests({ skips: [7, 9].map((revision) => ({ revision, timeline: 1 })) });
  await addFull(5);
  await addDelta(6, last);
  await catchUp(pair, backups.options);
  expect(pair.revision).toBe(last);
  pair.expectEqual();
});

test('a skipped accident does not arrive although a copy would be cheaper than its deltas', async () => {
  await using backups = modelBackups();
  const historyWith = (accident: Change[]) => asRevisions([[put('app/kept', 'x')], accident, ...counting(3)]);
  const pair = new Pair(PLAIN);
  for (const changes of historyWith([])) pair.write(changes);
  const { last, addFull, addDelta } = backups.of(historyWith([put('app/kept')]));
  await addFull(2);
  await catchUp(pair, backups.options);
  await pair.writeRequests({ skips: [{ revision: 3, timeline: 1 }] });
  await addDelta(3, last);
  const { repository } = backups.options;
  const [deltasFrom, replay] = [repository.deltasFrom.bind(repository), repository.replay.bind(repository)];
  let real: ReturnType<typeof deltasFrom>;
  vi.spyOn(repository, 'deltasFrom').mockImplementation((...span) =>
    (real = deltasFrom(...span))?.map((delta) => ({ ...delta, bytes: 1024 ** 4 })),
  );
  vi.spyOn(repository, 'replay').mockImplementation((_, span) => replay(real!, span));
  await catchUp(pair, backups.options);
  expect(pair.revision).toBe(last);
  pair.expectEqual();
});

test('a skipped accident does not arrive with a new timeline that was restored from after it', async () => {
  await using backups = modelBackups();
  const historyWith = (accident: Change[]) => asRevisions([[put('app/kept', 'x')], accident, ...counting(3)]);
  const pair = new Pair(PLAIN);
  for (const changes of historyWith([])) pair.write(changes);
  const history = historyWith([put('app/kept')]);
  const [old, restored] = [backups.of(history), backups.of(history, 2)];
  await old.addFull(2);
  await catchUp(pair, backups.options);
  await pair.writeRequests({ skips: [{ revision: 3, timeline: 1 }] });
  await old.addDelta(3, 4);
  await restored.addFull(restored.last);
  await catchUp(pair, backups.options);
  expect(pair.revision).toBe(restored.last);
});
