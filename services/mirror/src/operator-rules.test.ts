// The actions of an operator (`@etcd-ops/actions/mirror`), against a mirror that really runs.
import {
  applyMirrorRequest,
  compareMirror,
  planMirrorRequest,
  readMirrorStatus,
  type MirrorContext,
  type MirrorRequest,
} from '@etcd-ops/actions/mirror';
import { systemClock, type UnstoredChanges } from '@etcd-ops/core';
import {
  MirrorTarget,
  signOfLifePrefix,
  type Checkpoint,
  type StoredRequests,
} from '@etcd-ops/etcd-client/mirror-records';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { resolveMoment } from '@etcd-ops/actions/moment';
import { follow, Pair } from './testing/mirror-pair.ts';
import { asRevisions, modelBackups, timeOf } from './testing/model-backups.ts';

const WAIT_MS = 60_000;
const BEGAN_MS = Date.UTC(2026, 1);

// The actions wait on the system's clock.
beforeEach(() => {
  let nowMs = BEGAN_MS;
  // The pauses of a copy follow its real duration, and Date.now() has only whole milliseconds.
  vi.spyOn(systemClock, 'now').mockImplementation(() => Math.floor(nowMs));
  vi.spyOn(systemClock, 'monotonic').mockImplementation(() => nowMs);
  vi.spyOn(systemClock, 'sleep').mockImplementation(async (ms) => void (nowMs += ms));
});
afterEach(() => vi.restoreAllMocks());

/** Lets a mirror run until it has all of the source. */
async function mirrorAll(pair: Pair): Promise<void> {
  const run = follow(pair);
  await run.until(() => pair.revision === pair.source.revision);
  run.stop();
  await run.until();
  await run.ended;
}

type Stopped = Partial<Checkpoint> & { head?: number };

/** Returns a mirror that has stopped at revision 3, with `facts` in its checkpoint. Its source has gone on to `head`. */
async function stoppedMirror({ head = 4, ...facts }: Stopped = {}) {
  const pair = new Pair({ prefix: 'app/', toPrefix: 'copy/', leases: 'keep', operationsMax: 128, slowness: 0 });
  pair.write([{ key: 'app/a', value: 'x', lease: 1n }]);
  pair.write(['app/b', 'app/c', 'app/d'].map((key) => ({ key, value: 'x', lease: 0n })));
  await mirrorAll(pair);
  while (pair.source.revision < head) pair.write([{ key: 'app/b', value: 'later', lease: 0n }]);
  const target = new MirrorTarget(pair.target.keys, { name: 'prod' });
  await target.load();
  await target.advance([], { ...target.checkpoint!, ...facts });
  const context: MirrorContext = {
    name: 'prod',
    keys: pair.target.keys,
    endpoints: [],
    waitMs: WAIT_MS,
    signal: new AbortController().signal,
    source: {
      backups: undefined,
      liveHead: async () => ({ timeline: 1, revision: pair.source.revision }),
      open: async ({ revision }) => ({
        async *range() {
          yield* pair.source.pairs(revision);
        },
        [Symbol.asyncDispose]: async () => undefined,
      }),
    },
  };
  const request = async (given: MirrorRequest) =>
    await applyMirrorRequest(await planMirrorRequest(given, context), context);
  const put = (key: string, value: string | undefined, lease = 0n): void =>
    void pair.target.commit([
      { key: Buffer.from(key), value: value === undefined ? value : Buffer.from(value), lease },
    ]);
  const requests = async (): Promise<StoredRequests> => {
    await target.load();
    return target.requests;
  };
  return { pair, context, writeRequests: request, requests, put };
}

test('a comparison names each key that differs from the source at the checkpoint, and no other', async () => {
  const { context, put } = await stoppedMirror();
  expect(await compareMirror(context)).toEqual({ revision: 3, compared: 4, differences: [] });
  put('copy/a', 'x');
  put('copy/b', 'later');
  put('copy/c', undefined);
  put('copy/e', 'x');
  const { differences } = await compareMirror(context);
  expect(differences.map(({ key, difference }) => `${key} ${difference}`)).toEqual([
    'copy/a lease',
    'copy/b value',
    'copy/c missing',
    'copy/e extra',
  ]);
});

test.for([{ copying: true }, { part: 1 }] as const)('a target with %j is not compared', async (facts) => {
  const { context } = await stoppedMirror(facts);
  await expect(compareMirror(context)).rejects.toMatchObject({ facts: { ofMirror: 'mixed' } });
});

test.for([
  [{}, [], 'stopped'],
  [{}, [false], 'following'],
  [{}, [true], 'stalled'],
  [{}, [true, false], 'following'],
  [{ copying: true }, [false], 'copying'],
  [{ changedKey: 'copy/a' }, [false], 'stopped'],
] as const)('a mirror with %j, whose processes are stalled %j, is %s', async ([facts, stalls, state]) => {
  const { context, put } = await stoppedMirror(facts);
  for (const [at, isStalled] of stalls.entries()) {
    put(`${signOfLifePrefix('prod')}${at}`, JSON.stringify({ version: 1, isStalled }), 7n);
  }
  expect(await readMirrorStatus(context)).toMatchObject({ state, revision: 3, behindRevisions: 1 });
});

test('the lag of a mirror whose source has forked is unknown', async () => {
  const { context } = await stoppedMirror();
  context.source.liveHead = async () => ({ timeline: 2, revision: 3 });
  expect((await readMirrorStatus(context)).behindRevisions).toBeUndefined();
});

test.for<{ end?: number; timeline?: number; facts?: Stopped; outcome: string }>([
  { end: 3, outcome: 'promoted' },
  { end: 4, outcome: 'end-not-reached' },
  { end: 2, outcome: 'end-passed' },
  { end: 3, timeline: 2, outcome: 'end-not-reached' },
  { facts: { head: 3 }, outcome: 'promoted' },
  { facts: { head: 4 }, outcome: 'end-not-reached' },
  { end: 3, facts: { copying: true }, outcome: 'end-not-reached' },
  { end: 3, facts: { mustCompare: true }, outcome: 'promoted after the wait' },
  { end: 3, facts: { part: 1 }, outcome: 'promoted after the wait' },
])('without a running mirror, a promotion at revision 3: %j', async ({ end, timeline, facts, outcome }) => {
  const { writeRequests: request, requests } = await stoppedMirror(facts);
  const promoting = request({ kind: 'promote', at: end === undefined ? end : { revision: end, timeline } });
  if (outcome.startsWith('promoted')) expect((await promoting).status.state).toBe('promoted');
  else await expect(promoting).rejects.toMatchObject({ facts: { ofMirror: outcome } });
  const { promotedMs } = await requests();
  expect(promotedMs !== undefined).toBe(outcome.startsWith('promoted'));
  expect((promotedMs ?? 0) >= BEGAN_MS + WAIT_MS).toBe(outcome === 'promoted after the wait');
});

const HANGS = { reason: 'no answer', unreachable: 'NATS' };

test.for<[string, { arriving?: number[]; head?: number; recordedHead?: number; unstored?: UnstoredChanges }, number?]>([
  ['waits until the backups reach that time', { arriving: [4, 5, 6], head: 9 }, 5],
  ['takes the last revision of a quiet source', { head: 3, unstored: { reason: 'not permitted' } }, 3],
  ['takes the end of the backups if nothing shows more', { recordedHead: 3 }, 3],
  ['needs no daemon once the backups reach that time', { arriving: [4, 5, 6], unstored: HANGS }, 5],
  ['is refused while the event stream has more', { arriving: [4], head: 9 }],
  ['is refused if the lost daemon had seen more', { recordedHead: 4 }],
  ['is refused while the daemon hangs', { unstored: HANGS }],
])('a promotion at a time %s', async ([, { arriving = [], head, recordedHead, unstored }, promoteAt]) => {
  await using backups = modelBackups();
  const { addFull, addDelta } = backups.of(asRevisions([[], [], [], [], []]));
  const { stored } = backups;
  await addFull(3);
  if (recordedHead !== undefined) await stored.addWriter({ host: 'cp1', endpoints: [], headRevision: recordedHead });
  const { context } = await stoppedMirror();
  context.source.liveHead = async () => (head === undefined ? undefined : { timeline: 1, revision: head });
  context.source.backups = {
    inventory: () => stored.inventory(),
    resolve: async (target) => {
      const revision = arriving.shift();
      if (revision !== undefined) await addDelta(revision, revision);
      return await resolveMoment({ store: stored.store, inventory: await stored.inventory(), unstored }, target);
    },
  };
  const planning = planMirrorRequest({ kind: 'promote', timeMs: timeOf(5) + 1 }, { ...context, waitMs: 5_000 });
  if (promoteAt === undefined) await expect(planning).rejects.toMatchObject({ facts: { ofMirror: 'time-not-stored' } });
  else expect(await planning).toMatchObject({ goal: { promoteAt, promoteTimeline: 1 } });
});

test('a repair with --replace drops the skips that the mirror has passed, and no others', async () => {
  const { writeRequests: request, requests, pair } = await stoppedMirror();
  const passed = [
    { revision: 3, timeline: 1 },
    { deletionsBelow: 'app/', beforeMs: BEGAN_MS, upTo: { timeline: 1, revision: 3 } },
  ];
  const pending = [
    { revision: 4, timeline: 1 },
    { revision: 2, timeline: 2 },
    { deletionsBelow: 'app/', beforeMs: BEGAN_MS },
  ];
  await pair.writeRequests({ skips: [...passed, ...pending] });
  await request({ kind: 'repair', replace: true });
  expect(await requests()).toMatchObject({ skips: pending, repair: expect.any(String) });
});

test('a request changes only its own part of the stored requests, and only --replace takes back a promoted target', async () => {
  const { writeRequests: request, requests, pair, put } = await stoppedMirror();
  const after = async (given: MirrorRequest, code?: string): Promise<string> => {
    if (code === undefined) await request(given);
    else await expect(request(given)).rejects.toMatchObject({ code });
    return Object.keys(await requests())
      .toSorted()
      .join(' ');
  };
  expect(await after({ kind: 'skip', revisions: [{ revision: 9 }] })).toBe('skips version');
  expect(await after({ kind: 'pause' })).toBe('paused skips version');
  expect(await after({ kind: 'skip-deletions', prefix: 'app/' })).toBe('paused skips version');
  expect((await requests()).skips).toMatchObject([{ revision: 9 }, { deletionsBelow: 'app/', upTo: { revision: 4 } }]);
  expect(await after({ kind: 'repair' })).toBe('paused repair skips version');
  expect(await after({ kind: 'promote', at: { revision: 8 } }, 'ETCD_TIMEOUT')).toBe(
    'promoteAt promoteTimeline repair skips version',
  );
  expect(await after({ kind: 'resume', replace: true })).toBe('repair skips version');

  await request({ kind: 'promote', at: { revision: 3 } });
  pair.foreign.add('copy/own');
  put('copy/own', 'of a client');
  for (const kind of ['pause', 'resume', 'repair'] as const) {
    await expect(request({ kind }), kind).rejects.toMatchObject({ code: 'MIRROR_PROMOTED' });
  }
  expect(await after({ kind: 'resume', replace: true })).toBe('repair version');
  await mirrorAll(pair);
  pair.foreign.clear();
  pair.expectEqual();
});
