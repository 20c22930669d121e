import { isEtcdOpsError, orError, systemClock, type RestoreTarget, type UnstoredChanges } from '@etcd-ops/core';
import { rowsOfHistory, TestRepository, writeModelStore } from '@etcd-ops/core/testing';
import { tempDir } from '@etcd-ops/test-kit';
import { expect, test, vi } from 'vitest';
import { resolveMoment } from '../moment/resolve-moment.ts';
import type { LoadedMirror, SourceHead } from './mirror-context.ts';
import { planPromotion } from './promote-mirror.ts';

const ROWS = rowsOfHistory(['a', 'b', 'c', 'd'].map((key) => [{ key }]));
const head = (revision: number, timeline = 1): SourceHead => ({ revision, timeline });
const WAITING = { captured: head(5), reason: 'The store is away' } as UnstoredChanges;

interface Scene {
  live?: SourceHead;
  unstored?: UnstoredChanges;
  /** The head in the record of a daemon. */
  recorded?: SourceHead;
  /** Revision 5 is stored while the promotion waits. */
  isLate?: true;
  /** If set, a second timeline has a full snapshot from this time. */
  forkedMs?: number;
  timeMs?: number;
  wanted?: 'the full' | 'the newest';
  isPromoted?: true;
  hasNoBackups?: true;
}

// The backups have revision N from second N on, up to 4. The wanted time is second 9, unless the scene has another.
test.for<[Scene, string]>([
  [{}, '4@1'],
  [{ live: head(4) }, '4@1'],
  [{ live: head(5) }, 'TIME_NOT_RESTORABLE'],
  [{ live: head(2, 2) }, 'TIME_NOT_RESTORABLE'],
  [{ live: head(5), isLate: true }, '5@1'],
  [{ live: head(5), unstored: WAITING, timeMs: 3_500 }, '3@1'],
  [{ live: head(5), timeMs: 4_000 }, '4@1'],
  [{ live: head(9, 2), forkedMs: 20_000 }, '4@1'],
  [{ unstored: WAITING }, 'TIME_NOT_RESTORABLE'],
  [{ unstored: { unreachable: 'a host', reason: 'It is silent' } }, 'TIME_NOT_RESTORABLE'],
  [{ unstored: { unreachable: 'a host', reason: 'It is silent' }, live: head(4) }, '4@1'],
  [{ recorded: head(4) }, '4@1'],
  [{ recorded: head(5) }, 'TIME_NOT_RESTORABLE'],
  [{ recorded: head(5), live: head(4) }, 'TIME_NOT_RESTORABLE'],
  [{ recorded: head(5), forkedMs: 6_000 }, '2@2'],
  [{ timeMs: Date.UTC(2200, 0) }, 'USAGE'],
  [{ hasNoBackups: true }, 'USAGE'],
  [{ wanted: 'the full' }, '2@1'],
  [{ wanted: 'the newest' }, 'latest'],
  [{ wanted: 'the newest', hasNoBackups: true }, 'latest'],
  [{ isPromoted: true }, ''],
])('with %j, a promotion ends at "%s"', async ([scene, expected], { signal }) => {
  const { live, unstored, recorded, forkedMs, wanted, timeMs = 9_000 } = scene;
  await using dir = tempDir();
  const repository = new TestRepository(dir.file('store'));
  writeModelStore(dir.file('full'), ROWS.slice(0, 1));
  const pin = await repository.addFull(dir.file('full'), { createdAtMs: 2_000 });
  const store = async (revision: number) =>
    void (await repository.addDelta([ROWS[revision - 2]!], { lastObservedMs: revision * 1_000 }));
  for (const revision of [3, 4]) await store(revision);
  if (forkedMs) await repository.addFull(dir.file('full'), { createdAtMs: forkedMs, timeline: 2 });
  if (recorded) await repository.addWriter({ host: 'a', endpoints: [], headRevision: recorded.revision });
  using _sleep = vi.spyOn(systemClock, 'sleep').mockImplementation(() => store(5));
  const resolve = async (to: RestoreTarget) =>
    await resolveMoment({ store: repository.store, inventory: await repository.inventory(), unstored }, to);
  const mirror = {
    target: { requests: { promotedMs: scene.isPromoted && 1 } },
    source: {
      backups: scene.hasNoBackups ? undefined : { resolve },
      liveHead: async () => live,
      catchUp: async () => undefined,
    },
    waitMs: scene.isLate ? 60_000 : 0,
    signal,
  } as unknown as LoadedMirror;
  const request = wanted === undefined ? { timeMs } : wanted === 'the full' ? { pin } : {};
  const plan = await orError(() => planPromotion({ kind: 'promote', ...request }, mirror));
  expect(isEtcdOpsError(plan) ? plan.code : Object.values(plan.goal).join('@')).toBe(expected);
});

test('a running mirror is promoted without the store, which may be lost with its source', async () => {
  const source = { backups: { resolve: () => Promise.reject(new Error('The store is lost')) } };
  const plan = await planPromotion({ kind: 'promote' }, { target: { requests: {} }, source } as never);
  expect(plan.goal).toEqual({ promoteAt: 'latest' });
});
