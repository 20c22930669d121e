import { tempDir } from '@etcd-ops/local-servers';
import { expect, test } from 'vitest';
import { parseObjectKey } from '../../repository/keys/object-key.ts';
import {
  deltaEntry,
  minute,
  putDelta,
  putFull,
  SAMPLE_CLUSTER as cluster,
  type SampleFull,
} from '../../repository/testing/repository-samples.ts';
import { LocalStore } from '../../storage/local/local-store.ts';
import { createPin } from './pin.ts';
import { isNamedBefore, planCutoff, type Cutoff } from './plan-cutoff.ts';

test.for([
  [2, 20, true],
  [2, 21, false],
  [1, 99, true],
  [3, 1, false],
] as const)('a delta of timeline %i from revision %i has data from before 20@2: %s', ([timeline, first, expected]) => {
  const { key } = deltaEntry({ timeline, first, last: first + 5 });
  expect(isNamedBefore(key, { timeline: 2, revision: 20 })).toBe(expected);
});

interface Scene {
  /** The full snapshot at revision 20, which is the cutoff. */
  own?: Partial<SampleFull>;
  later?: SampleFull;
  cutoff?: Partial<Cutoff>;
  /** The delta 16-20 is missing. */
  hasGap?: true;
  pin?: { revision: number; untilMs?: number };
}

const REBUILT = { compact: 20, manifest: { cause: 'compact' } };

test.for<[string, Scene, string]>([
  ['a full that was made for it', {}, '10 11-15 16-20'],
  ['a snapshot of etcd, which has free pages', { own: { manifest: {} } }, '10 11-15 16-20 20, rebuilds 20'],
  ['a full with older history', { own: { compact: 19 } }, '10 11-15 16-20 20, rebuilds 20'],
  ['a full from the named time', { cutoff: { timeMs: minute(20) } }, '10 11-15 16-20'],
  ['a full from before the named time', { cutoff: { timeMs: minute(21) } }, '10 11-15 16-20 20, rebuilds 20'],
  ['a full that shows the named time', { cutoff: { reachedByMs: minute(21) } }, '10 11-15 16-20'],
  ['a full that seems later than that', { cutoff: { reachedByMs: minute(19) } }, '10 11-15 16-20 20, rebuilds 20'],
  ['a later full without older history', { later: { revision: 25, compact: 20 } }, '10 11-15 16-20'],
  ['a later full with older history', { later: { revision: 25, compact: 19 } }, '10 11-15 16-20 25, rebuilds 25'],
  ['a new cluster with low revisions', { later: { timeline: 2, revision: 5, compact: 5 } }, '10 11-15 16-20'],
  ['an earlier pin', { pin: { revision: 12 } }, '16-20, spares 12'],
  ['an earlier pin that has expired', { pin: { revision: 12, untilMs: minute(50) } }, '10 11-15 16-20'],
  ['a pin of the oldest state', { pin: { revision: 10 } }, '11-15 16-20, spares 10'],
  ['a pin of the last state before a gap', { hasGap: true, pin: { revision: 15 } }, ', spares 15'],
  ['a revision in a gap', { hasGap: true, cutoff: { revision: 18 } }, '10 11-15'],
  ['a later pin', { pin: { revision: 22 } }, '10 11-15 16-20'],
  ['the middle of a delta', { cutoff: { revision: 22 } }, '10 11-15 16-20 20 21-25, rebuilds 22, trims 21'],
])('a cutoff with %s', async ([, { own, later, cutoff, hasGap, pin }, expected]) => {
  await using dir = tempDir();
  const store = new LocalStore(dir.path);
  for (const full of [{ revision: 10, compact: 10 }, { revision: 20, ...REBUILT, ...own }, later]) {
    if (full !== undefined) await putFull(store, full);
  }
  for (const first of hasGap ? [11, 21, 26] : [11, 16, 21, 26]) await putDelta(store, { first, last: first + 4 });
  if (pin !== undefined) {
    const { revision, ...expiry } = pin;
    const target = { kind: 'revision', revision } as const;
    await createPin(store, { cluster, target, reason: 'audit', nowMs: minute(40), ...expiry });
  }
  const { plan, rebuild, trim, pins } = await planCutoff(
    { timeline: 1, revision: 20, ...cutoff },
    { store, cluster, now: () => minute(60) },
  );
  const removed = plan.remove.flatMap(({ keys }) => keys.map(parseObjectKey));
  const names = removed.flatMap((name) => {
    if (name?.kind === 'delta') return `${name.first}-${name.last}`;
    return name?.kind === 'full' ? String(name.revision) : [];
  });
  const found = [
    names.toSorted().join(' '),
    ...rebuild.map(({ revision }) => `rebuilds ${revision}`),
    ...trim.map(({ first }) => `trims ${first}`),
    ...pins.map(({ revision }) => `spares ${revision}`),
  ];
  expect(found.join(', ')).toBe(expected);
});
