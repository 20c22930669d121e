import { expect, test } from 'vitest';
import { checkSite, openRepository, readHealth } from './check-site.ts';
import { simulateAtRandom, simulateDays } from './simulate.ts';
import { DAY_MS, HOUR_MS } from './site.ts';
import { take, takeAndCheck, type Step } from './steps.ts';
import { World } from './world.ts';

const WEEK = { keepLast: 1, pointInTimeWindowMs: 7 * DAY_MS };
const THINNED = { keepLast: 4, pointInTimeWindowMs: HOUR_MS };
const CAPTURE: Step = ['capture', 3];
const NEXT_DAY: Step = ['wait', 25];
const DAY: Step[] = [CAPTURE, ['full'], NEXT_DAY];
const DAYS = [...DAY, ...DAY, ...DAY];
const CLONED: Step[] = [CAPTURE, CAPTURE, CAPTURE, ['clone', 9, [6]]];
const CLONED_AT_FULL: Step[] = [CAPTURE, ['clone', 3, [3, 3]], ['full']];
const LOST_DAY: Step[] = [...DAYS, ['gc', WEEK], ['remove', 'full', 0], ['remove', 'delta', 0]];

const SEQUENCES: Record<string, Step[]> = {
  'a copy of two histories': [...CLONED, ['copy', 'all']],
  'a proof of two histories': [...CLONED, ['prove']],
  'an export of two histories': [...CLONED, ['exportAndImport']],
  'two histories with renewed dates': [...CLONED, NEXT_DAY, ['renewDates'], NEXT_DAY, ['gc', WEEK]],
  'a clone that stored inside a merged delta': [
    CAPTURE,
    CAPTURE,
    NEXT_DAY,
    ['merge', {}],
    ['clone', 2, [2, 2]],
    NEXT_DAY,
    ['gc', WEEK],
  ],
  'retention of two histories that meet at a full': [...CLONED_AT_FULL, ['gc', { keepLast: 1 }]],
  'the newest chain of two histories that meet at a full': [...CLONED_AT_FULL, ['copy', 'newest']],
  'a lost pin': [...DAYS, ['pin', 1], ['remove', 'full', 0]],
  'a lost day in the window': [...LOST_DAY, ['gc', WEEK], ...DAY, ['gc', WEEK]],
  'a lost full before the window': [...DAYS, ['gc', THINNED], ['remove', 'full', 1], ['gc', THINNED], ['gc', THINNED]],
  'a lost timeline': [
    CAPTURE,
    ['restore', 1],
    ['gc', WEEK],
    ['remove', 'full', 0],
    ['remove', 'delta', 0],
    ['gc', WEEK],
  ],
  'a loss since the last collection': [['gc', WEEK], ...DAYS, ['remove', 'delta', 1], ['gc', WEEK]],
  'an accepted loss': [...LOST_DAY, ['gc', WEEK, { acceptsLosses: true }], ['gc', WEEK]],
  'thinned history, its copy and a longer window': [...DAYS, ['gc', THINNED], ['copy', 'all'], ['gc', WEEK]],
  'an old pin': [...DAYS, ['pin', 1], ['gc', { keepLast: 1 }], ['unpin', 0], ['gc', { keepLast: 1 }]],
  'an expired timeline': [...DAY, ['restore', 1], ['gc', { keepLast: 1 }]],
  'occasional copies of the newest chain': [['copy', 'newest'], ...DAYS, ['copy', 'newest']],
  'a removal inside a merged delta': [
    CAPTURE,
    ...DAYS,
    ['merge', {}],
    ['gc', WEEK],
    ['removeBefore', 2],
    NEXT_DAY,
    ['gc', WEEK],
    ['prove'],
  ],
  'a removal in both stores': [
    ['rotateKey'],
    ...DAYS,
    ['copy', 'all'],
    ['removeBefore', 5],
    ['copy', 'all'],
    ['removeBefore', 5, { at: 'copy' }],
    ['copy', 'all'],
  ],
  'a removal beside a pin': [
    ...DAYS,
    ['pin', 1],
    ['gc', WEEK],
    ['removeBefore', -1],
    ['unpin', 0],
    ['removeBefore', -1],
    CAPTURE,
  ],
  'a removal before a loss': [...DAYS, ['gc', WEEK], ['remove', 'delta', 2], ['removeBefore', 2]],
  'a removal of an earlier timeline': [...DAY, ['restore', 1], CAPTURE, ['gc', WEEK], ['removeBefore', -2]],
  'a removal where two histories meet': [...CLONED_AT_FULL, ['removeBefore', -1]],
  'a full bucket': [...DAYS, ['gc', { keepLast: 1 }, { isFull: true }]],
  'a truncated encrypted delta': [['rotateKey'], CAPTURE, ['damage', 'truncate', 0], ['prove']],
  'damage in the middle of a delta': [CAPTURE, CAPTURE, ['damage', 'flip', 0], ['prove']],
  'a copy after a new key': [['rotateKey'], ['copy', 'all'], ['rotateKey'], ['copy', 'all']],
};

async function play(world: World, ...steps: Step[]): Promise<void> {
  await world.start();
  await takeAndCheck(world, ...steps);
}

async function healthOf(world: World): ReturnType<typeof readHealth> {
  return await readHealth(await openRepository(world, world.sites.main));
}

test.for(Object.entries(SEQUENCES))('the operations agree on %s', async ([, steps]) => {
  using world = new World();
  await expect(play(world, ...steps)).resolves.toBeUndefined();
});

test('the operations agree in random sequences', () => simulateAtRandom(15));

test('the objects level off after a single proof', () => simulateDays(16, { keepLast: 2 }, (day) => day === 0));

test('a copy of two histories may be interrupted at any request', async () => {
  using world = new World();
  await play(world, ...CLONED_AT_FULL);
  for (let cutAfter = 0; cutAfter < 10; cutAfter++) {
    world.sites.copy.store.objects.clear();
    await takeAndCheck(world, ['copy', 'all', { cutAfter }]);
  }
});

test('the inputs of a merge leave both stores, however often retention is interrupted', async () => {
  using world = new World();
  await play(world, CAPTURE, ['copy', 'all'], CAPTURE, CAPTURE, NEXT_DAY, ['merge', {}], ['copy', 'all'], NEXT_DAY);
  for (let cutAfter = 0; cutAfter < 25; cutAfter++) await take(world, ['gc', WEEK, { cutAfter }]);
  await takeAndCheck(world, ['gc', WEEK, { at: 'copy' }]);
  expect(Object.values(world.sites).map(({ store }) => store.keys(/\/delta\//).length)).toEqual([1, 1]);
});

test('a loss is reported, also in a copy, until it leaves the window', async () => {
  using world = new World();
  await play(world, ...DAYS, ['gc', WEEK], ['remove', 'delta', 1], ['copy', 'all']);
  expect((await readHealth(await openRepository(world, world.sites.copy))).gaps).toMatchObject([
    { after: 6, before: 8 },
  ]);
  await takeAndCheck(world, ['wait', 200], ...DAY, ['gc', WEEK]);
  expect((await healthOf(world)).gaps).toEqual([]);
});

test('the first collection clears the history that an earlier release has thinned', async () => {
  using world = new World();
  await play(world, ...DAYS, ['gc', THINNED]);
  const { store } = world.sites.main;
  await store.delete(store.keys(/\/promise\//));
  await takeAndCheck(world, ['gc', THINNED]);
});

test('an earlier timeline that an earlier release has thinned is no problem, unless it has lost a pin', async () => {
  using world = new World();
  await play(world, ...DAYS, ['restore', 1], NEXT_DAY, CAPTURE, ['gc', THINNED], ['pin', 0]);
  const { store } = world.sites.main;
  await store.delete(store.keys(/\/promise\//));
  expect((await healthOf(world)).gaps).toEqual([]);
  await take(world, ['remove', 'full', 0]);
  expect((await healthOf(world)).gaps).toEqual([{ timeline: 1, after: 5, before: 7 }]);
});

test('a collection during a reading is no loss', async () => {
  using world = new World();
  await play(world, ...DAYS, ['gc', WEEK]);
  const { store } = world.sites.main;
  const list = store.list.bind(store);
  store.list = async function* (prefix) {
    store.list = list;
    yield* list(prefix);
    await take(world, ['gc', { keepLast: 1 }]);
  };
  expect((await healthOf(world)).gaps).toEqual([]);
});

test('a full bucket is freed only without a grace period, which the refusal says', async () => {
  using world = new World();
  await play(world, ...DAYS, ['gc', WEEK]);
  await expect(take(world, ['gc', { keepLast: 1 }, { isFull: true, graceMs: HOUR_MS }])).rejects.toMatchObject({
    remedy: expect.stringContaining('--garbage-collection-grace 0s'),
  });
  expect(world.sites.main.fulls()).toHaveLength(3);
  await take(world, ['gc', { keepLast: 1 }, { isFull: true }]);
  expect([world.sites.main.fulls().length, (await healthOf(world)).gaps]).toEqual([1, []]);
});

test('a truncated encrypted delta is noticed without a proof, and a full repairs the chain', async () => {
  using world = new World();
  await play(world, ['rotateKey'], CAPTURE, ['damage', 'truncate', 0]);
  expect((await healthOf(world)).chain?.isSound).toBe(false);
  await takeAndCheck(world, ['prove'], ['full']);
  expect((await healthOf(world)).chain?.isSound).toBe(true);
});

test('a merged delta that a proof found damaged replaces nothing', async () => {
  using world = new World();
  await play(world, CAPTURE, CAPTURE, NEXT_DAY, ['merge', {}], ['damage', 'flip', 1], ['prove'], NEXT_DAY);
  world.sites.main.spoiledFrom.clear();
  await takeAndCheck(world, ['gc', WEEK], ['copy', 'all']);
});

test('retention leaves the records of a later format alone, and replaces a damaged promise', async () => {
  using world = new World();
  await play(world, ...DAY);
  const { store } = world.sites.main;
  const [mark, promise] = ['mark', 'promise'].map((kind) => `model/${kind}/${Date.now()}-0123abcd.json`);
  for (const key of [mark!, promise!]) await store.put(key, Buffer.from('{"version":2}'));
  await take(world, ['gc', { keepLast: 1 }]);
  expect(store.keys(/\/(mark|promise)\//)).toEqual([mark, promise]);
  for (const key of [mark!, promise!]) await store.put(key, Buffer.from('{"vers'));
  await take(world, ['gc', { keepLast: 1 }]);
  expect(store.keys(/0123abcd/)).toEqual([]);
  await checkSite(world, world.sites.main);
});
