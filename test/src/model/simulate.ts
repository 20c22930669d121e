import fc from 'fast-check';
import { expect } from 'vitest';
import { checkSite } from './check-site.ts';
import { DAY_MS, HOUR_MS, type Policy } from './site.ts';
import { take, takeAndCheck, type Step } from './steps.ts';
import { World } from './world.ts';

const index = fc.nat(40);
const length = fc.integer({ min: 1, max: 4 });
const cut = fc.oneof(fc.constant({}), fc.constant({}), fc.record({ cutAfter: fc.nat(25) }));
const policy: fc.Arbitrary<Policy> = fc.constantFrom(
  { keepLast: 1 },
  { keepLast: 3 },
  { keepLast: 4, pointInTimeWindowMs: HOUR_MS },
  { keepLast: 1, keepDaily: 3, pointInTimeWindowMs: DAY_MS },
  { keepLast: 1, pointInTimeWindowMs: 7 * DAY_MS },
);
const collecting = fc.oneof(cut, cut, fc.constantFrom({ at: 'copy' }, { graceMs: HOUR_MS }, { isFull: true }));

const where = fc.constantFrom('main', 'copy');

type WeightedSteps = [weight: number, name: Step[0], ...given: fc.Arbitrary<unknown>[]][];

const BY_HAND: WeightedSteps = [
  [24, 'capture', length],
  [9, 'full'],
  [9, 'wait', fc.constantFrom(1, 25, 25, 200)],
  [10, 'gc', policy, collecting],
  [6, 'merge', cut],
  [6, 'copy', fc.constantFrom('all', 'newest'), cut],
  [2, 'removeBefore', index, fc.oneof(cut, fc.constant({ at: 'copy' }))],
  [2, 'pin', index],
  [1, 'unpin', index],
  [1, 'restore', index],
  [1, 'compact', cut],
  [1, 'exportAndImport'],
  [1, 'prove'],
  [1, 'renewDates'],
  [2, 'clone', length, fc.array(length, { minLength: 1, maxLength: 3 })],
  [2, 'remove', fc.constantFrom('full', 'delta'), index],
  [1, 'damage', fc.constantFrom('truncate', 'flip'), index],
];

/** The life of an installation whose daemons apply their own settings, with faults in either store. */
export const BY_DAEMONS: WeightedSteps = [
  [16, 'capture', length, fc.constantFrom(0, 0, 0, 2)],
  [10, 'full'],
  [6, 'wait', fc.constantFrom(1, 25, 25, 200)],
  [8, 'collect'],
  [12, 'replicate'],
  [4, 'takeOver', where, policy],
  [2, 'edit', where, policy],
  [1, 'confirm'],
  [4, 'restart'],
  [4, 'hostFiles', fc.constantFrom('cp1', 'cp2')],
  [4, 'removeBefore', index, fc.record({ at: where, byTime: fc.boolean() })],
  [4, 'pin', index],
  [1, 'unpin', index],
  [2, 'losePins', where],
  [1, 'empty', where],
  [1, 'outage', where, fc.constantFrom(1, 9)],
  [1, 'remove', fc.constantFrom('full', 'delta'), index, where],
  [2, 'damage', fc.constantFrom('truncate', 'flip'), index, where],
];

/** Checks random sequences of steps. Encryption takes most of the time of a run that has it. */
export async function simulateAtRandom(numRuns: number, { rotatesKeys = false, mix = BY_HAND } = {}): Promise<void> {
  const steps = mix.concat(rotatesKeys ? [[3, 'rotateKey']] : []).map(([weight, name, ...given]) => ({
    weight,
    arbitrary: fc.tuple(fc.constant(name), ...given) as fc.Arbitrary<Step>,
  }));
  const command = fc.oneof(...steps).map((step): fc.AsyncCommand<World, undefined> => ({
    check: () => true,
    run: (world) => takeAndCheck(world, step),
    toString: () => JSON.stringify(step),
  }));
  const property = fc.asyncProperty(fc.commands([command], { maxCommands: 50, size: 'max' }), async (commands) => {
    using world = new World();
    await world.start();
    await fc.asyncModelRun(() => ({ model: world, real: undefined }), commands);
  });
  await fc.assert(property, { numRuns, unbiased: true });
}

/** Writes steadily, and applies the same rules to both stores by hand. */
export async function simulateDays(days: number, rules: Policy, provesOn: (day: number) => boolean): Promise<void> {
  await expectLevelling(days, (day) => {
    const steps: Step[] = [['merge', {}], ['capture', 1], ['copy', 'all'], ['capture', 2], ['full']];
    if (provesOn(day)) steps.push(['prove']);
    return [...steps, ['gc', rules, { graceMs: HOUR_MS }], ['gc', rules, { at: 'copy' }]];
  });
}

/** Expects that no kind of object is more numerous in the second half of the time than in the first. */
export async function expectLevelling(days: number, stepsOn: (day: number) => Step[]): Promise<void> {
  using world = new World();
  await world.start();
  const peaks = [new Map<string, number>(), new Map<string, number>()] as const;
  for (let day = 0; day < days; day++) {
    for (const step of stepsOn(day)) await take(world, step);
    if (day % 60 === 59 || day === days - 1) {
      for (const site of Object.values(world.sites)) await checkSite(world, site);
    }
    const peak = peaks[day < days / 2 ? 0 : 1];
    for (const [name, { store }] of Object.entries(world.sites)) {
      for (const [kind, keys] of Map.groupBy(store.objects.keys(), (key) => `${name} ${key.split('/').at(-2)}`)) {
        peak.set(kind, Math.max(keys.length, peak.get(kind) ?? 0));
      }
    }
    world.wait(DAY_MS - (Date.now() % DAY_MS));
  }
  expect([...peaks[1]].filter(([kind, count]) => count > (peaks[0].get(kind) ?? 0))).toEqual([]);
}
