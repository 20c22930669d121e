import { expect, test, vi } from 'vitest';
import { EtcdOpsError, isEtcdOpsError, orError } from '../../base/errors.ts';
import { readInventory } from '../../repository/read-inventory.ts';
import {
  putDelta,
  putFull,
  SAMPLE_CLUSTER as cluster,
  SAMPLE_START_MS,
} from '../../repository/testing/repository-samples.ts';
import { imitateAzure } from '../../storage/testing/imitated-clouds.ts';
import { extendLocks, lockFailure, planLocks } from '../versions/extend-locks.ts';
import { findForeignChanges } from '../versions/find-foreign-changes.ts';
import { readProtection } from '../versions/locked-points.ts';
import { applyCollection } from './apply-collection.ts';
import { planCollection } from './collect.ts';
import { holdObjects } from './hold.ts';
import { createPin, removePin } from './pin.ts';
import { retentionPolicyOf } from './policy.ts';

const DAY_MS = 86_400_000;

/** Creates an Azure container as the manual recommends, with 10-day locks and full snapshots at revisions 10 and 30. */
async function lockedContainer() {
  let nowMs = SAMPLE_START_MS;
  const now = (): number => nowMs;
  const service = await imitateAzure(now);
  Object.assign(service.server.objects, { keepsVersions: true, defaultLock: { days: 10, isLocked: true } });
  const store = await service.open();
  await putFull(store, { revision: 10, compact: 10 });
  await putDelta(store, { first: 11, last: 20 });
  await putFull(store, { revision: 30, compact: 30 });
  const options = {
    store,
    cluster,
    policy: retentionPolicyOf({ maxBackups: 1 }),
    orphanGraceMs: DAY_MS,
    graceMs: 0,
    now,
  };
  return {
    ...service,
    store,
    now,
    passDays: (days: number) => void (nowMs += days * DAY_MS),
    inventory: async () => await readInventory(store, cluster),
    pin: async () =>
      await createPin(store, { cluster, target: { kind: 'revision', revision: 15 }, reason: 'a test', nowMs }),
    collectGarbage: async () => await applyCollection(await planCollection(options), options),
    records: async () =>
      (await Array.fromAsync(store.list(`${cluster}/`))).filter(({ key }) => /\/(pin|hold|mark)\//.test(key)),
  };
}

test('holds, pins and marks end although Azure deletes no locked blob, and go when their locks are over', async () => {
  await using container = await lockedContainer();
  const { store, now } = container;
  container.passDays(11);
  await (await holdObjects(store, { cluster, purpose: 'copy', now }))[Symbol.asyncDispose]();
  await removePin(store, { cluster, id: (await container.pin()).record.id });
  const report = await container.collectGarbage();
  expect(report.removed.map(({ kind }) => kind)).toEqual(['full', 'delta']);
  expect(report).toMatchObject({ recordsRefused: [], pinnedMeanwhile: false });

  const before = container.server.count('GetBlob');
  expect(await container.inventory()).toMatchObject({ retention: { pins: [], holds: [], marks: [] }, damaged: [] });
  // Of the four records, only the pin is read beside the manifest and the promise.
  expect(container.server.count('GetBlob') - before).toBe(3);
  expect(await container.records()).toHaveLength(4);
  const versioned = Object.assign(store, { versions: store.versions! });
  expect((await findForeignChanges(versioned, { cluster, nowMs: now() })).changes).toEqual([]);

  container.passDays(11);
  await container.collectGarbage();
  expect(await container.records()).toEqual([]);
});

test('a record that the store refuses to delete is reported, and the collection goes on', async () => {
  await using container = await lockedContainer();
  const { store, now } = container;
  container.server.objects.defaultLock = undefined;
  await holdObjects(store, { cluster, purpose: 'a reader that died', now });
  container.passDays(11);
  const effect = { kind: 'refuse', status: 403, code: 'AuthorizationPermissionMismatch' } as const;
  container.server.faults.add({ operation: 'DeleteBlob', matches: ({ key }) => key.includes('/mark/'), effect });
  const report = await container.collectGarbage();
  expect(report.recordsRefused).toEqual([
    { key: expect.stringContaining('/mark/'), problem: expect.stringContaining('AuthorizationPermissionMismatch') },
  ]);
  expect(report.recordsRemoved).toBe(1);
});

test.for([
  ['STORE_REFUSED', 0],
  ['STORE_UNREACHABLE', 'STORE_UNREACHABLE'],
] as const)('after %s for an expired hold, the collection ends with %s', async ([code, outcome]) => {
  await using container = await lockedContainer();
  const { store, now } = container;
  container.server.objects.defaultLock = undefined;
  container.passDays(11);
  await container.collectGarbage();
  await holdObjects(store, { cluster, purpose: 'a reader that died', now });
  container.passDays(11);
  for (const method of ['delete', 'put'] as const) {
    vi.spyOn(store, method).mockRejectedValue(new EtcdOpsError(code, { message: 'no' }));
  }
  const report = await orError(container.collectGarbage);
  expect(isEtcdOpsError(report) ? report.code : report.recordsRemoved).toBe(outcome);
});

test('a pin that can be neither deleted nor replaced stays, and that is an error', async () => {
  await using container = await lockedContainer();
  const { id } = (await container.pin()).record;
  container.server.objects.keepsVersions = false;
  await expect(removePin(container.store, { cluster, id })).rejects.toMatchObject({ code: 'STORE_DENIED' });
  expect((await container.inventory()).retention?.pins).toHaveLength(1);
});

test('the newest state and pins stay locked, although Azure does not show its default period', async () => {
  await using container = await lockedContainer();
  const { store, now } = container;
  await container.pin();
  for (let round = 0; round < 3; round++) {
    container.passDays(4);
    const plan = await planLocks(store, await container.inventory(), { nowMs: now() });
    expect(lockFailure(await extendLocks(store, plan))).toBeUndefined();
  }
  const protection = await readProtection(store, await container.inventory(), { nowMs: now() });
  const untilMs = now() + 10.75 * DAY_MS;
  expect(protection).toMatchObject({
    ranges: [
      { from: 10, to: 20, untilMs },
      { from: 30, to: 30, untilMs },
    ],
  });
});

test('extending locks fails if the default period cannot be found', async () => {
  await using container = await lockedContainer();
  const effect = { kind: 'refuse', status: 403, code: 'AuthorizationPermissionMismatch' } as const;
  container.server.faults.add({ operation: 'PutBlob', effect });
  const plan = await planLocks(container.store, await container.inventory(), { nowMs: container.now() });
  expect(lockFailure(await extendLocks(container.store, plan))?.message).toContain('default lock period');
});
