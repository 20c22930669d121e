import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { chains } from '../../repository/planning/coverage.ts';
import type { FullEntry, Inventory, TimelineInventory } from '../../repository/inventory.ts';
import { capturedLater } from '../../repository/planning/captured-later.ts';
import { planRestore, without } from '../../repository/planning/plan-restore.ts';
import { resolveTimeByPoints } from '../../repository/planning/time-points.ts';
import { gardenerKeeps } from './testing/gardener-walk.ts';
import { planRetention } from './plan-retention.ts';
import type { RetentionOptions } from './retention-options.ts';
import type { RetentionPlan } from './retention-decision.ts';
import type { RetentionPolicy, RetentionRule } from './policy.ts';
import {
  leaseEntry,
  NOW_MS,
  protectionOptions,
  retentionHistory,
  retentionHistoryOnTime,
  retentionPolicy,
  retentionProtections,
} from './testing/retention-arbitrary.ts';

/** The same histories in every run of the suite; another seed gives others. */
const SEED = Number(process.env['ETCD_OPS_TEST_SEED'] ?? 20_261_120);
const RUNS = 1_000;
/** Number of runs for the slower test. */
const MOMENT_RUNS = 500;
const BEYOND_ALL = 1_000;
const DAY_MS = 86_400_000;

/** The inventory after the objects of some decisions are removed. */
function after(inventory: Inventory, removed: RetentionPlan['remove']): Inventory {
  return without(inventory, new Set(removed.flatMap(({ keys }) => keys)));
}

/** Returns every revision of a timeline that can be restored from the given full snapshots and deltas. */
function restorable({ fulls, deltas }: Pick<TimelineInventory, 'fulls' | 'deltas'>): Set<number> {
  const captured = new Set<number>();
  for (const { first, last } of deltas) for (let one = first; one <= last; one++) captured.add(one);
  const found = new Set<number>();
  for (const { revision, manifest } of fulls) {
    for (let one = Math.max(1, manifest.compactRevision); one <= revision; one++) found.add(one);
    for (let one = revision + 1; captured.has(one); one++) found.add(one);
  }
  return found;
}

function restorableFrom(timeline: TimelineInventory, full: FullEntry, withDeltas = true): Set<number> {
  return restorable({ fulls: [full], deltas: withDeltas ? timeline.deltas : [] });
}

/** Returns the time from which ages are measured: that of the newest full snapshot, or of a later delta. */
function agingMs(inventory: Inventory): number {
  const newest = inventory.timelines.findLast(({ fulls }) => fulls.length > 0);
  if (newest === undefined) return NOW_MS;
  const full = newest.fulls.at(-1)!;
  const behind = newest.deltas.filter(({ last }) => last > full.revision);
  const times = [stateMs(full), ...behind.map(({ lastObservedMs }) => lastObservedMs)].filter(
    (timeMs) => timeMs > 0 && timeMs <= NOW_MS,
  );
  return times.length === 0 ? NOW_MS : Math.max(...times);
}

function countedFulls({ timelines }: Inventory): FullEntry[] {
  return timelines.flatMap(({ fulls }) => fulls).filter(({ manifest }) => manifest.interim !== true);
}

/** Returns the full snapshots that a rule keeps, computed independently of the planner. */
function wantedBy(rule: RetentionRule, inventory: Inventory): FullEntry[] {
  const all = countedFulls(inventory);
  const past = all.filter((full) => stateMs(full) <= NOW_MS);
  const future = all.filter((full) => stateMs(full) > NOW_MS);
  switch (rule.kind) {
    case 'always':
      return all;
    case 'last':
      return all.slice(-rule.count);
    case 'within':
      return [...future, ...past.filter((full) => agingMs(inventory) - stateMs(full) <= rule.durationMs)];
    case 'each': {
      const nameOf = (full: FullEntry): string => {
        const iso = new Date(stateMs(full)).toISOString();
        const { length } = { hour: 'yyyy-mm-ddThh', day: 'yyyy-mm-dd', month: 'yyyy-mm', year: 'yyyy', week: '' }[
          rule.period
        ];
        if (rule.period !== 'week') return iso.slice(0, length);
        const monday = Date.parse(iso.slice(0, 10));
        return new Date(monday - ((new Date(monday).getUTCDay() + 6) % 7) * DAY_MS).toISOString();
      };
      const names = [...new Set(past.map(nameOf))].sort().slice(-rule.count);
      return [
        ...future,
        ...names.flatMap((name) => {
          const own = past.filter((full) => nameOf(full) === name);
          const newest = Math.max(...own.map(stateMs));
          const found = own.filter((full) => stateMs(full) === newest);
          // Any of several with the same time may be kept.
          return found.length === 1 ? found : [];
        }),
      ];
    }
    case 'exponential': {
      const byTime = past.toSorted((left, right) => stateMs(left) - stateMs(right));
      const kept = gardenerKeeps(byTime.map(stateMs), Math.min(NOW_MS, agingMs(inventory) + DAY_MS));
      return [...future, ...byTime.filter((_, index) => kept.has(index))];
    }
  }
}

/** For a derived full, the time when its sources were observed. */
function stateMs({ createdAtMs, manifest }: FullEntry): number {
  return manifest.seenAt === undefined ? createdAtMs : Date.parse(manifest.seenAt);
}

/** The revisions that must stay restorable, by timeline. */
function promised(inventory: Inventory, policy: RetentionPolicy, options: RetentionOptions): Map<number, Set<number>> {
  const must = new Map<number, Set<number>>();
  const all = inventory.timelines.flatMap(({ fulls }) => fulls);
  const wanted = new Set(policy.rules.flatMap((rule) => wantedBy(rule, inventory)));
  const proven = options.proven?.find(({ record }) => all.some(({ key }) => key === record.full));
  for (const timeline of inventory.timelines) {
    const own = new Set<number>();
    const promise = (revisions: Iterable<number>): void => {
      for (const revision of revisions) own.add(revision);
    };
    for (const full of timeline.fulls) {
      if (full === all.at(-1) || full === countedFulls(inventory).at(-1)) {
        promise(restorableFrom(timeline, full));
      }
      if (full.key === proven?.record.full) {
        promise([...restorableFrom(timeline, full)].filter((one) => one <= proven.provenTo));
      }
      if (wanted.has(full)) promise(restorableFrom(timeline, full, policy.deltaRetention === 'with-base'));
    }
    const possible = restorable(timeline);
    for (const pin of options.pins ?? []) {
      if (pin.timeline === timeline.timeline && possible.has(pin.revision)) own.add(pin.revision);
    }
    if (policy.windowMs > 0) promise(insideWindow(timeline, agingMs(inventory) - policy.windowMs));
    must.set(timeline.timeline, own);
  }
  if (policy.windowMs > 0) {
    for (const { timeline, revision } of momentsInside(inventory, policy)) must.get(timeline)!.add(revision);
  }
  return must;
}

/** The restorable revisions made within the window: neither they nor later ones are known to have existed before it. */
function insideWindow(timeline: TimelineInventory, startMs: number): number[] {
  const possible = restorable(timeline);
  const before = [
    ...timeline.fulls.filter((full) => stateMs(full) <= startMs).map(({ revision }) => revision),
    ...timeline.deltas
      .filter(({ last, lastObservedMs }) => lastObservedMs > 0 && lastObservedMs <= startMs && possible.has(last))
      .map(({ last }) => last),
  ];
  const young = [
    ...timeline.fulls.filter((full) => stateMs(full) > startMs).map(({ revision }) => revision),
    ...timeline.deltas
      .filter(({ last, lastObservedMs }) => lastObservedMs > startMs && possible.has(last))
      .map(({ last }) => last),
  ];
  return [...possible].filter(
    (revision) => revision > Math.max(0, ...before) && young.some((known) => revision <= known),
  );
}

/** Returns every point in time in the retention window, as `restore --time` resolves it. */
function momentsInside(inventory: Inventory, policy: RetentionPolicy): { timeline: number; revision: number }[] {
  const endMs = agingMs(inventory);
  const startMs = endMs - policy.windowMs;
  const times = inventory.timelines
    .flatMap(({ fulls, deltas, record }) => [
      ...fulls.map(stateMs),
      ...deltas.map(({ lastObservedMs }) => lastObservedMs),
      ...(record === undefined ? [] : [Date.parse(record.startedAt)]),
    ])
    .flatMap((timeMs) => [timeMs - 1, timeMs]);
  const asked = [startMs, ...times, endMs, NOW_MS].filter((timeMs) => timeMs >= startMs && timeMs <= NOW_MS);
  return asked.flatMap((timeMs) => resolve(inventory, timeMs) ?? []);
}

/** Resolves a point in time to a state. `whole` is the inventory before any deletion. A merged delta keeps the times of its inputs. */
function resolve(
  inventory: Inventory,
  timeMs: number,
  whole = inventory,
): { timeline: number; revision: number } | undefined {
  const timelines = inventory.timelines.filter(({ fulls }) => fulls.length > 0).toReversed();
  const seen = new Map(
    timelines.map(({ timeline, deltas }) => {
      const before = whole.timelines.find((one) => one.timeline === timeline)!.deltas;
      const covered = before.filter(({ first, last }) => deltas.some((one) => one.first <= first && one.last >= last));
      const times = covered.map(({ last, lastObservedMs }) => ({ revision: last, observedMs: lastObservedMs }));
      return [timeline, times.filter(({ observedMs }) => observedMs > 0)] as const;
    }),
  );
  try {
    return resolveTimeByPoints(timelines, timeMs, seen);
  } catch {
    return undefined;
  }
}

// Without the bias towards small values, most histories have several full snapshots and gaps.
const scenario = fc.noBias(
  fc.record({
    inventory: retentionHistory,
    policy: retentionPolicy,
    protections: retentionProtections,
    /** Position of a crash. */
    cut: fc.double({ min: 0, max: 1, noNaN: true }),
    /** Selects the deletions that one run performs. The others are pending, rejected or not yet due. */
    some: fc.infiniteStream(fc.boolean()),
  }),
);

describe('over random histories', () => {
  test('no plan breaks a guarantee, wherever it is interrupted', { timeout: 600_000 }, () => {
    fc.assert(
      fc.property(scenario, ({ inventory, policy, protections, cut, some }) => {
        const options = protectionOptions(inventory, protections);
        const plan = planRetention(inventory, policy, options);
        expectWholeAndOnce(inventory, plan);
        const going = new Set(plan.remove.flatMap(({ keys }) => keys));
        for (const key of options.locked!.keys()) expect(going.has(key), `${key} is locked`).toBe(false);

        const must = promised(inventory, policy, options);
        const count = Math.floor(cut * (plan.remove.length + 1));
        const states = [plan.remove, plan.remove.slice(0, count), plan.remove.filter(() => some.next().value === true)];
        for (const removed of states) {
          const left = after(inventory, removed);
          expectPromises(left, must);
          // The next run makes a new plan, whatever the first one left undone.
          const again = planRetention(left, policy, options);
          expectPromises(after(left, again.remove), must);
          if (removed === plan.remove) expect(again.remove).toEqual([]);
        }
        expectSameLatest(inventory, after(inventory, plan.remove));
      }),
      { numRuns: RUNS, seed: SEED },
    );
  });

  test('the leases of what stays are kept, and so are captured revisions that no full has reached yet', () => {
    fc.assert(
      fc.property(scenario, ({ inventory, policy, protections, some }) => {
        for (const one of inventory.timelines) {
          const ends = [
            ...one.fulls.map(({ revision }) => revision),
            ...one.deltas.map(({ last }) => last),
            BEYOND_ALL,
          ];
          one.leases = [...new Set(ends)]
            .sort((a, b) => a - b)
            .map((end) => leaseEntry(one.timeline, end, some.next().value === true ? NOW_MS : 0));
        }
        const { remove } = planRetention(inventory, policy, {
          ...protectionOptions(inventory, protections),
          locked: new Map(),
        });
        const gone = new Set(remove.flatMap(({ keys }) => keys));
        const stays = ({ key }: { key: string }): boolean => !gone.has(key);
        const open = inventory.timelines.findLast(({ fulls }) => fulls.length > 0)?.timeline ?? 0;
        for (const { timeline, fulls, deltas, leases = [] } of inventory.timelines) {
          const kept = deltas.filter(stays);
          const ends = [
            ...fulls.filter(stays).map(({ revision }) => revision),
            ...kept.map(({ last }) => last),
            BEYOND_ALL,
          ];
          expect(leases.filter(stays)).toEqual(
            leases.filter(({ revision, modifiedAtMs }) => modifiedAtMs > 0 || ends.includes(revision)),
          );
          const waiting = deltas.filter(({ last }) => timeline >= open && last > (fulls.at(-1)?.revision ?? 0));
          expect(
            waiting.filter(({ first, last }) => !kept.some((one) => one.first <= first && one.last >= last)),
          ).toEqual([]);
        }
      }),
      { numRuns: MOMENT_RUNS, seed: SEED },
    );
  });

  test('the newest files of each host are kept, and other files go with their full, before its data', () => {
    fc.assert(
      fc.property(scenario, ({ inventory, policy, protections, some }) => {
        const fulls = inventory.timelines.flatMap((timeline) => timeline.fulls);
        for (const full of fulls) {
          const hosts = ['a', 'b'].filter(() => some.next().value === true);
          full.hostFiles = hosts.map((host) => ({
            ...full,
            cluster: 'prod',
            host,
            key: `${full.key}.${host}`,
            modifiedAtMs: 0,
          }));
        }
        const gone = planRetention(inventory, policy, protectionOptions(inventory, protections)).remove.flatMap(
          ({ keys }) => keys,
        );
        for (const { key, hostFiles = [] } of fulls) {
          for (const files of hostFiles) {
            const newest = fulls.findLast((one) => one.hostFiles!.some(({ host }) => host === files.host))!;
            expect(gone.slice(0, gone.indexOf(key) + 1).includes(files.key)).toBe(gone.includes(key));
            expect(gone.includes(files.key)).toBe(gone.includes(key) && newest.key !== key);
          }
        }
      }),
      { numRuns: 100, seed: SEED },
    );
  });

  test('moments in the window stay restorable', { timeout: 600_000 }, () => {
    fc.assert(
      fc.property(retentionHistoryOnTime, retentionPolicy, retentionProtections, (inventory, policy, protections) => {
        fc.pre(policy.windowMs > 0);
        const plan = planRetention(inventory, policy, protectionOptions(inventory, protections));
        const left = after(inventory, plan.remove);
        const startMs = agingMs(inventory) - policy.windowMs;
        for (let part = 0; part <= 8; part++) {
          const timeMs = startMs + (part * (NOW_MS - startMs)) / 8;
          if (resolve(inventory, timeMs) !== undefined) expect(resolve(left, timeMs, inventory)).toBeDefined();
        }
      }),
      { numRuns: MOMENT_RUNS, seed: SEED },
    );
  });
});

function expectWholeAndOnce(inventory: Inventory, plan: RetentionPlan): void {
  const keys = [...plan.keep, ...plan.remove].flatMap((decision) => decision.keys);
  const fulls = inventory.timelines.flatMap((timeline) => timeline.fulls);
  const deltas = inventory.timelines.flatMap((timeline) => timeline.deltas);
  expect(new Set(keys).size).toBe(keys.length);
  expect(keys.length).toBe(2 * fulls.length + deltas.length);
}

function expectPromises(inventory: Inventory, must: ReadonlyMap<number, ReadonlySet<number>>): void {
  for (const [timeline, revisions] of must) {
    const possible = restorable(inventory.timelines.find((one) => one.timeline === timeline)!);
    for (const revision of revisions) {
      if (!possible.has(revision)) throw new Error(`revision ${revision} of timeline ${timeline} was promised`);
    }
  }
}

function expectSameLatest(before: Inventory, left: Inventory): void {
  if (before.timelines.every((timeline) => chains(timeline).length === 0)) return;
  const latest = planRestore(before, { kind: 'latest' }, { allowOlder: true });
  const { revision, timeline } = planRestore(left, { kind: 'latest' }, { allowOlder: true });
  expect({ revision, timeline }).toEqual({ revision: latest.revision, timeline: latest.timeline });
  // If the latest state could be restored without allowOlder, it still can.
  if (capturedLater(before, latest) === undefined) expect(capturedLater(left, latest)).toBeUndefined();
}
