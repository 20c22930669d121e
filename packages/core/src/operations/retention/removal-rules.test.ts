import { tempDir } from '@etcd-ops/local-servers';
import fc from 'fast-check';
import { expect, test, vi } from 'vitest';
import { EtcdOpsError } from '../../base/errors.ts';
import { lostStates } from '../../repository/lost-state.ts';
import { readInventory } from '../../repository/read-inventory.ts';
import { restorableRanges } from '../../repository/planning/coverage.ts';
import type { RetentionRecords } from '../../repository/read-retention-records.ts';
import { deltaEntry, fullEntry, minute, putDelta, putFull } from '../../repository/testing/repository-samples.ts';
import { LocalStore } from '../../storage/local/local-store.ts';
import { applyCollection } from './apply-collection.ts';
import { planCollection } from './collect.ts';
import { keepLastState, keepStateBeforeRaise } from './keep-last-state.ts';
import { retentionPolicyOf } from './policy.ts';
import { removeObjects } from './remove-objects.ts';
import type { RetentionDecision } from './retention-decision.ts';
import { stageRemoval } from './stage-removal.ts';
import { leaseEntry, NOW_MS } from './testing/retention-arbitrary.ts';

const MINUTE_MS = 60_000;
const GRACE_MINUTES = 15;
const ago = (minutes: number): number => NOW_MS - minutes * MINUTE_MS;

type Chain = { timeline: number; from: number; to: number };
const OBJECTS = [1, 2].flatMap((timeline) =>
  [1, 2, 3, 4, 5, 6].flatMap((revision) => [
    { ...fullEntry({ timeline, revision }), isRead: ({ from }: Chain) => from === revision },
    {
      ...deltaEntry({ timeline, first: revision, last: revision + 1 }),
      isRead: ({ from, to }: Chain) => [revision, revision + 1].some((one) => one > from && one <= to),
    },
    { ...leaseEntry(timeline, revision), isRead: ({ from, to }: Chain) => revision >= from && revision <= to },
  ]),
);

test('an object goes only after its grace period by both clocks, and while no living reader holds it', () => {
  const age = fc.constantFrom(0, GRACE_MINUTES - 1, GRACE_MINUTES, 99, 99);
  const mark = fc.record({ objects: fc.subarray(OBJECTS), byWriter: age, byStore: age });
  const chain = fc.record({
    timeline: fc.constantFrom(1, 2),
    from: fc.constantFrom(1, 2, 3),
    to: fc.constantFrom(4, 5),
  });
  // A hold lives for five minutes, and one more for clocks that differ.
  const hold = fc.record({ read: fc.option(chain, { freq: 8 }), minutes: fc.constantFrom(0, 5.5, 7) });
  const unreadableHoldAge = fc.constantFrom(59, 61, 61, 61, 61, 61);
  const scenario = fc.noBias(
    fc.tuple(fc.array(mark, { maxLength: 3 }), fc.array(hold, { maxLength: 2 }), unreadableHoldAge),
  );
  const property = fc.property(scenario, ([marks, holds, unreadable]) => {
    const records = {
      pins: [],
      damaged: [
        { kind: 'hold', modifiedAtMs: ago(unreadable) },
        { kind: 'mark', modifiedAtMs: NOW_MS },
      ],
      marks: marks.map(({ objects, byWriter, byStore }) => ({
        key: 'prod/mark/a.json',
        modifiedAtMs: ago(byStore),
        record: {
          cluster: 'prod',
          markedAt: new Date(ago(byWriter)).toISOString(),
          keys: objects.map(({ key }) => key.slice('prod/'.length)),
        },
      })),
      holds: holds.map(({ read, minutes }) => ({
        modifiedAtMs: ago(minutes),
        record: {
          ttlMs: 5 * MINUTE_MS,
          ...(read && { chain: { ...read, full: fullEntry({ ...read, revision: read.from }).key } }),
        },
      })),
    } as unknown as RetentionRecords;
    const remove = OBJECTS.map(({ key }) => ({ keys: [key] }) as RetentionDecision);
    const stage = stageRemoval({ keep: [], remove }, records, { nowMs: NOW_MS, graceMs: GRACE_MINUTES * MINUTE_MS });
    const due = OBJECTS.filter(
      (object) =>
        unreadable > 60 &&
        marks.some(
          ({ objects, byWriter, byStore }) =>
            objects.includes(object) && byWriter >= GRACE_MINUTES && byStore >= GRACE_MINUTES,
        ) &&
        !holds.some(
          ({ read, minutes }) =>
            minutes < 6 && (read === null || (read.timeline === object.timeline && object.isRead(read))),
        ),
    );
    expect(stage.remove.flatMap(({ keys }) => keys)).toEqual(due.map(({ key }) => key));
  });
  fc.assert(property, { numRuns: 300 });
});

test('the last state before each fork outlives any number of later backups', async () => {
  const timeline = fc.record({ fulls: fc.subarray([10, 20]), hasDelta: fc.boolean(), isPinnedLate: fc.boolean() });
  const property = fc.asyncProperty(
    fc.noBias(fc.array(timeline, { minLength: 4, maxLength: 4 })),
    async (timelines) => {
      await using folder = tempDir();
      const store = new LocalStore(folder.path);
      const ends: string[] = [];
      const options = {
        store,
        cluster: 'prod',
        policy: retentionPolicyOf({ maxBackups: 1 }),
        orphanGraceMs: 0,
        graceMs: 0,
        now: () => Date.now() + 1e10,
      };
      for (const [at, { fulls, hasDelta, isPinnedLate }] of timelines.entries()) {
        const own = { timeline: at + 1 };
        const pin = () => keepLastState(store, { cluster: 'prod', ...own, beganMs: minute(at) });
        if (!isPinnedLate) await pin();
        for (const revision of fulls) {
          await putFull(store, { ...own, revision, compact: revision });
          if (hasDelta) await putDelta(store, { ...own, first: revision + 1, last: revision + 3 });
        }
        await pin();
        if (fulls.length > 0) ends.push(`${fulls.at(-1)! + (hasDelta ? 3 : 0)}@${own.timeline}`);
      }
      await applyCollection(await planCollection(options), options);
      expect(
        restorableRanges(await readInventory(store, 'prod')).map((range) => `${range.to}@${range.timeline}`),
      ).toEqual(ends);
    },
  );
  await fc.assert(property, { numRuns: 8 });
});

test('the state before each restore within a timeline stays for 30 days, and raises no alarm', async () => {
  await using folder = tempDir();
  const store = new LocalStore(folder.path);
  const nowMs = Date.now();
  const pin = (raisedTo: number, laterMs = 0) =>
    keepStateBeforeRaise(store, { cluster: 'prod', timeline: 1, raisedTo, nowMs: nowMs + laterMs });
  for (const revision of [10, 100, 200]) {
    await putFull(store, { revision, compact: revision });
    await putDelta(store, { first: revision + 1, last: revision + 3 });
  }
  const pins = [await pin(10), await pin(100), await pin(100, 1_000), await pin(200)];
  expect(pins.map((one) => one?.revision)).toEqual([undefined, 13, undefined, 103]);
  expect(lostStates(await readInventory(store, 'prod'))).toEqual([]);
  const endsAfter = async (days: number): Promise<number[]> => {
    const [policy, now] = [retentionPolicyOf({ maxBackups: 1 }), () => nowMs + days * 86_400_000];
    const options = { store, cluster: 'prod', policy, orphanGraceMs: 0, graceMs: 0, now };
    await applyCollection(await planCollection(options), options);
    return restorableRanges(await readInventory(store, 'prod')).map(({ to }) => to);
  };
  expect(await endsAfter(29)).toEqual([13, 103, 203]);
  expect(await endsAfter(31)).toEqual([203]);
});

test('a last state that the store did not pin is a failure', async () => {
  await using folder = tempDir();
  const store = new LocalStore(folder.path);
  await putFull(store, { revision: 10 });
  const failure = new EtcdOpsError('STORE_DENIED', { message: 'refused' });
  vi.spyOn(store, 'put').mockRejectedValue(failure);
  await expect(keepLastState(store, { cluster: 'prod', timeline: 2, beganMs: minute(1) })).rejects.toBe(failure);
});

test('host files that were planned as orphans stay exactly if their own full is back', async () => {
  await using folder = tempDir();
  const store = new LocalStore(folder.path);
  const keys = [10, 20, 30].map((revision) => fullEntry({ revision }).key.replace(/db$/, 'host-a.tar.gz.age'));
  await store.put(fullEntry({ revision: 20 }).key, Buffer.from('full'));
  for (const key of keys) await store.put(key, Buffer.from('files'));
  const { removed } = await removeObjects(
    store,
    keys.map((key) => ({ kind: 'orphan', keys: [key] }) as RetentionDecision),
  );
  expect(removed.flatMap((decision) => decision.keys)).toEqual([keys[0], keys[2]]);
});

test('each setting becomes its own rule', () => {
  const counts = {
    keepLast: 1,
    keepHourly: 2,
    keepDaily: 3,
    keepWeekly: 4,
    keepMonthly: 5,
    keepYearly: 6,
    keepWithinMs: 7,
  };
  const { rules, ...rest } = retentionPolicyOf({ policy: 'LimitBased', maxBackups: 8, ...counts });
  expect(rules.map((rule) => Object.values(rule).join(' ')).join()).toBe(
    'last 8,last 1,each hour 2,each day 3,each week 4,each month 5,each year 6,within 7',
  );
  expect(rest).toEqual({ deltaRetention: 'with-base', windowMs: 0, timeZone: 'UTC' });
});
