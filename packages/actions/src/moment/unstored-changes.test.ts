import {
  readInventory,
  renewStandby,
  type StandbyRecord,
  type WriterRecord,
  newWarnings,
  Warning,
  warningsAtStage,
  type Moment,
} from '@etcd-ops/core';
import { TestRepository } from '@etcd-ops/core/testing';
import { tempDir } from '@etcd-ops/test-kit';
import { warningTexts } from '@etcd-ops/texts';
import { expect, test, vi } from 'vitest';
import { planClusterRestore } from '../restore/plan-restore.ts';
import type { WantedMoment, WantedRestore } from '../restore/restore-request.ts';
import { sampleBackups } from '../restore/testing/sample-backups.ts';
import { flushedBackups } from '../undelete/flushed-backups.ts';
import type { ListedBackups } from './listed-backups.ts';
import { refuseUnknownState } from './refuse-time.ts';
import { resolveMoment } from './resolve-moment.ts';

const START_MS = Date.now() + 3_600_000;
const at = (seconds: number): string => new Date(START_MS + seconds * 1_000).toISOString();

/** The backups end at revision 5. Unless the scene says otherwise, the daemon on cp1 saw that revision at second 0. */
interface Scene extends Pick<ListedBackups, 'unstored'> {
  writer?: Partial<Record<keyof WriterRecord, unknown>>;
  other?: Partial<WriterRecord>;
  standby?: Partial<NonNullable<StandbyRecord['seen']>>;
  second?: number;
  etcdRevision?: number;
  to?: WantedMoment;
}

async function backupsOf(folder: string, { writer, other, standby, unstored }: Scene) {
  const { store } = await sampleBackups(folder, 'sound');
  const usual = {
    endpoints: [],
    headRevision: 5,
    seenAt: at(0),
    silentMs: 0,
    ttlMs: 180_000,
    renewal: { count: 1, nonce: 'a' },
  };
  const repository = new TestRepository(folder);
  await repository.addWriter(JSON.parse(JSON.stringify({ ...usual, host: 'cp1', ...writer })) as WriterRecord);
  if (other) await repository.addWriter({ ...usual, host: 'cp2', writer: '2'.repeat(16), ...other });
  if (standby) {
    const seen = { clusterId: '1', revision: 8, at: at(5), ...standby };
    const record = { version: 1, kind: 'standby', host: 'cp3', member: '3', ttlMs: 1, seen } as const;
    await renewStandby(store, 'test', record, new AbortController().signal);
  }
  return { store, inventory: await readInventory(store, 'test'), unstored };
}

async function doubtsOf(scene: Scene) {
  await using scratch = tempDir();
  const { to = { kind: 'latest' }, second = 10 } = scene;
  const { plan } = await resolveMoment(await backupsOf(scratch.file('backups'), scene), to, {
    nowMs: Date.parse(at(second)),
  });
  return plan.warnings.filter(({ id }) => id !== 'timeAfterLastCapture' && id !== 'timeAfterBackups');
}

async function planOf(scene: Scene) {
  await using scratch = tempDir();
  const backups = { kind: 'repository', ...(await backupsOf(scratch.file('backups'), scene)) } as const;
  await using planned = await planClusterRestore(
    { to: { kind: 'latest' } },
    { backups, nowMs: Date.parse(at(scene.second ?? 10)) },
  );
  return { freshness: planned.freshness, plan: planned.plan };
}

const AHEAD = { headRevision: 9 };
const DUE = { due: { revision: 9, at: at(0) } };
const LEFT = { reason: 'it stopped', unreachable: '/state' };
const STORED = { reason: 'no room', captured: { timeline: 1, revision: 5 } };
const time = (second: number): WantedMoment => ({ kind: 'time', timeMs: Date.parse(at(second)) });

test.for<[string, Scene]>([
  ['an idle daemon', { second: 60 }],
  ['a daemon that is a few seconds ahead', { writer: AHEAD }],
  ['a long period of deltas', { writer: { ...AHEAD, deltaPeriodMs: 300_000 }, second: 60 }],
  ['a clean stop', { writer: { state: 'ended' }, second: 9_000 }],
  ['a due revision that is stored', { writer: { due: { revision: 5, at: at(0) } } }],
  ['the record of an early version', { writer: { silentMs: undefined } }],
  ['a daemon that has outlived its etcd', { writer: { silentMs: 900_000 }, second: 910 }],
  [
    'a former writer with a fast clock',
    { other: { ...DUE, seenAt: at(5), skew: { aheadSeconds: 90, from: at(0), to: at(0), isOver: false } } },
  ],
  ['a removed cluster', { writer: { isRemoved: true }, second: 9_000 }],
  ['a daemon without deltas', { writer: { headRevision: undefined }, second: 9_000 }],
  ['a named revision', { writer: DUE, to: { kind: 'revision', revision: 5 } }],
  ['a time before the daemon fell silent', { to: time(-1), second: 9_000 }],
  ['the claim of a clone', { other: { ...DUE, state: 'claims', seenAt: at(5) } }],
  ['a writer of another timeline', { other: { ...DUE, timeline: 2, seenAt: at(5) } }],
  ['a cluster that went on from its backups', { writer: DUE, other: { seenAt: at(900) }, second: 910 }],
  ['a standby that is a few seconds ahead', { standby: {} }],
  ['a standby of another cluster', { writer: { state: 'ended' }, standby: { clusterId: '2' } }],
  ['a standby from before a restore', { writer: { state: 'ended' }, standby: { at: at(-5) } }],
  ['a failed last flush before a takeover', { unstored: { ...LEFT, leftAt: at(-5) } }],
])('%s leaves no doubt', async ([, scene]) => {
  expect(await doubtsOf(scene)).toEqual([]);
});

test.for<[string, Scene, number, string[]?]>([
  ['a delta that is late', { writer: AHEAD, second: 21 }, 9],
  ['a paused capture', { writer: { ...AHEAD, ...DUE }, second: 0 }, 9],
  ['a lost etcd', { writer: { ...AHEAD, silentMs: 60_000 }, second: 60 }, 9],
  ['an emptied etcd', { writer: { ...DUE, headRevision: 1 } }, 9],
  ['a stop without the last delta', { writer: { ...AHEAD, state: 'ended' } }, 9],
  ['a time after the backups', { writer: AHEAD, to: time(-1), second: 90 }, 9],
  ['a standby that outlived the writer', { standby: {}, second: 90 }, 8],
  ['a standby that outlived a clean stop', { standby: {}, writer: { state: 'ended' } }, 8],
  ['a standby of a writer that is not missed yet', { standby: {}, second: 30 }, 8],
  ['two hosts in trouble', { writer: AHEAD, other: { ...DUE, seenAt: at(5) } }, 9, ['cp2', 'cp1']],
  ['a takeover from a silent host', { other: { ...DUE, seenAt: at(200) }, second: 200 }, 9, ['cp2', 'cp1']],
  ['the higher of two records', { writer: DUE, standby: { revision: 12 }, second: 90 }, 12],
  ['a takeover after a clean stop', { writer: { state: 'ended' }, other: { ...DUE, seenAt: at(5) } }, 9, ['cp2']],
  ['a fleet', { writer: { ...DUE, renewal: undefined } }, 9, []],
  ['a flush during a pause', { writer: DUE, unstored: { ...STORED, reached: { revision: 12, at: at(9) } } }, 12],
])('%s shows how far etcd had got', async ([, scene, revision, hosts = ['cp1']]) => {
  expect(await doubtsOf(scene)).toMatchObject([
    { id: 'changesNotStored', facts: { revision: 5, reached: { revision }, hosts } },
  ]);
});

test.for<[string, Scene, number, number]>([
  ['a flush', { unstored: { ...STORED, reached: { revision: 12, at: at(9) } } }, 12, 9],
  ['a record after a flush', { writer: AHEAD, unstored: { ...STORED, reached: { revision: 7, at: at(-9) } } }, 9, 0],
  ['a record after a due revision', { writer: { ...DUE, headRevision: 12, seenAt: at(3) } }, 12, 3],
  ['a later record of the due revision', { writer: { ...DUE, ...AHEAD, seenAt: at(3) } }, 9, 3],
  ['the due revision of an emptied etcd', { writer: { ...DUE, headRevision: 1, seenAt: at(3) } }, 9, 0],
  ['a writer that is ahead of a standby', { writer: { ...AHEAD, state: 'ended' }, standby: {} }, 9, 0],
])('the warning and freshness both report %s', async ([, scene, revision, second]) => {
  const { freshness, plan } = await planOf(scene);
  const seen = { revision, at: at(second) };
  expect(freshness!.etcdLastSeen).toEqual(seen);
  expect(plan.warnings).toMatchObject([{ id: 'changesNotStored', facts: { reached: seen } }]);
});

test.for([
  [1, { revision: 12, at: at(9) }],
  [2, { revision: 5, at: at(0) }],
] as const)('after a capture in timeline %i, etcd was last seen in timeline 1 at %j', async ([timeline, seen]) => {
  const unstored = { ...STORED, captured: { timeline, revision: 12, at: at(9) }, reached: { revision: 8, at: at(2) } };
  expect((await planOf({ unstored })).freshness!.etcdLastSeen).toEqual(seen);
});

test.for<[string, Scene]>([
  ['writerSilent', { second: 66 }],
  ['writerSilent', { second: 66, to: time(1) }],
  ['writerUnreachable', { unstored: { ...LEFT, leftAt: at(5) } }],
  ['writerWithoutEtcd', { writer: { silentMs: undefined, due: { revision: 5, at: at(0) } } }],
  ['changesNotStored', { writer: DUE }],
])('%s names the host and the time in both languages (%#)', async ([id, scene]) => {
  const doubts = await doubtsOf(scene);
  expect(doubts).toMatchObject([{ id }]);
  for (const text of Object.values(warningTexts(doubts[0]!))) {
    expect(text).toContain('cp1');
    expect(text).toContain(at(0));
  }
});

const LOST_HOST: Scene[] = [{ second: 66 }, { writer: DUE }, { unstored: { ...LEFT, leftAt: at(5) } }];

test.for(LOST_HOST)('a lost host is to be started before the restored etcd takes writes (%#)', async (scene) => {
  const { warnings } = (await planOf(scene)).plan;
  for (const [warning] of [warnings, warningsAtStage(warnings, 'restored')]) {
    const { en, zh } = warningTexts(warning!);
    expect(en).toMatch(/start .*before a restored etcd accepts writes/);
    expect(zh).toContain('接受写入之前启动');
  }
});

test.for(LOST_HOST)('a read and a finished recovery give no advice for a restore (%#)', async (scene) => {
  const recovered = warningsAtStage((await planOf(scene)).plan.warnings, 'recovered');
  for (const [warning] of [await doubtsOf(scene), recovered]) {
    const { en, zh } = warningTexts(warning!);
    expect(en).toContain('cp1');
    expect(en).not.toMatch(/MISSING|repeat|restored etcd/);
    expect(zh).not.toMatch(/重新执行|接受写入之前/);
  }
});

test('only the plan of a restore advises repeating the command', async () => {
  const { warnings } = (await planOf({ writer: DUE })).plan;
  const restored = warningsAtStage(warnings, 'restored');
  expect(String(warnings)).toMatch(/^THE NEWEST CHANGES ARE MISSING.*repeat this command/);
  expect(String(restored)).toMatch(/^THE NEWEST CHANGES ARE MISSING: etcd had reached revision 9(?!.*repeat)/);
  expect(newWarnings(restored, warnings)).toEqual([]);
  expect(String(warningsAtStage(warnings, 'recovered'))).toContain('does not have changes made after revision 5');
});

test('a pause is a doubt although no later revision is known', async () => {
  expect(String(await doubtsOf({ unstored: { ...STORED, isPaused: true } }))).toContain('is paused (no room)');
});

test('the refusal of a revision after the backups says where it may wait', async () => {
  await expect(doubtsOf({ writer: DUE, to: { kind: 'revision', revision: 7 } })).rejects.toMatchObject({
    code: 'REVISION_NOT_RESTORABLE',
    remedy: expect.stringContaining('may still be waiting for upload on cp1'),
  });
});

test('an undelete without a daemon learns once what its search lacks', async () => {
  await using scratch = tempDir();
  const repository = { ...(await backupsOf(scratch.file('backups'), { writer: DUE })), identities: undefined };
  const warn = vi.fn<() => void>();
  const backups = flushedBackups(
    { open: vi.fn<() => never>(), repository: async () => repository },
    async () => undefined,
    warn,
  );
  await backups.repository(false);
  expect(warn).not.toHaveBeenCalled();
  await Promise.all([backups.repository(true), backups.repository(true)]);
  expect(warn.mock.calls).toMatchObject([[{ id: 'changesNotStored' }]]);
});

test.for([
  [4, 0],
  [5, 1],
])('after a failed upload, an undelete from revision %i gets %i warnings', async ([revision, count]) => {
  await using scratch = tempDir();
  const repository = { ...(await backupsOf(scratch.file('backups'), {})), identities: undefined };
  const warn = vi.fn<() => void>();
  const open = async () => ({ facts: { timeline: 1, revision } }) as Moment;
  const flush = async () => ({ reason: 'the store is full' });
  const backups = flushedBackups({ open, repository: async () => repository }, flush, warn);
  await backups.repository(false);
  await backups.open({ revision: revision! });
  expect(warn).toHaveBeenCalledTimes(count!);
});

const STOPPED = { state: 'ended', stoppedAt: at(0) };
const CAPTURED = { reason: 'the store is full', captured: { timeline: 1, revision: 9 } };

test.for<[string, boolean, number, Scene]>([
  ['an idle cluster', false, 30, { second: 30 }],
  ['a lost host', false, 900, {}],
  ['a lost host whose etcd has no later writes', false, 900, { etcdRevision: 5 }],
  ['a lost host whose etcd has later writes', true, 900, { etcdRevision: 6 }],
  ['a lost host whose etcd was bumped', false, 900, { etcdRevision: 1_000_000_005 }],
  ['a one-off backup', false, 900, { writer: { state: 'ended' }, etcdRevision: 6 }],
  [
    'only lease TTLs that wait',
    false,
    30,
    { second: 30, unstored: { ...CAPTURED, isPaused: true, captured: { timeline: 1, revision: 5 } } },
  ],
  [
    'a later timeline that waits',
    true,
    30,
    { second: 30, unstored: { ...CAPTURED, captured: { timeline: 2, revision: 1 } } },
  ],
  [
    'a full snapshot after the stop of the daemon',
    false,
    900,
    { writer: { ...STOPPED, stoppedAt: '2001-01-01T00:00:00.000Z' } },
  ],
  ['an upload that failed, but may have had no changes', false, 30, { second: 30, unstored: { reason: 'late' } }],
  ['a daemon that was stopped while etcd responded', true, 6, { writer: STOPPED }],
  ['the first seconds after that stop', false, 5, { writer: STOPPED }],
  [
    'a standby that saw no change since that stop',
    false,
    60,
    { writer: STOPPED, standby: { revision: 5, at: at(70) } },
  ],
  ['a one-off backup after that stop', false, 900, { writer: STOPPED, other: { state: 'ended', seenAt: at(60) } }],
  ['writes that a lost host has seen', true, 0, { writer: AHEAD }],
  ['writes that a standby has seen', true, 0, { writer: { seenAt: at(-60) }, standby: {} }],
  ['writes that cannot be uploaded', true, 10, { second: 10, unstored: CAPTURED }],
  ['a quiet period before writes that cannot be uploaded', false, -9, { second: 10, unstored: CAPTURED }],
  ['a quiet period before writes that are not due yet', false, -9, { second: 10, writer: AHEAD }],
  ['earlier writes that are not due yet', true, 9, { second: 10, writer: AHEAD }],
])('a restore of a time after the backups, with %s, is refused: %s', async ([, isRefused, second, scene]) => {
  await using scratch = tempDir();
  const backups = { kind: 'repository', ...(await backupsOf(scratch.file('backups'), scene)) } as const;
  const restore = async (wanted: WantedRestore) => {
    await using planned = await planClusterRestore(wanted, {
      backups,
      etcdRevision: scene.etcdRevision,
      nowMs: Date.parse(at(scene.second ?? 900)),
    });
    return { revision: planned.plan.revision, warnings: planned.plan.warnings.map(({ id }) => id) };
  };
  const to = { kind: 'time', timeMs: Date.parse(at(second)) } as const;
  const warning = isRefused ? 'timeAfterBackups' : 'timeAfterLastCapture';
  const newest = { revision: 5, warnings: expect.arrayContaining([warning]) };
  const refusal = { code: 'TIME_UNCERTAIN', exitCode: 5, facts: { timeline: 1, before: 5 } };
  expect(await restore({ to }).catch((error: unknown) => error)).toMatchObject(isRefused ? refusal : newest);
  expect(await restore({ to, allowOlder: true })).toEqual(newest);
  expect(await restore({ to: { kind: 'latest' } })).toMatchObject({ revision: 5 });
});

test('a time in a pause is refused with the revisions on both of its sides', () => {
  const pause = { time: at(10), from: at(0), to: at(20), timeline: 2, before: 5, after: 9 };
  expect(() => refuseUnknownState([new Warning('timeInPause', pause)])).toThrow(
    expect.objectContaining({
      facts: expect.objectContaining({ timeline: 2, before: 5, after: 9 }),
      remedy: expect.stringContaining('--revision 9 --timeline 2 for the state after'),
    }),
  );
});
