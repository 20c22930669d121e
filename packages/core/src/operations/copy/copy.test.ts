import fc from 'fast-check';
import { afterEach, describe, expect, test } from 'vitest';
import type { Clock } from '../../base/clock.ts';
import { EtcdOpsError } from '../../base/errors.ts';
import { restorableRanges } from '../../repository/planning/coverage.ts';
import { repository } from '../../repository/testing/history-arbitrary.ts';
import type { Inventory } from '../../repository/inventory.ts';
import { readInventory } from '../../repository/read-inventory.ts';
import { clusterRecordKey, leaseObjectKey, manifestKey, timelineRecordKey } from '../../repository/keys/object-key.ts';
import { decodeClusterRecord, encodeClusterRecord, encodeTimelineRecord } from '../../repository/repository-records.ts';
import {
  fullEntry,
  minute,
  putDelta,
  putFull,
  SAMPLE_CLUSTER,
  SAMPLE_CLUSTER_ID,
} from '../../repository/testing/repository-samples.ts';
import { writeProof } from '../../repository/proofs/read-proofs.ts';
import { summaryKey } from '../../repository/keys/summary-key.ts';
import { holdObjects } from '../retention/hold.ts';
import { createPin } from '../retention/pin.ts';
import type { ObjectStore } from '../../storage/common/object-store.ts';
import { copyRepository, type CopyOptions, type CopyReport } from './copy-repository.ts';
import { contentOf, TwoStores, failingAfter, MemoryStore } from './testing/two-stores.ts';

let fixture: TwoStores;
afterEach(async () => await fixture[Symbol.asyncDispose]());

const HISTORY = [
  [{ revision: 10 }, { revision: 20 }, { revision: 30 }],
  [
    { first: 11, last: 15 },
    { first: 16, last: 20 },
    { first: 21, last: 30 },
    { first: 31, last: 35 },
    { first: 36, last: 40 },
  ],
] as const;

async function copy(options: Partial<CopyOptions> = {}): Promise<CopyReport> {
  return await copyRepository({ source: fixture.source, target: fixture.target, cluster: SAMPLE_CLUSTER, ...options });
}

async function revisions(store: ObjectStore): Promise<{ fulls: number[]; deltas: string[] }> {
  const { timelines } = await readInventory(store, SAMPLE_CLUSTER);
  return {
    fulls: timelines.flatMap(({ fulls }) => fulls.map(({ revision }) => revision)),
    deltas: timelines.flatMap(({ deltas }) => deltas.map(({ first, last }) => `${first}-${last}`)),
  };
}

async function putRecords(beganMinute = 0): Promise<void> {
  const at = new Date(minute(beganMinute)).toISOString();
  const clusterId = SAMPLE_CLUSTER_ID;
  await fixture.source.put(
    clusterRecordKey(SAMPLE_CLUSTER),
    encodeClusterRecord({ version: 1, kind: 'cluster', cluster: SAMPLE_CLUSTER, clusterId, createdAt: at }),
  );
  await fixture.source.put(
    timelineRecordKey(SAMPLE_CLUSTER, 1),
    encodeTimelineRecord({
      version: 1,
      kind: 'timeline',
      timeline: 1,
      clusterId,
      startedAtRevision: 0,
      cause: 'first',
      startedAt: at,
    }),
  );
}

async function pin(untilMs: number): Promise<void> {
  const target = { kind: 'revision', revision: 12 } as const;
  await createPin(fixture.source, { cluster: SAMPLE_CLUSTER, target, reason: 'audit', untilMs, nowMs: Date.now() });
}

describe('a whole repository', () => {
  test('is copied byte for byte, without temporary records and foreign files; a second run copies nothing', async () => {
    fixture = await TwoStores.make(...HISTORY);
    await putRecords();
    await pin(Date.now() + 3_600_000);
    const wanted = await contentOf(fixture.source);
    await fixture.source.put(`${SAMPLE_CLUSTER}/readme.txt`, Buffer.from('of a user'));
    await using _hold = await holdObjects(fixture.source, { cluster: SAMPLE_CLUSTER, purpose: 'restore' });

    const report = await copy();
    expect(await contentOf(fixture.target)).toEqual(wanted);
    expect(report).toMatchObject({ present: { objects: 0 }, damaged: [], gone: [], foreign: 1 });
    expect(report.copied.objects).toBe(wanted.size);
    expect(report.copied).toEqual(report.planned);

    const again = await copy();
    expect(again.copied).toEqual({ objects: 0, bytes: 0 });
    expect(again.present).toEqual(report.copied);
  });

  test.for(['nothing', 'later settings', 'the only secrets', 'a later format', 'a writer', 'a lock'])(
    'the cluster record follows that of the source, unless the target has something against it: %s',
    async (what) => {
      fixture = await TwoStores.make(...HISTORY);
      await putRecords();
      await copy();
      const { source, target } = fixture;
      const key = clusterRecordKey(SAMPLE_CLUSTER);
      const record = decodeClusterRecord(await target.get(key));
      if (what === 'later settings') {
        await target.put(key, encodeClusterRecord({ ...record, specAt: new Date(minute(1)).toISOString() }));
      }
      if (what === 'the only secrets') {
        await target.put(key, encodeClusterRecord({ ...record, hostSecrets: 'c2VhbGVk' }));
      }
      if (what === 'a later format') await target.put(key, Buffer.from('{"version":2}'));
      if (what === 'a writer') await target.put(`${SAMPLE_CLUSTER}/writer/${'0'.repeat(16)}.json`, Buffer.from('{}'));
      if (what === 'a lock') target.put = () => Promise.reject(new EtcdOpsError('STORE_DENIED', { message: 'locked' }));
      await source.put(key, encodeClusterRecord({ ...record, spec: { name: SAMPLE_CLUSTER } }));
      const expected = await (what === 'nothing' ? source : target).get(key);
      expect((await copy()).warnings).toHaveLength(Number(what === 'a lock'));
      expect(await target.get(key)).toEqual(expected);
    },
  );

  test('copying back returns the shared secrets to a record that was begun anew', async () => {
    fixture = await TwoStores.make(...HISTORY);
    await putRecords();
    const key = clusterRecordKey(SAMPLE_CLUSTER);
    const record = decodeClusterRecord(await fixture.source.get(key));
    const anew = { ...record, createdAt: new Date(minute(50)).toISOString() };
    await fixture.source.put(key, encodeClusterRecord({ ...record, hostSecrets: 'c2VhbGVk' }));
    await fixture.target.put(key, encodeClusterRecord(anew));
    await copy();
    expect(decodeClusterRecord(await fixture.target.get(key))).toEqual({ ...anew, hostSecrets: 'c2VhbGVk' });
  });

  describe('a cluster record that changes after the listing', () => {
    const key = clusterRecordKey(SAMPLE_CLUSTER);
    const copyAfter = async (change: (listed: Buffer) => Promise<unknown>): Promise<CopyReport> => {
      fixture = await TwoStores.make(...HISTORY);
      await putRecords();
      const listed = await fixture.source.get(key);
      return await copy({ exclude: () => change(listed).then(() => new Set()) });
    };
    const rewritten = (body: Buffer): Buffer =>
      encodeClusterRecord({ ...decodeClusterRecord(body), spec: { name: SAMPLE_CLUSTER } });

    test('is copied in its new form', async () => {
      const { damaged } = await copyAfter((listed) => fixture.source.put(key, rewritten(listed)));
      expect(damaged).toEqual([]);
      expect(await fixture.target.get(key)).toEqual(await fixture.source.get(key));
    });

    test('is no conflict when a second copy has brought another form of it', async () => {
      const { damaged, present } = await copyAfter((listed) => fixture.target.put(key, rewritten(listed)));
      expect({ damaged, present: present.objects }).toEqual({ damaged: [], present: 1 });
    });

    test('is not copied when it was cut short', async () => {
      const { damaged } = await copyAfter((listed) => fixture.source.put(key, listed.subarray(0, -5)));
      expect(damaged).toMatchObject([{ key }]);
      expect((await contentOf(fixture.target)).has(key)).toBe(false);
    });
  });

  test('two clusters with one name and id never share a target, whichever copy came first or was interrupted', async () => {
    fixture = await TwoStores.make(...HISTORY);
    await putRecords();
    const other = await TwoStores.make([{ revision: 12 }], []);
    await using _ = other;
    const [one, two] = [fixture, other];
    fixture = other;
    await putRecords(1);
    fixture = one;
    const ofOther = (options: Partial<CopyOptions> = {}): Promise<CopyReport> =>
      copy({ source: two.source, target: one.target, ...options });
    // The first copy fails before it has stored a full snapshot.
    await expect(copy({ target: failingAfter(one.target, 1), parallel: 1 })).rejects.toMatchObject({
      code: 'STORE_UNREACHABLE',
    });
    await expect(ofOther()).rejects.toMatchObject({ code: 'STORE_EXISTS' });
    await copy();
    const content = await contentOf(one.target);
    await expect(ofOther({ dryRun: true })).rejects.toThrow(
      'were not copied from the source store, but were started independently',
    );
    await expect(ofOther()).rejects.toMatchObject({ code: 'STORE_EXISTS' });
    expect(await contentOf(one.target)).toEqual(content);
  });

  test('a dry run reports the plan and copies nothing', async () => {
    fixture = await TwoStores.make(...HISTORY);
    const before = await contentOf(fixture.source);
    const { planned, copied } = await copy({ dryRun: true });
    expect([planned.objects, copied.objects]).toEqual([11, 0]);
    expect((await contentOf(fixture.target)).size).toBe(0);
    expect(await contentOf(fixture.source)).toEqual(before);
  });

  test('starts with the newest chain, and copies a full before its manifest and its deltas', async () => {
    fixture = await TwoStores.make(...HISTORY);
    await expect(copy({ target: failingAfter(fixture.target, 2), parallel: 1 })).rejects.toMatchObject({
      code: 'STORE_UNREACHABLE',
    });
    expect(await revisions(fixture.target)).toEqual({ fulls: [30], deltas: [] });
    await expect(copy({ target: failingAfter(fixture.target, 4), parallel: 1 })).rejects.toMatchObject({
      code: 'STORE_UNREACHABLE',
    });
    expect(await revisions(fixture.target)).toEqual({ fulls: [20, 30], deltas: ['31-35', '36-40'] });
  });

  test('skips small deltas that a larger one replaces', async () => {
    fixture = await TwoStores.make(
      [{ revision: 10 }],
      [
        { first: 11, last: 15, lastObservedMs: minute(15) },
        { first: 16, last: 20, lastObservedMs: minute(20) },
        { first: 11, last: 20, lastObservedMs: minute(20) },
      ],
    );
    await copy();
    expect((await revisions(fixture.target)).deltas).toEqual(['11-20']);
  });

  test('a source without a backup is an error', async () => {
    fixture = await TwoStores.make();
    await expect(copy()).rejects.toMatchObject({ code: 'NO_BACKUP' });
  });

  test('does not copy expired pins', async () => {
    fixture = await TwoStores.make(...HISTORY);
    await pin(Date.now() + 60_000);
    const late: Clock = { now: () => Date.now() + 120_000, sleep: async () => undefined };
    await copy({ clock: late });
    expect([...(await contentOf(fixture.target)).keys()].filter((key) => key.includes('/pin/'))).toEqual([]);
    await copy({ pins: false });
    expect([...(await contentOf(fixture.target)).keys()].filter((key) => key.includes('/pin/'))).toEqual([]);
    await copy();
    expect([...(await contentOf(fixture.target)).keys()].filter((key) => key.includes('/pin/'))).toHaveLength(1);
  });
});

describe('a part', () => {
  test('one chain', async () => {
    fixture = await TwoStores.make(...HISTORY);
    await copy({ scope: { kind: 'snapshot', key: fullEntry({ revision: 20 }).key } });
    expect(await revisions(fixture.target)).toEqual({ fulls: [20], deltas: ['21-30', '31-35', '36-40'] });
  });

  test('the newest chain', async () => {
    fixture = await TwoStores.make(...HISTORY);
    await copy({ scope: { kind: 'newest' } });
    expect(await revisions(fixture.target)).toEqual({ fulls: [30], deltas: ['31-35', '36-40'] });
  });

  test('the newest chain, when more was captured than can be restored: only with allowOlder', async () => {
    const [fulls, deltas] = HISTORY;
    fixture = await TwoStores.make(fulls, [...deltas, { first: 46, last: 50 }]);
    await expect(copy({ scope: { kind: 'newest' } })).rejects.toMatchObject({ code: 'NEWEST_NOT_RESTORABLE' });
    expect((await contentOf(fixture.target)).size).toBe(0);
    const { warnings } = await copy({ scope: { kind: 'newest', allowOlder: true } });
    expect(warnings.map(String)).toEqual([expect.stringContaining('revisions 41 to 45 are missing')]);
    expect(await revisions(fixture.target)).toEqual({ fulls: [30], deltas: ['31-35', '36-40'] });
  });

  test('since a time: includes the full for its first moment', async () => {
    fixture = await TwoStores.make(...HISTORY);
    await copy({ scope: { kind: 'since', timeMs: minute(25) } });
    expect(await revisions(fixture.target)).toEqual({ fulls: [20, 30], deltas: ['21-30', '31-35', '36-40'] });
  });

  test('since a time without later changes: the state at that time', async () => {
    fixture = await TwoStores.make([...HISTORY[0], { timeline: 2, revision: 5 }], HISTORY[1]);
    await copy({ scope: { kind: 'since', timeMs: minute(5000) } });
    expect(await revisions(fixture.target)).toEqual({ fulls: [5], deltas: [] });
  });

  test('a full that does not exist', async () => {
    fixture = await TwoStores.make(...HISTORY);
    const scope = { kind: 'snapshot', key: fullEntry({ revision: 21 }).key } as const;
    await expect(copy({ scope })).rejects.toMatchObject({ code: 'STORE_NOT_FOUND' });
  });
});

describe('an existing object with the same key', () => {
  test.each([
    [
      'a delta of another size',
      async () =>
        void (await putDelta(fixture.target, { first: 11, last: 15 }, [
          [12, minute(1)],
          [15, minute(15)],
        ])),
    ],
    [
      'the data of a full of another size',
      async () => void (await fixture.target.put(fullEntry({ revision: 20 }).key, Buffer.from('strange'))),
    ],
    [
      'the data of a full with other bytes',
      async () => void (await fixture.target.put(fullEntry({ revision: 20 }).key, Buffer.from('a databasE'))),
    ],
    [
      'a manifest that cannot be read',
      async () => void (await fixture.target.put(manifestKey(fullEntry({ revision: 20 }).key), Buffer.from('{}'))),
    ],
  ])('%s is never overwritten, and the rest is copied', async (_name, prepare) => {
    fixture = await TwoStores.make(...HISTORY);
    await prepare();
    const before = await contentOf(fixture.target);
    expect(await copy()).toMatchObject({ differing: [expect.any(String)], damaged: [] });
    expect((await revisions(fixture.target)).fulls).toEqual(expect.arrayContaining([10, 30]));
    const after = await contentOf(fixture.target);
    for (const [key, bytes] of before) expect(after.get(key)).toBe(bytes);
  });

  test('the data of a full without a manifest is reused when it is the same', async () => {
    fixture = await TwoStores.make(...HISTORY);
    await fixture.target.put(fullEntry({ revision: 20 }).key, Buffer.from('a database'));
    const { copied, present } = await copy();
    expect([copied.objects, present.objects]).toEqual([10, 1]);
    expect(await contentOf(fixture.target)).toEqual(await contentOf(fixture.source));
  });
});

test.for(['source', 'target'] as const)(
  'whichever object is cut short in the %s, new ones are copied',
  async (side) => {
    fixture = await TwoStores.make([{ revision: 10 }], [{ first: 11, last: 15 }]);
    await putRecords();
    await pin(Date.now() + 3_600_000);
    await copy();
    let revision = 15;
    for (const key of (await contentOf(fixture.source)).keys()) {
      const body = await fixture[side].get(key);
      await fixture[side].put(key, body.subarray(0, -5));
      revision++;
      const added = await putDelta(fixture.source, { first: revision, last: revision });
      const { damaged, differing } = await copy();
      expect(await fixture.target.stat(added.key), key).toBeDefined();
      expect(side === 'source' ? differing : damaged, key).toEqual([]);
      expect(await fixture[side === 'source' ? 'target' : 'source'].get(key)).toEqual(body);
      await fixture[side].put(key, body);
    }
    expect(revision).toBe(21);
  },
);

describe('a damaged source', () => {
  test('an object that cannot be read fails the copy only after the rest is copied', async () => {
    fixture = await TwoStores.make(...HISTORY);
    const stream = fixture.source.stream.bind(fixture.source);
    fixture.source.stream = (key, options) => {
      if (key === fullEntry({ revision: 30 }).key) throw new EtcdOpsError('STORE_REFUSED', { message: 'archived' });
      return stream(key, options);
    };
    await expect(copy()).rejects.toMatchObject({ code: 'STORE_REFUSED' });
    expect((await revisions(fixture.target)).fulls).toEqual([10, 20]);
  });

  test('a proof of its damage does not put the sound copy in doubt', async () => {
    fixture = await TwoStores.make(...HISTORY);
    await copy();
    const full = fullEntry({ revision: 30 });
    const about = { cluster: SAMPLE_CLUSTER, timeline: 1, full: full.key, from: 30, to: 40 };
    const read = { provedAt: new Date(minute(50)).toISOString(), durationMs: 0, deltas: 0, rows: 0, rowBytes: 0 };
    const found = {
      verdict: 'failed',
      problem: 'a flipped bit',
      damaged: { key: full.key, bytes: full.bytes },
    } as const;
    await writeProof(fixture.source, { version: 1, kind: 'proof', proof: 'chain', ...about, ...read, ...found }, full);
    await copy();
    expect((await readInventory(fixture.source, SAMPLE_CLUSTER)).doubts).toHaveLength(1);
    expect((await readInventory(fixture.target, SAMPLE_CLUSTER)).doubts).toBeUndefined();
  });

  test('reports a damaged full and a damaged delta by name, and copies the rest', async () => {
    fixture = await TwoStores.make(...HISTORY);
    const { key } = fullEntry({ revision: 20 });
    await fixture.source.put(key, Buffer.from('a databasE'));
    const [first] = (await readInventory(fixture.source, SAMPLE_CLUSTER)).timelines[0]!.deltas;
    const bytes = await fixture.source.get(first!.key);
    bytes[40]! ^= 1;
    await fixture.source.put(first!.key, bytes);
    const { damaged, copied } = await copy();
    expect(damaged.map((one) => one.key).toSorted()).toEqual([first!.key, key].toSorted());
    expect(copied.objects).toBe(8);
    expect(await revisions(fixture.target)).toEqual({ fulls: [10, 30], deltas: ['16-20', '21-30', '31-35', '36-40'] });
    expect((await readInventory(fixture.target, SAMPLE_CLUSTER)).incomplete).toEqual([]);
  });

  test('copies small deltas when the larger one that contains them is damaged', async () => {
    fixture = await TwoStores.make(...HISTORY);
    const merged = await putDelta(fixture.source, { first: 11, last: 20, lastObservedMs: minute(20) });
    const largest = await putDelta(fixture.source, { first: 11, last: 30, lastObservedMs: minute(30) });
    for (const { key } of [merged, largest]) {
      const bytes = await fixture.source.get(key);
      bytes[40]! ^= 1;
      await fixture.source.put(key, bytes);
    }
    const totals: number[][] = [];
    const { damaged, copied } = await copy({
      onProgress: ({ objects, objectsTotal }) => totals.push([objects, objectsTotal]),
    });
    expect(damaged.map(({ key }) => key).toSorted()).toEqual([merged.key, largest.key].toSorted());
    const { deltas } = await revisions(fixture.target);
    expect(deltas).toEqual(['11-15', '16-20', '21-30', '31-35', '36-40']);
    expect(copied.objects).toBe(11);
    expect(totals.at(-1)![0]).toBe(totals.at(-1)![1]);
    const again = await copy();
    expect(again.copied.objects).toBe(0);
  });

  test('does not copy an incomplete full', async () => {
    fixture = await TwoStores.make(...HISTORY);
    const { key } = fullEntry({ revision: 30 });
    await fixture.source.delete([manifestKey(key)]);
    const { incomplete } = await copy();
    expect(incomplete).toMatchObject([{ key, missing: 'manifest' }]);
    expect((await contentOf(fixture.target)).has(key)).toBe(false);
  });

  test('reports objects that were removed during the copy', async () => {
    fixture = await TwoStores.make(...HISTORY);
    const { key } = fullEntry({ revision: 10 });
    const report = await copy({
      exclude: async () => {
        await fixture.source.delete([manifestKey(key), key]);
        return new Set();
      },
    });
    expect(report.gone).toEqual([key]);
    expect((await revisions(fixture.target)).fulls).toEqual([20, 30]);
  });
});

test('holds the source while it reads, and releases it afterwards', async () => {
  fixture = await TwoStores.make(...HISTORY);
  let held: Inventory | undefined;
  await copy({
    onProgress: () => undefined,
    exclude: ({ source }) => {
      held = source.inventory;
      return new Set();
    },
  });
  expect(held?.retention?.holds.map(({ record }) => record.purpose)).toEqual(['copy']);
  expect((await readInventory(fixture.source, SAMPLE_CLUSTER)).retention?.holds).toEqual([]);
});

test('respects the bandwidth limit', async () => {
  fixture = await TwoStores.make(...HISTORY);
  let nowMs = 0;
  const clock: Clock = {
    now: () => nowMs,
    sleep: async (ms) => void (nowMs += ms),
  };
  const { copied } = await copy({ clock, bytesPerSecondMax: 1000 });
  expect(nowMs).toBeGreaterThan((copied.bytes - 2000) * 0.9);
});

test('the last progress report contains everything', async () => {
  fixture = await TwoStores.make(...HISTORY);
  const told: number[] = [];
  let last: unknown;
  await copy({
    onProgress: (progress) => {
      told.push(progress.bytes);
      last = progress;
    },
  });
  expect(told).toEqual(told.toSorted((left, right) => left - right));
  expect(last).toMatchObject({ objects: 11, objectsTotal: 11, bytes: told.at(-1) });
});

test('stops when cancelled, and releases its hold', async () => {
  fixture = await TwoStores.make(...HISTORY);
  const abort = new AbortController();
  const copying = copy({
    signal: abort.signal,
    parallel: 1,
    onProgress: ({ objects }) => void (objects === 3 && abort.abort()),
  });
  await expect(copying).rejects.toMatchObject({ code: 'CANCELLED' });
  expect((await readInventory(fixture.source, SAMPLE_CLUSTER)).retention?.holds).toEqual([]);
  await copy();
  expect(await contentOf(fixture.target)).toEqual(await contentOf(fixture.source));
});

test('replaces no object that reaches the target after its listing', async () => {
  fixture = await TwoStores.make(...HISTORY);
  const { key } = (await readInventory(fixture.source, SAMPLE_CLUSTER)).timelines[0]!.deltas[0]!;
  const other = (await fixture.source.get(key)).fill(0);
  const afterListing = async (): Promise<Set<string>> => {
    await fixture.target.put(key, other);
    return new Set();
  };
  expect((await copy({ exclude: afterListing })).differing).toEqual([key]);
  expect(await fixture.target.get(key)).toEqual(other);
});

test('reports a target that refuses writes, without trying other objects', async () => {
  fixture = await TwoStores.make(...HISTORY);
  let tried = 0;
  const refuse = async (): Promise<never> => {
    tried++;
    throw new EtcdOpsError('STORE_DENIED', { message: 'no' });
  };
  const target = Object.assign(Object.create(fixture.target) as ObjectStore, {
    put: refuse,
    putStream: refuse,
    list: fixture.target.list.bind(fixture.target),
  });
  await expect(copy({ target })).rejects.toMatchObject({ code: 'STORE_DENIED' });
  expect(tried).toBe(1);
});

describe('for any repository, interrupted at any point', () => {
  test('the target is valid, restores nothing that the source does not, and is complete in the end', async () => {
    fixture = await TwoStores.make();
    await fc.assert(
      fc.asyncProperty(
        repository,
        fc.array(fc.nat(6), { minLength: 1, maxLength: 4 }),
        fc.integer({ min: 1, max: 4 }),
        async (sample, cuts, parallel) => {
          const one = { source: new MemoryStore(), target: new MemoryStore() };
          for (const { fulls, deltas } of sample.timelines) {
            for (const { timeline, revision, createdAtMs, manifest } of fulls) {
              await putFull(one.source, { timeline, revision, createdAtMs, compact: manifest.compactRevision });
            }
            for (const { timeline, first, last, lastObservedMs } of deltas) {
              await putDelta(one.source, { timeline, first, last, lastObservedMs });
            }
          }
          const given = { source: one.source, cluster: SAMPLE_CLUSTER, parallel };
          const whole = await readInventory(one.source, SAMPLE_CLUSTER);
          for (const cut of cuts) {
            await copyRepository({ ...given, target: failingAfter(one.target, cut) }).catch((error: unknown) =>
              expect(error).toMatchObject({ code: 'STORE_UNREACHABLE' }),
            );
            assertSound(await readInventory(one.target, SAMPLE_CLUSTER), whole);
          }
          await copyRepository({ ...given, target: one.target });
          const copied = await readInventory(one.target, SAMPLE_CLUSTER);
          assertSound(copied, whole);
          const range = ({ timeline, from, to }: { timeline: number; from: number; to: number }): string =>
            `${timeline}:${from}-${to}`;
          expect(restorableRanges(copied).map(range)).toEqual(restorableRanges(whole).map(range));
          const again = await copyRepository({ ...given, target: one.target });
          expect(again.copied.objects).toBe(0);
        },
      ),
      { numRuns: 60 },
    );
  });
});

/**
 * Checks a partial copy. Every manifest has its data. Every delta has its full snapshot, unless it overlaps another delta in the source.
 * The copy can restore nothing that the source cannot restore.
 */
function assertSound(target: Inventory, source: Inventory): void {
  expect(target.damaged).toEqual([]);
  expect(target.incomplete.filter(({ missing }) => missing === 'data')).toEqual([]);
  for (const { timeline, fulls, deltas } of target.timelines) {
    const all = source.timelines.find((one) => one.timeline === timeline)!;
    const overlaps = ({ key, first, last }: (typeof deltas)[number]): boolean =>
      all.deltas.some((one) => one.key !== key && one.first <= last && first <= one.last);
    for (const { last } of deltas.filter((delta) => !overlaps(delta))) {
      const base = all.fulls.findLast(({ revision }) => revision < last) ?? all.fulls[0];
      if (base !== undefined) expect(fulls.map(({ revision }) => revision)).toContain(base.revision);
    }
  }
  const ranges = restorableRanges(source);
  for (const { timeline, from, to } of restorableRanges(target)) {
    expect(ranges.some((range) => range.timeline === timeline && range.from <= from && range.to >= to)).toBe(true);
  }
}

test('summaries and leases that a daemon stores during the copy are not called damaged', async () => {
  fixture = await TwoStores.make(...HISTORY);
  const { source } = fixture;
  const list = source.list.bind(source);
  let revision = 30;
  source.list = async function* (...given) {
    yield* list(...given);
    revision++;
    const summary = { timeline: 1, first: revision, last: revision, isEmpty: false, isEncrypted: true };
    const leases = { cluster: SAMPLE_CLUSTER, timeline: 1, revision: 40, observedMs: minute(999), tag: '0123abcd' };
    await source.put(summaryKey(SAMPLE_CLUSTER, summary), Buffer.alloc(222));
    await source.put(leaseObjectKey({ ...leases, encryption: 'age' }), Buffer.alloc(222));
  };
  expect((await copy()).damaged).toEqual([]);
  expect(await copy()).toMatchObject({ damaged: [], copied: { objects: 2 } });
});
