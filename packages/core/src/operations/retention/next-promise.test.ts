import { expect, test } from 'vitest';
import { restorableRanges } from '../../repository/planning/coverage.ts';
import type { FullManifest } from '../../repository/full-manifest.ts';
import type { Inventory } from '../../repository/inventory.ts';
import { gaps } from '../../repository/planning/promised.ts';
import type { PinRecord } from '../../repository/retention-records.ts';
import { inventoryOf, minute } from '../../repository/testing/repository-samples.ts';
import { nextPromise } from './next-promise.ts';
import { retentionPolicyOf } from './policy.ts';

type Rules = { keepLast: number; pointInTimeWindowMs?: number };

const NOW_MS = minute(40);
const ALL = { keepLast: 9 };
const lastMinutes = (minutes: number, keepLast = 1): Rules => ({ keepLast, pointInTimeWindowMs: minutes * 60_000 });

/**
 * Builds an inventory in which revision n is written in minute n. Full snapshots have no history. Delta n has the ten revisions up to n.
 */
function repository(fulls: number[], deltas: number[], earlier?: Inventory): Inventory {
  const inventory = inventoryOf(
    fulls.map((revision) => ({ revision, compact: revision })),
    deltas.map((last) => ({ first: last - 9, last })),
  );
  return earlier?.promise === undefined ? inventory : { ...inventory, promise: earlier.promise };
}

function collected(inventory: Inventory, rules: Rules, acceptsLosses = false): Inventory {
  const options = { policy: retentionPolicyOf({ maxBackups: 1, ...rules }), nowMs: NOW_MS, acceptsLosses };
  return { ...inventory, promise: { keys: [], record: nextPromise(inventory, restorableRanges(inventory), options) } };
}

function gapsOf(inventory: Inventory): string {
  return gaps(inventory, NOW_MS)
    .map(({ after, before = Infinity }) => `${after + 1}-${before - 1}`)
    .join(' ');
}

const WHOLE = collected(repository([10, 20, 30, 40], [20, 30, 40]), ALL);

test('the loss of the oldest or the newest backups shows only against a promise', () => {
  expect(gapsOf(WHOLE)).toBe('');
  expect(gapsOf(repository([20, 30], [30]))).toBe('');
  expect(gapsOf(repository([20, 30], [30], WHOLE))).toBe('10-19 31-40');
});

test('all that was captured after a collection is promised', () => {
  expect(gapsOf(repository([60], [], WHOLE))).toBe('10-59');
  expect(gapsOf(repository([10, 20, 30, 40, 50], [20, 30, 40], WHOLE))).toBe('41-49');
});

test.for([
  { rules: ALL, gap: '11-19' },
  { rules: { keepLast: 3 }, gap: '' },
  { rules: lastMinutes(35), gap: '11-19' },
  { rules: lastMinutes(5, 9), gap: '' },
])('lost deltas stay a gap as long as $rules would keep them', ({ rules, gap }) => {
  const robbed = repository([10, 20, 30, 40], [30, 40], WHOLE);
  expect(gapsOf(collected(collected(robbed, rules), rules))).toBe(gap);
  expect(gapsOf(collected(robbed, rules, true))).toBe('');
});

test.for([
  { rules: { keepLast: 4 }, gap: '10-19' },
  { rules: { keepLast: 3 }, gap: '' },
  { rules: lastMinutes(35), gap: '10-19' },
  { rules: lastMinutes(5, 4), gap: '10-10' },
])('a lost full stays a gap as long as $rules would keep it', ({ rules, gap }) => {
  expect(gapsOf(collected(collected(repository([20, 30, 40], [30, 40], WHOLE), rules), rules))).toBe(gap);
});

test('a pin is promised until it expires', () => {
  const withPin = (untilMs: number): Inventory => {
    const record = { timeline: 1, revision: 5, until: new Date(untilMs).toISOString() } as PinRecord;
    return { ...WHOLE, retention: { pins: [{ key: '', modifiedAtMs: 0, record }], holds: [], marks: [], damaged: [] } };
  };
  expect([NOW_MS + 1, NOW_MS].map((untilMs) => gapsOf(withPin(untilMs)))).toEqual(['5-5', '']);
});

/** Builds an inventory whose deltas end at `end`, and whose next full snapshot is at a revision that looks like a safe revision bump. */
function jumped(manifest: Partial<FullManifest>, { end = 20, to = 6_540_000 } = {}): Inventory {
  const fulls = [{ revision: 10 }, { revision: to, compact: to, createdAtMs: minute(30), manifest }];
  return inventoryOf(fulls, [{ first: 11, last: end }]);
}
const bumpOf = (revision: number) => ({ raftIndex: 5, origins: [{ timeline: 1, revision, startsAt: 6_540_000 }] });

test.for<[string, Inventory, string]>([
  ['a bump with data from elsewhere', jumped(bumpOf(0)), ''],
  ['the same, for which 0.9 recorded no origin', jumped({ raftIndex: 5, origins: [] }), ''],
  ['a bump in backups before 0.4', jumped({}), ''],
  ['a bump of a member that had more', jumped(bumpOf(21)), '21-6539999'],
  ['a compaction at a round revision', jumped({ raftIndex: 6_539_980, origins: [] }), '21-6539999'],
  ['the same, without a raft index', jumped({ origins: [] }), '21-6539999'],
  ['a compaction after a bump', jumped({ raftIndex: 15, origins: [] }, { to: 6_540_007 }), '21-6540006'],
])('the gaps after %s do not depend on a promise of the jump', ([, inventory, gap]) => {
  expect(gapsOf(inventory)).toBe(gap);
  const { promise } = collected(jumped({ origins: [] }, { to: inventory.timelines[0]!.fulls[1]!.revision }), ALL);
  expect(gapsOf({ ...inventory, promise: promise! })).toBe(gap);
});

test('deltas that are lost before a bump are a gap', () => {
  const { promise } = collected(jumped(bumpOf(0)), ALL);
  expect(gapsOf({ ...jumped(bumpOf(0), { end: 15 }), promise: promise! })).toBe('16-20');
  const { promise: ofJump } = collected(jumped({ origins: [] }), ALL);
  expect(gapsOf({ ...jumped(bumpOf(0)), promise: ofJump!, timelines: [] })).toBe('1-6540000');
});

test.for([
  { end: 1, gap: '' },
  { end: 2, gap: '3-6539999' },
])('a bump that 0.9 could not trace, after backups that end at revision $end', ({ end, gap }) => {
  const origins = [{ timeline: 1, revision: 21, startsAt: 6_540_000, isLowerBound: true as const }];
  const bumped = { revision: 6_540_000, compact: 6_540_000, manifest: { origins } };
  expect(gapsOf(inventoryOf([{ revision: end }, bumped], []))).toBe(gap);
});
