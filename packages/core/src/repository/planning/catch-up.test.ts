import { tempDir } from '@etcd-ops/test-kit';
import { expect, onTestFinished, test } from 'vitest';
import { LocalStore } from '../../storage/local/local-store.ts';
import { faultyStore } from '../../storage/testing/faulty-store.ts';
import type { FullManifest } from '../full-manifest.ts';
import { readInventory } from '../read-inventory.ts';
import { minute, putDelta, putFull } from '../testing/repository-samples.ts';
import { resolveTime } from './resolve-time.ts';
import { planRestoreFrom } from '../histories/plan-one-history.ts';

/** A revision, and the second of its timestamp. */
type Stamp = [number, number];

interface Scene {
  /** The timestamps after revision 10, which was captured at second 0. */
  stamps: Stamp[];
  full?: [...Stamp, Partial<FullManifest>?];
  /** The requested second. */
  asked?: number;
}

const ms = (second: number): number => minute(0) + Math.round(second * 1_000);
const series = (count: number, stampAt: (index: number) => Stamp): Stamp[] =>
  Array.from({ length: count }, (_, index) => stampAt(index));

async function backupsOf({ stamps, full }: Scene, stampsPerDelta: number) {
  const dir = tempDir();
  onTestFinished(() => dir.remove());
  const store = faultyStore(new LocalStore(dir.path));
  await putFull(store, { revision: 5, createdAtMs: ms(-100) });
  if (full) await putFull(store, { revision: full[0], createdAtMs: ms(full[1]), manifest: full[2] ?? {} });
  const all: Stamp[] = [[10, 0], ...stamps];
  for (let index = 0; index < all.length; index += stampsPerDelta) {
    const times = all.slice(index, index + stampsPerDelta).map(([revision, second]): Stamp => [revision, ms(second)]);
    const [last, lastObservedMs] = times.at(-1)!;
    await putDelta(store, { first: (all[index - 1]?.[0] ?? 5) + 1, last, lastObservedMs }, times);
  }
  return { store, inventory: await readInventory(store, 'prod') };
}

/** Returns the last revision that the warning names. It must not depend on how the timestamps are divided into deltas. */
async function lastUncertain(scene: Scene): Promise<number | undefined> {
  const found = new Set<number | undefined>();
  for (const stampsPerDelta of [1, 2, 3, 1_000]) {
    const { store, inventory } = await backupsOf(scene, stampsPerDelta);
    found.add((await resolveTime(store, inventory, ms(scene.asked ?? 200))).uncertainTo?.revision);
  }
  expect([...found]).toHaveLength(1);
  return [...found][0];
}

const CAUGHT_UP: Stamp = [40, 300];
const LIVE = series(20, (index) => [41 + index, 302 + index * 2]);
const LOAD = series(20, (index) => [90 + index * 50, 310 + index * 10]);

// prettier-ignore
test.for<[string, Scene, number]>([
  ['has one timestamp', { stamps: [CAUGHT_UP, ...LIVE] }, 40],
  ['has two revisions', { stamps: [[12, 300]] }, 12],
  ['follows a time just over 30 seconds into the pause', { stamps: [CAUGHT_UP], asked: 30.001 }, 40],
  ['follows the time at once', { stamps: [CAUGHT_UP], asked: 299.999 }, 40],
  ['begins with a single revision', { stamps: [[11, 300], [40, 300.02], ...LIVE] }, 40],
  ['has a timestamp for each large value', { stamps: series(20, (index) => [11 + index, 300 + index / 2]) }, 30],
  ['stalls after a single revision', { stamps: [CAUGHT_UP, [41, 305], [80, 330], [81, 332]] }, 80],
  ['is slow', { stamps: [CAUGHT_UP, ...LOAD, [1_041, 505], [1_090, 506]] }, 1_040],
  ['cannot be told from the load after it', { stamps: [[40, 60], ...series(9, (index) => [50 + index * 10, 70 + index * 10])], asked: 50 }, 100],
  ['is followed by a later burst', { stamps: [CAUGHT_UP, [80, 331]] }, 40],
  ['is followed by single writes, and then a burst', { stamps: [CAUGHT_UP, [41, 301], [42, 320], [80, 335]] }, 40],
  ['is followed by a later full snapshot', { stamps: [CAUGHT_UP, ...LIVE], full: [90, 900] }, 40],
  ['is completed by a full snapshot', { stamps: [CAUGHT_UP], full: [90, 900] }, 90],
  ['is completed by deltas from a full snapshot', { stamps: [CAUGHT_UP, [60, 400], [90, 400], [120, 401]], full: [90, 400] }, 90],
  ['passes a full snapshot from the pause', { stamps: [[20, 300], [40, 301]], full: [30, 250] }, 30],
  ['passes a stale full snapshot', { stamps: [[20, 300], [40, 301]], full: [30, 250, { stale: true }] }, 40],
  ['passes a derived full snapshot', { stamps: [[20, 300], [40, 301]], full: [30, 300, { cause: 'compact' }] }, 40],
  ['passes a full snapshot from before the time', { stamps: [[20, 300], [40, 301]], full: [30, 100] }, 40],
  ['follows a full snapshot of the state before the pause', { stamps: [CAUGHT_UP], full: [10, 250] }, 40],
])('the warning covers a catch-up that %s', async ([, scene, last]) => {
  expect(await lastUncertain(scene)).toBe(last);
});

// prettier-ignore
test.for<[string, Scene]>([
  ['rare single writes or large transactions', { stamps: series(5, (index) => [11 + index, 300 + index * 300]) }],
  ['a single write at the end of the backups', { stamps: [[11, 300]] }],
  ['a time after the end of the backups', { stamps: [] }],
  ['a write every second after a quiet period', { stamps: series(9, (index) => [11 + index, 300 + index]) }],
  ['a single write some seconds before a burst', { stamps: [[11, 300], [40, 305]] }],
  ['steady heavy load', { stamps: series(30, (index) => [60 + index * 50, 0.1 + index / 10]), asked: 1.55 }],
  ['a pause of a few seconds', { stamps: [[40, 8]], asked: 7 }],
  ['a time 30 seconds into a pause', { stamps: [CAUGHT_UP], asked: 30 }],
  ['a time before a pause', { stamps: [[11, 20], CAUGHT_UP], asked: 10 }],
  ['a time after a catch-up', { stamps: [CAUGHT_UP, ...LIVE], asked: 300 }],
])('no warning is given for %s', async ([, scene]) => {
  expect(await lastUncertain(scene)).toBeUndefined();
});

test('the plan keeps the older state, and names the period, the revisions and how to choose one', async () => {
  const { store, inventory } = await backupsOf({ stamps: [[20, 299], CAUGHT_UP, ...LIVE] }, 1);
  const { revision, warnings } = await planRestoreFrom(store, inventory, { kind: 'time', timeMs: ms(200) });
  expect([revision, warnings.map(({ id }) => id)]).toEqual([10, ['timeUncertain']]);
  expect(warnings[0]!.text).toMatch(
    /revisions 11 to 40 .* between 2026-11-20T06:00:00.000Z and 2026-11-20T06:05:00.000Z\..* --revision 40@1`.* --revision 40 with --timeline 1/,
  );
});

test('a later delta of the catch-up that cannot be read is judged by its name', async () => {
  const { store, inventory } = await backupsOf({ stamps: [[20, 299], CAUGHT_UP] }, 1);
  store.faults.push({ keyIncludes: inventory.timelines[0]!.deltas.at(-1)!.key, nth: 0, kind: 'before' });
  expect(await resolveTime(store, inventory, ms(200))).toMatchObject({ revision: 10, uncertainTo: { revision: 40 } });
});
