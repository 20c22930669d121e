import fc from 'fast-check';
import { expect, test } from 'vitest';
import type { Inventory, TimelineInventory } from '../../repository/inventory.ts';
import { manifestKey } from '../../repository/keys/object-key.ts';
import type { PinRecord } from '../../repository/retention-records.ts';
import { inventoryOf } from '../../repository/testing/repository-samples.ts';
import { planRetention } from '../retention/plan-retention.ts';
import { retentionPolicyOf, type RetentionPolicy } from '../retention/policy.ts';
import {
  NOW_MS,
  retentionHistory,
  retentionHistoryOnTime,
  retentionPolicy,
} from '../retention/testing/retention-arbitrary.ts';
import { supersededDeltas } from '../../repository/planning/overlaps.ts';
import type { ObjectInfo } from '../../storage/common/object-store.ts';
import { beyondPolicy } from './beyond-policy.ts';
import { planCopy, type CopySides } from './copy-plan.ts';

type Side = CopySides['source'];

function sideOf(inventory: Inventory): Side {
  const objects = new Map<string, ObjectInfo>();
  for (const { fulls, deltas } of inventory.timelines) {
    for (const { key, bytes } of [...fulls, ...deltas]) objects.set(key, { key, bytes, modifiedAtMs: 0 });
    for (const { key } of fulls) objects.set(manifestKey(key), { key: manifestKey(key), bytes: 1, modifiedAtMs: 0 });
  }
  return { inventory, objects };
}

function only(inventory: Inventory, keys: ReadonlySet<string>): Inventory {
  const timelines = inventory.timelines.map((timeline) => ({
    ...timeline,
    fulls: timeline.fulls.filter(({ key }) => keys.has(key)),
    deltas: timeline.deltas.filter(({ key }) => keys.has(key)),
  }));
  return { ...inventory, timelines };
}

/** What the target contains after a copy with a policy, and what was copied. */
function copied(source: Inventory, target: Inventory, policy: RetentionPolicy): { target: Inventory; count: number } {
  const sides = { source: sideOf(source), target: sideOf(target) };
  const exclude = beyondPolicy(sides, { policy, nowMs: NOW_MS, proven: [] });
  const { stages } = planCopy(sides, { scope: { kind: 'all' }, exclude, pins: true, nowMs: NOW_MS });
  const items = stages.flat();
  return {
    target: only(source, new Set([...sides.target.objects.keys(), ...items.map(({ key }) => key)])),
    count: items.length,
  };
}

const empty = (inventory: Inventory): Inventory => only(inventory, new Set());

test('ten backups in the source, one for each day in the target', () => {
  const fulls = Array.from({ length: 10 }, (_, index) => ({
    revision: index + 1,
    createdAtMs: NOW_MS - (10 - index) * 8 * 3_600_000,
  }));
  const source = inventoryOf(fulls, []);
  const policy: RetentionPolicy = {
    rules: [{ kind: 'each', period: 'day', count: 30 }],
    deltaRetention: 'with-base',
    windowMs: 0,
    timeZone: 'UTC',
  };
  const { target } = copied(source, empty(source), policy);
  const days = target.timelines[0]!.fulls.map(({ createdAtMs }) => new Date(createdAtMs).toISOString().slice(0, 10));
  expect(days).toEqual(['2026-11-17', '2026-11-18', '2026-11-19', '2026-11-20']);
});

test.for([
  ['source', undefined, true],
  ['target', undefined, true],
  ['source', NOW_MS + 1, true],
  ['source', NOW_MS, false],
] as const)('a full with a pin in the %s, until %s, is copied beyond the policy: %s', ([side, untilMs, isCopied]) => {
  const inventory = inventoryOf(
    [1, 2, 3].map((revision) => ({ revision, createdAtMs: NOW_MS - 10 + revision })),
    [],
  );
  const [pinned, unpinned] = inventory.timelines[0]!.fulls.map(({ key }) => key);
  const until = untilMs === undefined ? {} : { until: new Date(untilMs).toISOString() };
  const record = { timeline: 1, revision: 1, full: pinned, ...until } as PinRecord;
  const pins = [{ key: 'pin', modifiedAtMs: 0, record }];
  const sides = { source: sideOf(inventory), target: sideOf(empty(inventory)) };
  sides[side] = sideOf({ ...sides[side].inventory, retention: { pins, holds: [], marks: [], damaged: [] } });
  const left = beyondPolicy(sides, { policy: retentionPolicyOf({ maxBackups: 1 }), nowMs: NOW_MS, proven: [] });
  expect([left.has(pinned!), left.has(unpinned!)]).toEqual([!isCopied, true]);
});

/** Times in the future do not count, and a merged delta has only its last time. */
function isOfThePast({ fulls, deltas }: TimelineInventory): boolean {
  const times = [...fulls.map(({ createdAtMs }) => createdAtMs), ...deltas.map(({ lastObservedMs }) => lastObservedMs)];
  return times.every((timeMs) => timeMs <= NOW_MS);
}

const options = { nowMs: NOW_MS, orphanGraceMs: 0 };

test('everything that the policy keeps is copied, for any history and policy', () => {
  fc.assert(
    fc.property(retentionHistoryOnTime, retentionPolicy, (source, policy) => {
      fc.pre(source.timelines.some(({ fulls }) => fulls.length > 0) && source.timelines.every(isOfThePast));
      const { target } = copied(source, empty(source), policy);
      const there = new Set(sideOf(target).objects.keys());
      const kept = planRetention(source, policy, options).keep.filter(
        ({ kind }) => kind === 'full' || kind === 'delta',
      );
      // A larger delta contains the rows of those it replaces.
      const replaced = new Set(source.timelines.flatMap(({ deltas }) => [...supersededDeltas(deltas, () => true)]));
      for (const key of kept.flatMap(({ keys }) => keys)) if (!replaced.has(key)) expect(there).toContain(key);
    }),
    { numRuns: 200 },
  );
});

test('what the retention of the target removed does not come back, with any clocks', () => {
  fc.assert(
    fc.property(retentionHistory, retentionPolicy, (source, policy) => {
      fc.pre(source.timelines.some(({ fulls }) => fulls.length > 0));
      const { target } = copied(source, empty(source), policy);
      expect(copied(source, target, policy).count).toBe(0);
      const gone = new Set(planRetention(target, policy, options).remove.flatMap(({ keys }) => keys));
      const there = [...sideOf(target).objects.keys()].filter((key) => !gone.has(key));
      expect(copied(source, only(target, new Set(there)), policy).count).toBe(0);
    }),
    { numRuns: 200 },
  );
});
