import { utimesSync } from 'node:fs';
import { join } from 'node:path';
import { hostname } from 'node:os';
import {
  decodeWriter,
  disputePin,
  openDispute,
  readDisplacedHost,
  systemClock,
  writerKey,
  type WriterRecord,
} from '@etcd-ops/core';
import { faultyStore } from '@etcd-ops/core/testing';
import type { StoredEnd } from '../evidence/stored-end.ts';
import { expect, test } from 'vitest';
import type { Fencing } from './fence-files.ts';
import { reviewFence } from './fence-review.ts';
import { storedSite } from '../testing/stored-site.ts';
import { WriterFence } from './writer-fence.ts';

interface Scene {
  fencing?: Partial<Fencing>;
  end?: Partial<StoredEnd>;
  isEtcdDown?: true;
  rival?: Partial<WriterRecord>;
  silentMs?: number;
  /** The name under which this state directory has written. */
  wroteAs?: string;
  /** The dispute in the repository. By default, it is this host's about timeline 2. */
  dispute?: { host?: string; timeline?: number; isChosen?: true };
}

/** What the review leaves behind. A flag that is absent must be false. */
interface Outcome {
  /** Why this host stays fenced. */
  fence: 'none' | 'dispute' | Fencing['reason'];
  disputesTimeline?: number;
  /** The repository has the pin that names the host which timeline 2 displaced. */
  isPinned?: boolean;
  /** The state directory no longer records what this host has written. */
  hasForgottenWrites?: boolean;
  /** The state directory is marked as older than the repository. */
  isStateOutdated?: boolean;
  /** A third timeline has begun. */
  hasNewTimeline?: boolean;
}

const NO_FLAGS = { isPinned: false, hasForgottenWrites: false, isStateOutdated: false, hasNewTimeline: false };

const DISPUTING: Scene = { fencing: { disputes: 2 }, dispute: {} };
const CHOSEN: Scene = { ...DISPUTING, dispute: { isChosen: true } };
const CLONE: Scene = { end: { rows: 'same' }, rival: { endpoints: ['localhost:1'] } };
const TWIN = { host: hostname(), writer: '1'.repeat(16) };

test.for<[string, Outcome, Scene]>([
  ['a replaced etcd', { fence: 'none' }, { end: { clusterId: '9' } }],
  ['an original that may be rebooting', { fence: 'cloned' }, { ...CLONE, silentMs: 899_000 }],
  ['an original that stays away', { fence: 'none' }, { ...CLONE, silentMs: 901_000 }],
  [
    'a choice against this history',
    { fence: 'cloned', isPinned: true },
    { ...CLONE, silentMs: 901_000, dispute: { host: 'x', isChosen: true } },
  ],
  ['a divergence that has ended', { fence: 'none' }, { ...CLONE, fencing: { reason: 'diverged' } }],
  [
    'a divergence that cannot be checked',
    { fence: 'diverged' },
    { fencing: { reason: 'diverged' }, end: { rows: 'unknown' }, silentMs: 901_000 },
  ],
  ['a divergence while etcd is down', { fence: 'diverged' }, { fencing: { reason: 'diverged' }, isEtcdDown: true }],
  [
    'a dispute while etcd is down',
    { fence: 'dispute', disputesTimeline: 2, isPinned: true },
    { ...DISPUTING, isEtcdDown: true },
  ],
  ['a briefly silent writer of a remote etcd', { fence: 'cloned' }, { end: { rows: 'same' }, silentMs: 119_000 }],
  ['a lost writer of a remote etcd', { fence: 'none' }, { end: { rows: 'same' }, silentMs: 121_000 }],
  ['a displaced host', { fence: 'dispute', disputesTimeline: 2, isPinned: true }, {}],
  ['rows that cannot be compared', { fence: 'cloned' }, { end: { rows: 'unknown' } }],
  ['a renamed clone', { fence: 'cloned' }, { wroteAs: 'original' }],
  ['a twin on the same timeline', { fence: 'cloned' }, { rival: { ...TWIN, timeline: 1 } }],
  ['a twin on a later timeline', { fence: 'dispute', disputesTimeline: 2, isPinned: true }, { rival: TWIN }],
  ['its own interrupted dispute', { fence: 'dispute', disputesTimeline: 2, isPinned: true }, { dispute: {} }],
  ['the dispute of a third host', { fence: 'cloned', isPinned: true }, { dispute: { host: 'x' } }],
  [
    'an earlier defeat',
    { fence: 'cloned', hasForgottenWrites: true },
    { dispute: { host: 'x', timeline: 1, isChosen: true } },
  ],
  [
    'an earlier defeat without proof',
    { fence: 'cloned' },
    { end: { rows: 'unknown' }, dispute: { timeline: 1, isChosen: true } },
  ],
  [
    'a choice on its own timeline',
    { fence: 'dispute', disputesTimeline: 1 },
    { end: { timeline: 1 }, dispute: { timeline: 1, isChosen: true } },
  ],
  [
    'an open dispute with a dead rival',
    { fence: 'dispute', disputesTimeline: 2, isPinned: true },
    { ...DISPUTING, rival: { state: 'ended' } },
  ],
  ['a dispute with a replaced etcd', { fence: 'none', isPinned: true }, { ...DISPUTING, end: { clusterId: '9' } }],
  ['a dispute about equal rows', { fence: 'cloned' }, { ...DISPUTING, end: { rows: 'same' } }],
  ['a dispute about an ended timeline', { fence: 'cloned' }, { ...DISPUTING, end: { timeline: 3 } }],
  ['a defeat', { fence: 'diverged', hasForgottenWrites: true }, { fencing: { disputes: 2 } }],
  ['a victory over a running rival', { fence: 'dispute', disputesTimeline: 2, isPinned: true }, CHOSEN],
  ['a victory', { fence: 'none', isPinned: true, isStateOutdated: true }, { ...CHOSEN, rival: { state: 'ended' } }],
  [
    'a victory after a compaction',
    { fence: 'none', isPinned: true, isStateOutdated: true, hasNewTimeline: true },
    { ...CHOSEN, rival: { state: 'ended' }, end: { rows: 'unknown' } },
  ],
])('the review of %s leaves %j', async ([, expected, scene]) => {
  await using site = await storedSite();
  const { repository, files } = site;
  const { store } = repository;
  const wrote = { host: scene.wroteAs ?? hostname(), timeline: 1, revision: 2 };
  await files.saveState({ writer: TWIN.writer, count: 1, wrote });
  const former = { cluster: 'test', writer: 'f'.repeat(16) };
  await repository.addWriter({ ...former, host: 'former', endpoints: [] });
  utimesSync(join(site.spec.store.bucket, writerKey(former)), 1, 1);
  await repository.addWriter({ host: 'rival', endpoints: [], timeline: 2, ...scene.rival });
  if (scene.dispute !== undefined) {
    const { host = hostname(), timeline = 2, isChosen } = scene.dispute;
    await openDispute(store, 'test', { host, rival: 'rival', timeline }, wrote);
    const keys = (await repository.inventory()).retention!.pins.map(({ key }) => key);
    if (isChosen) await store.delete(keys.filter((key) => key.includes(disputePin('rival', timeline))));
  }
  const fencing: Fencing = {
    reason: 'cloned',
    host: 'rival',
    at: '',
    isProven: true,
    clusterId: '1',
    ...scene.fencing,
  };
  await files.fence(fencing);
  const end: StoredEnd = { timeline: 2, revision: 2, rows: 'other', clusterId: '1', ...scene.end };
  const nowMs = (await repository.inventory()).writers![0]!.modifiedAtMs + (scene.silentMs ?? 0);

  await reviewFence(fencing, { store, cluster: 'test', files, end: scene.isEtcdDown ? undefined : end, nowMs });

  const { reason = 'none', disputes } = (await files.readFencing()) ?? {};
  const state = (await files.readState())!;
  expect({
    fence: disputes === undefined ? reason : 'dispute',
    disputesTimeline: disputes,
    isPinned: (await readDisplacedHost(store, 'test', 2)) !== undefined,
    hasForgottenWrites: state.wrote === undefined,
    isStateOutdated: state.isOutdated === true,
    hasNewTimeline: (await repository.inventory()).timelines.length > 2,
  }).toEqual({ ...NO_FLAGS, ...expected });
});

test.for([
  ['that a person has chosen against', true, {}, 'ended'],
  ['in an open dispute', false, {}, 'writes'],
  ['that differs from the rejected one', true, { rows: 'other' }, 'writes'],
  ['after the rejected one', true, { timeline: 3 }, 'writes'],
] as const)('the writer of a history %s', async ([, isChosen, changes, expected], { signal }) => {
  await using site = await storedSite();
  const { repository, files } = site;
  const { store } = repository;
  await repository.addWriter({ ...TWIN, endpoints: [], timeline: 2 });
  await openDispute(store, 'test', { host: 'first', rival: 'rival', timeline: 2 }, { timeline: 1, revision: 2 });
  const { retention } = await repository.inventory();
  const ofRival = retention!.pins.map(({ key }) => key).filter((key) => key.includes(disputePin('rival', 2)));
  if (isChosen) await store.delete(ofRival);
  const fence = new WriterFence({
    store,
    files,
    signal,
    cluster: 'test',
    writer: TWIN.writer,
    process: undefined,
    clock: systemClock,
    compare: async () => ({ timeline: 2, revision: 2, rows: 'same', clusterId: '1', ...changes }),
    onWaiting: () => undefined,
    onFenced: () => undefined,
    onOutdated: () => undefined,
  });
  expect(
    decodeWriter(await fence.stamp(await store.get(writerKey({ cluster: 'test', writer: TWIN.writer })))).state,
  ).toBe(expected);
  expect((await files.readFencing())?.reason).toBe(expected === 'ended' ? 'diverged' : undefined);
});

test('the fence of a replaced etcd ends even while the store cannot be listed', async () => {
  await using site = await storedSite();
  const store = faultyStore(site.repository.store);
  store.faults.push({ call: 'list', nth: 0, kind: 'before' });
  const fencing: Fencing = { reason: 'diverged', host: 'rival', at: '', isProven: true, clusterId: '1' };
  await site.files.fence(fencing);
  const end: StoredEnd = { timeline: 2, revision: 2, rows: 'other', clusterId: '9' };
  await reviewFence(fencing, { store, cluster: 'test', files: site.files, end, nowMs: 0 });
  expect(await site.files.readFencing()).toBeUndefined();
});
