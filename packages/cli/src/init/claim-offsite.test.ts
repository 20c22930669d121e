import { hostname } from 'node:os';
import { encodeTimelineRecord, isEtcdOpsError, orError, replicate, timelineRecordKey } from '@etcd-ops/core';
import { ManualClock, rowsOfHistory, TestRepository, writeModelStore } from '@etcd-ops/core/testing';
import { tempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { planTakeover } from './claim-offsite.ts';
import { SettingsDraft } from './settings-draft.ts';

interface Scene {
  /** The first store of this host. The off-site copy was made from `production`. */
  first: 'production' | 'empty' | 'foreign' | 'duplicate';
  /** This host has made the copy. */
  isOwn?: true;
  isMove?: true;
  /** The store that the recorded settings name. */
  recorded?: string;
  copiedMinutesAgo?: number;
  given?: { overwrite?: true; offsiteBucket?: string };
}

const NAMED = { offsiteBucket: 'copy' };
const CONFIRMED = { ...NAMED, overwrite: true } as const;

test.for<[Scene, string]>([
  [{ first: 'production' }, 'goes on'],
  [{ first: 'production', recorded: 'production', isMove: true }, 'goes on'],
  [{ first: 'production', recorded: 'elsewhere' }, 'USAGE'],
  [{ first: 'production', recorded: 'elsewhere', given: NAMED }, 'goes on'],
  [{ first: 'production', given: { overwrite: true } }, 'USAGE'],
  [{ first: 'production', given: { overwrite: true }, isOwn: true }, 'goes on'],
  [{ first: 'empty', isOwn: true, given: CONFIRMED }, 'STORE_EXISTS'],
  [{ first: 'empty', isMove: true, given: CONFIRMED }, 'STORE_EXISTS'],
  [{ first: 'empty', isMove: true, isOwn: true }, 'USAGE'],
  [{ first: 'empty', isMove: true, isOwn: true, given: NAMED }, 'goes on'],
  [{ first: 'foreign', given: CONFIRMED }, 'STORE_EXISTS'],
  [{ first: 'duplicate', given: NAMED }, 'REPOSITORY_IN_USE'],
  [{ first: 'duplicate', given: { overwrite: true } }, 'REPOSITORY_IN_USE'],
  [{ first: 'duplicate', given: CONFIRMED, copiedMinutesAgo: 5 }, 'REPOSITORY_IN_USE'],
  [{ first: 'duplicate', given: CONFIRMED }, 'takes over'],
])('init with %j and an existing off-site copy: %s', async ([scene, expected], { signal }) => {
  const { first, isOwn, isMove = false, recorded, given = {}, copiedMinutesAgo = 12 } = scene;
  await using dir = tempDir();
  const at = (name: string) => new TestRepository(dir.file(name));
  const specOf = (name: string) => ({ provider: 'Local', bucket: dir.file(name) });
  writeModelStore(dir.file('full'), rowsOfHistory([[{ key: 'a' }]]));
  writeModelStore(dir.file('other'), rowsOfHistory([[{ key: 'b' }]]));
  for (const name of ['production', 'duplicate']) await at(name).addFull(dir.file('full'));
  await at('foreign').addFull(dir.file('other'), { createdAtMs: 1, manifest: { clusterId: '2' } });
  const begun = {
    version: 1,
    kind: 'timeline',
    timeline: 1,
    clusterId: '1',
    startedAtRevision: 2,
    cause: 'first',
    startedAt: new Date(0).toISOString(),
  } as const;
  await at('production').store.put(timelineRecordKey('test', 1), encodeTimelineRecord(begun));
  const clock = new ManualClock(Date.now() - copiedMinutesAgo * 60_000);
  const sides = { source: at('production').store, target: at('copy').store };
  await replicate({ ...sides, cluster: 'test', destination: 'offsite', host: isOwn ? hostname() : 'another', clock });
  await at('duplicate').addFull(dir.file('full'), { createdAtMs: 1 });

  const earlier = new Map(Object.entries(isOwn ? { standby: ['true'], offsiteBucket: [dir.file('copy')] } : {}));
  const draft = new SettingsDraft(dir.file('config.yaml'), earlier, dir.path);
  const stored = recorded && { spec: { store: specOf(recorded) } };
  const offsite = { name: 'offsite', store: specOf('copy') };
  const plan = { name: 'test', store: at(first).store, storeSpec: specOf(first), stored, offsite, isMove };
  const receipts = await orError(() => planTakeover({ given, draft, signal } as never, plan as never));
  expect(isEtcdOpsError(receipts) ? receipts.code : receipts.size > 0 ? 'takes over' : 'goes on').toBe(expected);
  expect((await at('copy').inventory()).timelines[0]!.fulls, 'a plan copies nothing').toHaveLength(1);
});
