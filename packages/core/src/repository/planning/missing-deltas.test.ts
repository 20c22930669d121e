import { tempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import type { Warning } from '../../base/warnings.ts';
import { LocalStore } from '../../storage/local/local-store.ts';
import type { FullManifest } from '../full-manifest.ts';
import { timelineRecordKey } from '../keys/object-key.ts';
import { readInventory } from '../read-inventory.ts';
import { encodeTimelineRecord } from '../repository-records.ts';
import { minute, putDelta, putFull, SAMPLE_CLUSTER_ID } from '../testing/repository-samples.ts';
import { planRestore } from './plan-restore.ts';
import { planRestoreFrom } from '../histories/plan-one-history.ts';

interface Scene {
  /** A revision, the second of the snapshot, and what distinguishes it from the snapshot of a daemon in timeline 1. */
  fulls: [number, number, Partial<FullManifest>?][];
  /** Each delta has the revisions `first` to `last`, one per second from `second` on. One of 0.11 has only its last time. */
  deltas?: { first: number; last: number; second: number; isDamaged?: true; isOfV011?: true }[];
  /** The second at which each later timeline began, and the last revision of the timeline before it. */
  forks?: [number, number][];
  timeline?: number;
}

const ms = (second: number): number => minute(0) + second * 1_000;
const secondOf = (time: string): number => (Date.parse(time) - ms(0)) / 1_000;

async function putScene(store: LocalStore, { fulls, deltas = [], forks = [] }: Scene): Promise<void> {
  for (const [revision, second, manifest = { capturedBy: 'daemon' }] of fulls) {
    await putFull(store, { revision, timeline: manifest.timeline ?? 1, createdAtMs: ms(second), manifest });
  }
  for (const { first, last, second, isDamaged, isOfV011 } of deltas) {
    const times = Array.from({ length: last - first + 1 }, (_, index) => {
      const timeMs = ms(second + index);
      return [first + index, timeMs, { currentMs: timeMs }] as const;
    });
    const { key, bytes } = await putDelta(
      store,
      { first, last, lastObservedMs: times.at(-1)![1] },
      isOfV011 ? undefined : times,
    );
    if (isDamaged) await store.put(key, Buffer.alloc(bytes));
  }
  for (const [index, [second, previousRevision]] of forks.entries()) {
    const timeline = index + 2;
    const start = { timeline, clusterId: SAMPLE_CLUSTER_ID, startedAtRevision: 1, cause: 'fork' } as const;
    const previous = { previousTimeline: timeline - 1, previousRevision };
    const startedAt = new Date(ms(second)).toISOString();
    const record = encodeTimelineRecord({ version: 1, kind: 'timeline', ...start, ...previous, startedAt });
    await store.put(timelineRecordKey('prod', timeline), record);
  }
}

function describeWarning(warning: Warning): string {
  if (warning.id !== 'timeWithoutDeltas') return warning.id;
  const { from, to, after, afterTimeline } = (warning as Warning<'timeWithoutDeltas'>).facts;
  return `unknown ${secondOf(from)}-${secondOf(to)} up to ${after}@${afterTimeline}`;
}

const DAEMON = { capturedBy: 'daemon' };
const ONE_OFF = { ...DAEMON, oneOff: true } as const;
const GAP = { ...DAEMON, cause: 'gap' };

// prettier-ignore
test.for<[string, Scene, Record<number, string>]>([
  [
    'a time whose deltas have expired is unknown from its sixth second on',
    { fulls: [[10, 0], [20, 100]], deltas: [{ first: 21, last: 22, second: 200 }] },
    { 5: '10 timeUncertain', 6: '10 unknown 0-100 up to 20@1', 100: '20', 150: '20' },
  ],
  [
    'also if the oldest delta begins before the next snapshot',
    { fulls: [[10, 0], [20, 100]], deltas: [{ first: 18, last: 22, second: 98 }] },
    { 50: '10 unknown 0-98 up to 18@1', 99: '19 fullCut' },
  ],
  [
    'also after a pinned revision',
    { fulls: [[10, 0], [20, 100]], deltas: [{ first: 11, last: 12, second: 30 }] },
    { 20: '10', 50: '12 unknown 31-100 up to 20@1' },
  ],
  [
    'also before a snapshot that was built from them',
    { fulls: [[10, 0, {}], [20, 100, { cause: 'compact' }]] },
    { 50: '10 unknown 0-100 up to 20@1' },
  ],
  [
    'also between a daemon and a one-off backup',
    { fulls: [[5, -100, ONE_OFF], [10, 0], [20, 100, ONE_OFF]] },
    { [-50]: '5 unknown -100-0 up to 10@1', 50: '10 unknown 0-100 up to 20@1' },
  ],
  [
    'two snapshots of one revision show that the cluster was idle',
    { fulls: [[10, 0], [10, 50], [10, 70, { stale: true }], [20, 100]] },
    { 40: '10 timeUncertain', 55: '10 timeUncertain', 60: '10 unknown 50-100 up to 20@1' },
  ],
  [
    'one-off backups and imported snapshots never had deltas between them',
    { fulls: [[5, -100, { cause: 'import' }], [7, -50, {}], [10, 0, ONE_OFF], [20, 100, ONE_OFF]] },
    { [-70]: '5 timeUncertain', [-20]: '7 timeUncertain', 50: '10 timeUncertain' },
  ],
  [
    'a pause that version 0.11 ended with a snapshot only gets a warning',
    { fulls: [[10, 0], [20, 100, GAP], [30, 200, GAP]], deltas: [{ first: 11, last: 12, second: 30 }] },
    { 50: '12 timeUncertain', 150: '20 unknown 100-200 up to 30@1' },
  ],
  [
    'a readable delta of version 0.11 is not missing',
    { fulls: [[10, 0]], deltas: [{ first: 11, last: 12, second: 10, isOfV011: true }] },
    { 8: '10' },
  ],
  [
    'a later timeline without a record shows nothing',
    { fulls: [[10, 0], [8, 200, { timeline: 2 }]] },
    { 150: '10 newerTimelineTooYoung' },
  ],
  [
    'a time in a damaged delta is unknown',
    { fulls: [[10, 0]], deltas: [{ first: 11, last: 40, second: 10, isDamaged: true }] },
    { 20: '10 unknown 0-39 up to 40@1' },
  ],
  [
    'unless the name of the delta has its only time',
    { fulls: [[10, 0]], deltas: [{ first: 11, last: 11, second: 50, isDamaged: true }] },
    { 20: '10 timeUncertain' },
  ],
  [
    'a time in the expired beginning of a timeline is not the end of the previous one',
    { fulls: [[10, 0], [8, 200, { timeline: 2 }]], forks: [[100, 10]] },
    {
      50: '10 timeAfterLastCapture',
      105: '10 newerTimelineTooYoung',
      106: '10 newerTimelineTooYoung unknown 0-200 up to 8@2',
    },
  ],
  [
    'nor is a time in a timeline that has expired entirely',
    { fulls: [[10, 0], [8, 300, { timeline: 3 }]], forks: [[100, 10], [300, 50]] },
    { 50: '10 timeAfterLastCapture', 150: '10 unknown 0-300 up to 8@3' },
  ],
  [
    'unless the user chose the previous timeline',
    { fulls: [[10, 0], [8, 200, { timeline: 2 }]], forks: [[100, 10]], timeline: 1 },
    { 150: '10 timeAfterLastCapture' },
  ],
  [
    'a time in the expired end of a timeline is unknown',
    { fulls: [[10, 0], [8, 100, { timeline: 2 }]], forks: [[100, 11]] },
    { 5: '10 timeAfterLastCapture', 6: '10 unknown 0-100 up to 8@2' },
  ],
  [
    'a timeline that has no backup yet leaves the newest state available',
    { fulls: [[10, 0]], forks: [[100, 10]] },
    { 150: '10 timeAfterLastCapture' },
  ],
])('%s', async ([, scene, expected]) => {
  await using dir = tempDir();
  const store = new LocalStore(dir.path);
  await putScene(store, scene);
  const inventory = await readInventory(store, 'prod');
  const outcomes: Record<string, string> = {};
  for (const second of Object.keys(expected)) {
    const target = { kind: 'time', timeMs: ms(Number(second)), ...(scene.timeline && { timeline: scene.timeline }) } as const;
    const { revision, warnings } = await planRestoreFrom(store, inventory, target);
    outcomes[second] = [revision, ...warnings.map(describeWarning)].join(' ');
  }
  expect(outcomes).toEqual(expected);
});

test('a plan from the names of the objects does not take its deltas for unreadable', async () => {
  await using dir = tempDir();
  const store = new LocalStore(dir.path);
  await putScene(store, { fulls: [[10, 0]], deltas: [{ first: 11, last: 40, second: 10 }] });
  const { warnings } = planRestore(await readInventory(store, 'prod'), { kind: 'time', timeMs: ms(20) });
  expect(warnings.map(describeWarning)).toEqual(['timeUncertain']);
});
