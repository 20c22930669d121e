import { expect, test } from 'vitest';
import type { Origin } from './full-manifest.ts';
import type { Inventory } from './inventory.ts';
import { areMostKeysLost, lostStates, openLosses } from './lost-state.ts';
import type { PinRecord } from './retention-records.ts';
import { fullEntry, inventoryOf, minute, type SampleFull } from './testing/repository-samples.ts';

const full = (revision: number, keys: number, more: Partial<SampleFull> = {}, clusterId = 'a'): SampleFull => ({
  revision,
  ...more,
  manifest: { keys, clusterId },
});
const anew = { timeline: 2, createdAtMs: minute(100) };

function pinned(inventory: Inventory, of: SampleFull, endedBy?: number, revision = of.revision): Inventory {
  const record: PinRecord = {
    version: 1,
    kind: 'pin',
    id: '1795154400000-0123abcd',
    cluster: 'prod',
    timeline: 1,
    revision,
    full: fullEntry(of).key,
    reason: 'Last state',
    createdAt: '2026-11-20T07:00:00.000Z',
    ...(endedBy === undefined ? {} : { endedBy }),
  };
  const pins = [{ key: 'pin', modifiedAtMs: 0, record }];
  return { ...inventory, retention: { pins, holds: [], marks: [], damaged: [] } };
}

test.each([
  { before: 100, now: 49, lost: true },
  { before: 100, now: 50, lost: false },
  { before: 3, now: 0, lost: true },
  { before: 2, now: 0, lost: false },
])('from $before to $now keys: $lost', ({ before, now, lost }) => {
  expect(areMostKeysLost({ keys: before }, { keys: now })).toBe(lost);
  expect(areMostKeysLost({}, { keys: now })).toBe(false);
});

test.each([
  ['events of Kubernetes expired', { keys: 10_000, leasedKeys: 9_000 }, { keys: 1_010, leasedKeys: 20 }, false],
  ['the other keys are gone as well', { keys: 10_000, leasedKeys: 9_000 }, { keys: 10, leasedKeys: 0 }, true],
  ['all keys expire by themselves', { keys: 500, leasedKeys: 500 }, { keys: 0, leasedKeys: 0 }, false],
  ['nothing is known of leases', { keys: 500 }, { keys: 10, leasedKeys: 10 }, true],
])('%s', (_, before, now, lost) => {
  expect(areMostKeysLost(before, now)).toBe(lost);
});

test('a cluster recreated empty raises an alarm until its last state is released', () => {
  const old = full(10, 500);
  const inventory = inventoryOf([old, full(2, 0, anew)], []);
  const lost = { what: 'keys', pin: '1795154400000-0123abcd', before: { keys: 500, revision: 10 }, now: { keys: 0 } };
  expect(lostStates(pinned(inventory, old, 2))).toMatchObject([lost]);
  expect(lostStates(inventory)).toEqual([]);
  // A pin made by a user is no sign of a loss.
  expect(lostStates(pinned(inventory, old))).toEqual([]);
});

test('a different cluster id raises an alarm, a restore of the same cluster does not', () => {
  const old = full(10, 500);
  const other = inventoryOf([old, full(11, 490, anew, 'b')], []);
  expect(lostStates(pinned(other, old, 2))).toMatchObject([{ what: 'cluster', now: { clusterId: 'b' } }]);
  expect(lostStates(pinned(inventoryOf([old, full(11, 490, anew)], []), old, 2))).toEqual([]);
  const imported = full(10, 500, {}, '0');
  expect(lostStates(pinned(inventoryOf([imported, full(11, 490, anew, 'b')], []), imported, 2))).toEqual([]);
});

test('an etcd that was never written to has lost nothing when a restore gives it another cluster id', () => {
  const lostAfter = (revision: number) => {
    const empty = full(1, 0);
    const deltas = revision === 1 ? [] : [{ first: 2, last: revision }];
    const inventory = inventoryOf([empty, full(9_000, 490, anew, 'b')], deltas);
    return lostStates(pinned(inventory, empty, 2, revision)).map(({ what }) => what);
  };
  expect(lostAfter(1)).toEqual([]);
  expect(lostAfter(2)).toEqual(['cluster']);
});

test('a sudden loss of most keys raises an alarm until they are back; a slow decline does not', () => {
  const fulls = [full(10, 500), full(20, 20)];
  expect(lostStates(inventoryOf(fulls, []))).toMatchObject([
    { what: 'keys', before: { revision: 10 }, now: { revision: 20 } },
  ]);
  expect(lostStates(inventoryOf([...fulls, full(30, 30)], []))).toHaveLength(1);
  expect(lostStates(inventoryOf([...fulls, full(30, 400)], []))).toEqual([]);
  expect(lostStates(inventoryOf([full(10, 500), full(20, 300), full(30, 160), full(40, 90)], []))).toEqual([]);
});

test('a clock that was set back neither turns growth into a loss, nor hides a loss', () => {
  const [early, late] = [{ createdAtMs: minute(5) }, { createdAtMs: minute(7) }];
  expect(lostStates(inventoryOf([full(10, 9, late), full(63, 62, early)], []))).toEqual([]);
  expect(lostStates(inventoryOf([full(63, 62, late), full(64, 9, early)], []))).toMatchObject([
    { what: 'keys', before: { revision: 63 }, now: { revision: 64 } },
  ]);
});

test('the state before is the pinned end of the old timeline, not its last full', () => {
  const old = full(10, 500);
  const inventory = inventoryOf([old, full(2, 0, anew)], [{ first: 11, last: 40, lastObservedMs: minute(90) }]);
  const time = new Date(minute(90)).toISOString();
  expect(lostStates(pinned(inventory, old, 2, 40))).toMatchObject([{ before: { timeline: 1, revision: 40, time } }]);
});

test('the alarm begins with the first full of the new timeline, before its record and the pin exist', () => {
  const old = full(10, 500);
  const stored = inventoryOf([old, full(2, 0, anew)], [{ first: 11, last: 40, lastObservedMs: minute(90) }]);
  const begin = { version: 1, kind: 'timeline', clusterId: 'a', startedAtRevision: 1, cause: 'first' } as const;
  const recordedUpTo = (last: number): Inventory => ({
    ...stored,
    timelines: stored.timelines.map((one) => {
      const { timeline } = one;
      return timeline > last ? one : { ...one, record: { ...begin, timeline, startedAt: '2026-11-20T07:00:00.000Z' } };
    }),
  });
  const early = lostStates(recordedUpTo(1));
  expect(early).toMatchObject([{ what: 'keys', before: { timeline: 1, revision: 40, keys: 500 } }]);
  expect(early[0]).not.toHaveProperty('pin');
  expect(lostStates(pinned(recordedUpTo(1), old, 2, 40))).toMatchObject([{ pin: '1795154400000-0123abcd' }]);
  // With the record, a missing pin was released.
  expect(lostStates(recordedUpTo(2))).toEqual([]);
});

test('a cluster that was restored from the backups is no other cluster, and has lost keys only if it lacks their last state', () => {
  const old = full(10, 500);
  const lostAfter = (keys: number, origin: object) => {
    const origins = [{ timeline: 1, revision: 10, startsAt: 9_000, ...origin }];
    const restored = { revision: 9_000, ...anew, manifest: { keys, clusterId: 'b', origins } };
    return lostStates(pinned(inventoryOf([old, restored], []), old, 2)).map(({ what }) => what);
  };
  expect(lostAfter(490, { revision: 8 })).toEqual([]);
  expect(lostAfter(3, { revision: 8 })).toEqual(['keys']);
  // The keys were deleted before the repair.
  expect(lostAfter(3, { isLossless: true })).toEqual([]);
});

const ENCRYPTED = { encryption: { format: 'age' as const, recipients: [] } };
const from = (revision: number) => ({ origins: [{ timeline: 1, revision, startsAt: revision }] });

test.each([
  ['it came back empty', 1, { raftIndex: 4, origins: [] }, true],
  ['clients wrote more than it had', 900, { raftIndex: 903, origins: [] }, true],
  ['the same, without the key', 900, { raftIndex: 903, ...ENCRYPTED }, true],
  ['clients repeated its first writes', 9, { raftIndex: 12, ...from(6) }, true],
  ['an earlier version found no origin', 900, { origins: [] }, true],
  ['an earlier version looked for none', 900, {}, false],
  ['it was restored', 90, { raftIndex: 4, ...from(90) }, false],
  ['it was restored, and the key is elsewhere', 90, { raftIndex: 4, ...ENCRYPTED }, false],
  ['a member was forced into a new cluster', 395, { raftIndex: 420, compactRevision: 395, ...ENCRYPTED }, false],
])('a loss is judged by the history, although all old keys are in deltas: %s', (_, revision, facts, isOpen) => {
  const old = full(1, 0);
  const manifest = { keys: revision - 1, clusterId: 'a', cause: 'fork', compactRevision: -1, ...facts };
  const inventory = inventoryOf([old, { revision, ...anew, manifest }], [{ first: 2, last: 400 }]);
  expect(openLosses(pinned(inventory, old, 2, 400)).map(({ before }) => before.revision)).toEqual(isOpen ? [400] : []);
  expect(openLosses(inventory), 'unpin closes it').toEqual([]);
});

test('a loss stays open through a second one, and a restore closes it', () => {
  const old = full(400, 300);
  const begun = (timeline: number, revision: number, facts: object = {}): SampleFull => ({
    revision,
    timeline,
    createdAtMs: minute(1_000 * timeline),
    manifest: { clusterId: 'a', raftIndex: 4, ...facts },
  });
  const openAfter = (last: SampleFull) => openLosses(pinned(inventoryOf([old, begun(2, 1), last], []), old, 2));
  expect(openAfter(begun(3, 1))).toMatchObject([{ before: { timeline: 1 }, now: { timeline: 3 } }]);
  expect(openAfter(begun(3, 400, from(400)))).toEqual([]);
});

test.each([
  ['a restore with a raised revision closes the loss', 9, []],
  ['writes during an outage of the backups leave it open', 6_000_900, [400]],
])('when the empty etcd is followed by a gap under the same cluster id, %s', (_, raftIndex, open) => {
  const old = full(400, 300);
  const empty = { revision: 1, ...anew, manifest: { keys: 0, clusterId: 'a', raftIndex: 4, origins: [] } };
  const manifest = { keys: 300, clusterId: 'a', raftIndex, compactRevision: 6_000_000, cause: 'gap' };
  const later = { revision: 6_000_000, timeline: 2, createdAtMs: minute(200), manifest };
  const lost = lostStates(pinned(inventoryOf([old, empty, later], []), old, 2));
  expect(lost.map(({ before }) => before.revision)).toEqual(open);
});

test('a loss that a restore has repaired does not return with the next loss', () => {
  const old = full(400, 300);
  const later = (timeline: number, revision: number, keys: number, at: number): SampleFull => ({
    revision,
    timeline,
    createdAtMs: minute(at),
    manifest: { keys, clusterId: 'a', raftIndex: 4, origins: [] },
  });
  const fulls = [old, later(2, 1, 0, 1_000), later(2, 6_000_000, 300, 2_000), later(3, 1, 0, 3_000)];
  expect(lostStates(pinned(inventoryOf(fulls, []), old, 2))).toEqual([]);
});

/** Each of these timelines began with an empty etcd of a new cluster id. */
const emptyIn = (timeline: number): SampleFull => ({
  revision: 1,
  timeline,
  manifest: { keys: 0, clusterId: `b${timeline}`, raftIndex: 4, origins: [] },
});
function bumpIn(timeline: number, source: Origin['source'], keys = 300): SampleFull {
  const revision = timeline * 6_000_000;
  const origins = [{ timeline, revision: 0, startsAt: revision, ...(source && { source }) }];
  return { revision, timeline, manifest: { keys, clusterId: `b${timeline}`, raftIndex: 4, origins } };
}
const first = { timeline: 1, revision: 400 };

test.for<[string, SampleFull[], string[]]>([
  ['its last state', [emptyIn(2), bumpIn(2, first)], []],
  ['an earlier state', [emptyIn(2), bumpIn(2, { ...first, revision: 390 })], []],
  ['its last state, in which most keys were deleted', [emptyIn(2), bumpIn(2, first, 3)], []],
  ['a state with few keys', [emptyIn(2), bumpIn(2, { ...first, revision: 5 }, 3)], ['keys 1']],
  ['a member that may have deleted them', [emptyIn(2), bumpIn(2, { ...first, isLowerBound: true }, 3)], ['keys 1']],
  ['other data', [emptyIn(2), bumpIn(2, undefined)], ['cluster 1']],
  ['its last state, after two empty ones', [emptyIn(2), emptyIn(3), bumpIn(3, first)], []],
  ['its last state, after three', [emptyIn(2), emptyIn(3), emptyIn(4), bumpIn(4, first)], []],
  ['its last state, twice', [emptyIn(2), bumpIn(2, first), emptyIn(3), bumpIn(3, first)], []],
  ['the recovered state', [emptyIn(2), bumpIn(2, first), emptyIn(3), bumpIn(3, { timeline: 2, revision: 12e6 })], []],
  ['its last state, and is lost again', [emptyIn(2), bumpIn(2, first), emptyIn(3)], ['keys 2']],
  [
    'the state of another cluster',
    [full(400, 300, anew, 'b'), bumpIn(3, { timeline: 2, revision: 400 })],
    ['cluster 1'],
  ],
])('a lost cluster gets a new id, and by a bump %s', ([, later, alarms]) => {
  const inventory = inventoryOf([full(400, 300), ...later], []);
  const pins = inventory.timelines.slice(0, -1).map(({ timeline, fulls }) => {
    const { key, revision } = fulls.at(-1)!;
    return { key, modifiedAtMs: 0, record: { timeline, revision, full: key, endedBy: timeline + 1 } as PinRecord };
  });
  const lost = lostStates({ ...inventory, retention: { pins, holds: [], marks: [], damaged: [] } });
  expect(lost.map(({ what, before }) => `${what} ${before.timeline}`)).toEqual(alarms);
});
