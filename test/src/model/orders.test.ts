import { expect, test } from 'vitest';
import { BY_DAEMONS, expectLevelling, simulateAtRandom } from './simulate.ts';
import { takeAndCheck, type Step } from './steps.ts';
import { World } from './world.ts';

const ONE = { keepLast: 1 };
const CAPTURE: Step = ['capture', 3];
const DAY: Step[] = [CAPTURE, ['full'], ['wait', 25]];
const PINNED: Step[] = [CAPTURE, ['pin', 0]];
const COPIED: Step[] = [...DAY, ...DAY, ['replicate']];
const OUTDATED: Step[] = [
  ['takeOver', 'main', ONE],
  ['takeOver', 'copy', ONE],
];

const SEQUENCES: Record<string, Step[]> = {
  'a host with a shorter retention': [...COPIED, ...OUTDATED, ['collect'], ['wait', 160], ['collect']],
  'a host with a shorter retention off site': [...COPIED, ...OUTDATED, ['replicate']],
  'that host beside an emptied store': [...COPIED, ...OUTDATED, ['replicate'], ['empty', 'main'], ['replicate']],
  'a removal before a time that a restart follows': [
    CAPTURE,
    ['restart'],
    CAPTURE,
    ['removeBefore', 3, { byTime: true }],
  ],
  'a removal before a time that a full of its state follows': [...DAY, ['removeBefore', 3, { byTime: true }]],
  'a removal while a host is down': [['hostFiles', 'cp2'], ...DAY, ['hostFiles', 'cp1'], ['removeBefore', -1]],
  'a removal beside a pin whose first delta begins before its full': [
    ['capture', 3, 2],
    ['pin', 4],
    ...DAY,
    ['removeBefore', -1],
  ],
  'the loss of a pin': [...PINNED, ...COPIED, ['losePins', 'main'], ['edit', 'copy', ONE], ['replicate']],
  'an emptied first store': [...COPIED, ['empty', 'main'], ...COPIED],
  'a removal in a store that was begun anew': [
    ['replicate'],
    CAPTURE,
    ['empty', 'main'],
    ...DAY,
    ['removeBefore', -1],
    ['replicate'],
  ],
  'an emptied copy': [...PINNED, ...COPIED, ['empty', 'copy'], ['replicate'], ['collect']],
  'damage in the first store': [...COPIED, ['damage', 'truncate', 0], ...COPIED],
  'damage in the copy': [...COPIED, ['damage', 'truncate', 0, 'copy'], ...COPIED],
  'a long outage of the copy': [...PINNED, ...COPIED, ['outage', 'copy', 12], ['replicate']],
  'a long outage of the first store': [...COPIED, ['outage', 'main', 40], ['replicate'], ['collect']],
};

test.for(Object.entries(SEQUENCES))('nothing wanted is removed after %s', async ([, steps]) => {
  using world = new World();
  await world.start();
  await expect(takeAndCheck(world, ...steps)).resolves.toBeUndefined();
});

test('nothing wanted is removed in random sequences', () => simulateAtRandom(10, { mix: BY_DAEMONS }));

test.for<[string, Step[]]>([
  [
    'an edit',
    [
      ['edit', 'main', ONE],
      ['edit', 'copy', ONE],
    ],
  ],
  ['a confirmation', [...OUTDATED, ['confirm']]],
  [
    'gc apply in full stores',
    [...OUTDATED, ['gc', ONE, { isFull: true }], ['replicate'], ['gc', ONE, { at: 'copy', isFull: true }]],
  ],
])('a shorter retention and a released pin free both stores after %s', async ([, steps]) => {
  using world = new World();
  await world.start();
  await takeAndCheck(world, ...PINNED, ...COPIED, ['unpin', 0], ...steps, ['collect'], ['replicate']);
  expect(Object.values(world.sites).map((site) => site.fulls().length)).toEqual([1, 1]);
});

test('both stores level off while hosts with different settings take turns', () =>
  expectLevelling(24, (day) => [
    ['takeOver', 'main', { keepLast: 1 + (day % 3) }],
    ['capture', 1],
    ['full'],
    ['hostFiles', 'cp1'],
    ['replicate'],
    ['collect'],
  ]));
