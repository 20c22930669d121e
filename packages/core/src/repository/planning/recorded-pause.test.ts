import { tempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { isEtcdOpsError } from '../../base/errors.ts';
import { PauseRecords, withoutPauseRecords, type Capture } from '../../formats/delta/pause-records.ts';
import { LocalStore } from '../../storage/local/local-store.ts';
import type { FullManifest } from '../full-manifest.ts';
import { readInventory } from '../read-inventory.ts';
import { minute, putDelta, putFull } from '../testing/repository-samples.ts';
import { planRestoreFrom } from '../histories/plan-one-history.ts';

/** A revision, the second of its timestamp, and how it was captured. Version 0.11 recorded nothing about that. */
type Stamp = [number, number, Capture?];
type Full = [number, number, Partial<FullManifest>?];

interface Scene {
  /** The timestamps after the full snapshot of revision 5, which was taken at second -100. */
  stamps: Stamp[];
  fulls?: Full[];
}

const ms = (second: number): number => minute(0) + second * 1_000;
const iso = (second: number): string => new Date(ms(second)).toISOString();
const secondOf = (time: string): number => (Date.parse(time) - ms(0)) / 1_000;
const live = (revision: number, second: number): Stamp => [revision, second, { currentMs: ms(second - 1) }];
const late = (revision: number, second: number, since?: number): Stamp => [
  revision,
  second,
  { currentMs: since === undefined ? 0 : ms(since) },
];
const once = ([revision, second, capture]: Stamp): Stamp => [revision, second, { ...capture!, isOneOff: true }];

/** Describes the plan for each second. The result must not depend on how the timestamps are divided into deltas. */
async function outcomes({ stamps, fulls = [] }: Scene, seconds: number[]): Promise<Record<number, string>> {
  const results: Record<number, string>[] = [];
  for (const perDelta of [1, 2, 1_000]) {
    await using dir = tempDir();
    const store = new LocalStore(dir.path);
    for (const [revision, second, manifest = {}] of [[5, -100] as Full, ...fulls]) {
      await putFull(store, { revision, createdAtMs: ms(second), manifest });
    }
    for (let index = 0; index < stamps.length; index += perDelta) {
      const times = stamps
        .slice(index, index + perDelta)
        .map(([revision, at, how]) => [revision, ms(at), how]) as Stamp[];
      const [last, lastObservedMs] = times.at(-1)!;
      await putDelta(store, { first: (stamps[index - 1]?.[0] ?? 5) + 1, last, lastObservedMs }, times);
    }
    const inventory = await readInventory(store, 'prod');
    const describe = async (second: number): Promise<string> => {
      const { revision, warnings } = await planRestoreFrom(store, inventory, { kind: 'time', timeMs: ms(second) });
      const notes = warnings.map(({ id, facts }) => {
        if (!('before' in facts && 'after' in facts)) return id;
        const { time, from, to, before, after } = facts as Record<string, string>;
        expect([id, time, before]).toEqual(['timeInPause', iso(second), revision]);
        return `paused ${secondOf(from!)}-${secondOf(to!)} up to ${after}`;
      });
      return [revision, ...notes].join(' ');
    };
    const result: Record<number, string> = {};
    for (const second of seconds) {
      result[second] = await describe(second).catch((error: unknown) => {
        if (!isEtcdOpsError(error)) throw error;
        return error.code;
      });
    }
    results.push(result);
  }
  for (const result of results) expect(result).toEqual(results[0]);
  return results[0]!;
}

const GAP = { compactRevision: 30, pause: { after: 10, from: iso(50) } };
const ONE_OFF = { oneOff: true } as const;

test.for<[string, Scene, Record<number, string>]>([
  [
    'a pause is unknown from its sixth second to the end of its catch-up',
    { stamps: [live(10, 0), late(20, 80, 50), late(30, 82, 50), late(35, 84, 70), live(36, 85), live(37, 99)] },
    { 30: '10', 55: '10', 56: '10 paused 50-84 up to 35', 81: '20 paused 50-84 up to 35', 84: '35', 95: '36' },
  ],
  [
    'a burst after a quiet period is no pause',
    { stamps: [live(10, 0), live(20, 300), live(30, 300), live(31, 400)], fulls: [[15, 300]] },
    { 200: '10', 299: '10' },
  ],
  ['a delay of five seconds is no pause', { stamps: [live(10, 0), late(11, 65, 60), live(12, 99)] }, { 64: '10' }],
  [
    'two pauses with a quiet period between them stay apart',
    { stamps: [live(10, 0), late(11, 20, 0), late(12, 90, 60), live(13, 99)] },
    { 10: '10 paused 0-20 up to 11', 50: '11', 70: '11 paused 60-90 up to 12' },
  ],
  [
    'a pause without a known start begins at the previous timestamp',
    { stamps: [live(9, -9), live(10, 0), late(20, 80), live(21, 99)] },
    { 5: '10', 6: '10 paused 0-80 up to 20' },
  ],
  [
    'a crash during a catch-up continues the pause',
    { stamps: [live(10, 0), late(20, 80, 50), late(30, 90), live(31, 99)] },
    { 60: '10 paused 50-90 up to 30', 81: '20 paused 50-90 up to 30' },
  ],
  [
    'a catch-up shows nothing about a pause with an unknown start',
    { stamps: [late(20, 80), late(30, 82), live(31, 99)] },
    { 81: '20 paused -100-82 up to 30' },
  ],
  [
    'a pause that follows the backups of version 0.11 is recorded',
    { stamps: [[10, 0], late(20, 20), live(21, 99)] },
    { 4: '10', 10: '10 paused 0-20 up to 20' },
  ],
  [
    'the backups of version 0.11 are judged by their timestamps',
    { stamps: [live(10, 0), [20, 80], live(21, 199)] },
    { 20: '10', 40: '10 timeUncertain' },
  ],
  [
    'a full snapshot within a pause shows the state at its time',
    { stamps: [live(10, 0), late(20, 80, 0), live(21, 99)], fulls: [[15, 40]] },
    { 30: '10 paused 0-80 up to 20', 45: '15', 46: '15 paused 40-80 up to 20' },
  ],
  [
    'a full snapshot of an idle cluster shortens a pause from its time on',
    { stamps: [live(10, 0), late(20, 80, 0), live(21, 99)], fulls: [[10, 40]] },
    { 30: '10 paused 0-80 up to 20', 40: '10', 46: '10 paused 40-80 up to 20' },
  ],
  [
    'stale and derived snapshots show nothing',
    {
      stamps: [live(10, 0), late(20, 80, 0), live(21, 99)],
      fulls: [
        [10, 40, { stale: true }],
        [10, 41, { cause: 'compact' }],
      ],
    },
    { 43: '10 paused 0-80 up to 20' },
  ],
  [
    'a gap begins when the capture was last current',
    { stamps: [live(10, 0)], fulls: [[40, 80, GAP]] },
    { 55: '10', 56: 'TIME_NOT_RESTORABLE' },
  ],
  [
    'a pause that only a full snapshot covers is recorded there',
    { stamps: [live(10, 0)], fulls: [[40, 80, { pause: { after: 10 } }]] },
    { 5: '10', 6: '10 paused 0-80 up to 40' },
  ],
  [
    'a later pause says nothing about revisions whose deltas have expired',
    { stamps: [], fulls: [[40, 80, { pause: GAP.pause }]] },
    { 0: '5 timeUncertain' },
  ],
  [
    'a time between one-off backups selects the earlier one',
    { stamps: [once(late(10, 0)), once(late(20, 3, 0)), once(late(30, 80, 3))] },
    { [-50]: '5 timeUncertain', 1: '10 timeUncertain', 50: '20 timeUncertain' },
  ],
  [
    'also if etcd was compacted between them',
    {
      stamps: [],
      fulls: [
        [10, 0, ONE_OFF],
        [40, 80, { ...GAP, ...ONE_OFF }],
        [60, 160, { compactRevision: 50, ...ONE_OFF }],
        [90, 240, { compactRevision: 80 }],
      ],
    },
    { [-50]: '5 timeUncertain', 70: '10 timeUncertain', 100: '40 timeUncertain', 200: 'TIME_NOT_RESTORABLE' },
  ],
  [
    'a gap after the snapshot of a daemon stays a gap',
    { stamps: [], fulls: [[40, 80, { compactRevision: 30, ...ONE_OFF }]] },
    { 0: 'TIME_NOT_RESTORABLE' },
  ],
  [
    'a one-off backup does not hide the pause of a daemon',
    { stamps: [live(9, -9), live(10, 0), once(late(20, 80, 50))] },
    { 40: '10', 60: '10 paused 50-80 up to 20' },
  ],
  [
    'nor its gap',
    {
      stamps: [live(10, 0)],
      fulls: [
        [7, -50, ONE_OFF],
        [40, 80, { ...GAP, ...ONE_OFF }],
      ],
    },
    { 60: 'TIME_NOT_RESTORABLE' },
  ],
])('%s', async ([, scene, expected]) => {
  expect(await outcomes(scene, Object.keys(expected).map(Number))).toEqual(expected);
});

test('the records have no TTL and no source, so that no version takes them for leases', () => {
  const pauses = new PauseRecords();
  pauses.add(6, { revision: 7, observedMs: 9_000 }, { currentMs: 8_000 });
  pauses.add(8, { revision: 9, observedMs: 20_000 }, { currentMs: 0x2710 });
  pauses.add(10, { revision: 10, observedMs: 20_001 }, { currentMs: 20_000, isOneOff: true });
  const records = pauses.take();
  const unknown = { grantedTtlSeconds: 0, source: 'unknown' } as const;
  expect(records).toEqual([
    { id: BigInt.asIntN(64, 0x81_00_00_00_00_00_00_06n), askedAtRevision: 9, ...unknown },
    { id: BigInt.asIntN(64, 0x82_00_00_00_00_00_00_0an), askedAtRevision: 10, ...unknown },
    { id: BigInt.asIntN(64, 0x83_00_00_00_00_00_27_10n), askedAtRevision: 9, ...unknown },
  ]);
  const leases = [
    { ...records[0]!, grantedTtlSeconds: 5, source: 'ttl' as const },
    { ...records[0]!, id: 7n },
  ];
  expect([withoutPauseRecords([...records, ...leases]), pauses.take()]).toEqual([leases, []]);
});
