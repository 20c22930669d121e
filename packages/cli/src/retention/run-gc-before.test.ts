import { cp, mkdir, readdir, writeFile } from 'node:fs/promises';
import { PassThrough } from 'node:stream';
import { clusterSpecSchema } from '@etcd-ops/bus';
import {
  clusterRecordKey,
  encodeClusterRecord,
  gaps,
  holdObjects,
  Identities,
  keepLastState,
  planCutoff,
  replicate,
  summaryKey,
} from '@etcd-ops/core';
import { rowsOfHistory, TestRepository, writeModelStore } from '@etcd-ops/core/testing';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { restoreCommand } from '../restore/restore-command.ts';
import {
  forkedBackups,
  keysIn,
  restorableIn,
  VALUE,
  type ForkedBackups,
} from '../command-line/testing/forked-backups.ts';
import { tryCommand, typeCommand, withOptions } from '../command-line/testing/type-command.ts';
import { gcCommand } from './gc-command.ts';
import { pinCommand } from './pin-command.ts';
import { unpinCommand } from './unpin-command.ts';
import { gcAppliedSchema, gcPlanSchema } from './retention-documents.ts';

let backups: ForkedBackups;
beforeEach(async () => void (backups = await forkedBackups()));
afterEach(() => backups[Symbol.asyncDispose]());

const gc = (action: string, moment: string, ...more: string[]) =>
  tryCommand(gcCommand, action, '--before', moment, '--yes', ...more, ...backups.flags);

/** Returns the kinds of backups that still hold older data. The command must fail exactly if there are any. */
async function apply(moment: string, ...more: string[]): Promise<string[]> {
  const { printed, error } = await gc('apply', moment, ...more);
  if (printed === '') throw error!;
  const locations = gcAppliedSchema.parse(JSON.parse(printed)).before!.heldBy.filter(({ isBackup }) => isBackup);
  expect(error !== undefined).toBe(locations.length > 0);
  return locations.map(({ kind }) => kind);
}

test.for([
  ['15@1', '15-32@1 22-26@2'],
  ['30', '30-32@1 22-26@2'],
  ['2026-01-01T17:00:00Z', '17-32@1 22-26@2'],
  ['2020-01-01T00:00:00Z', '2-32@1 22-26@2'],
  ['latest', '26-26@2'],
] as const)('--before %s leaves %s as planned, and a second run changes nothing', async ([moment, left]) => {
  const { repository } = backups;
  const untouched = await keysIn(repository);
  const { restorable } = gcPlanSchema.parse(JSON.parse((await gc('plan', moment)).printed));
  expect(restorable.map(({ from, to, timeline }) => `${from}-${to}@${timeline}`).join(' ')).toBe(left);
  expect(await keysIn(repository)).toEqual(untouched);
  expect(await apply(moment)).toEqual([]);
  expect(await restorableIn(repository)).toBe(left);
  expect(gaps(await repository.inventory())).toEqual([]);
  const { timelines } = await repository.inventory();
  expect(await apply(moment)).toEqual([]);
  expect((await repository.inventory()).timelines).toEqual(timelines);
});

test.for([
  ['25', 'USAGE'],
  ['typo', 'USAGE'],
  ['99', 'REVISION_NOT_RESTORABLE'],
  ['2026-02-01T00:00:00Z', 'USAGE'],
] as const)('--before %s is refused', async ([moment, code]) => {
  const untouched = await keysIn(backups.repository);
  expect((await gc('apply', moment)).error).toMatchObject({ code });
  expect(await keysIn(backups.repository)).toEqual(untouched);
});

test('an earlier pin and a reader keep their backups, and a pin of the moment is no obstacle', async () => {
  const { repository, flags } = backups;
  await typeCommand(pinCommand, '5', '--name', 'early', ...flags);
  await typeCommand(pinCommand, '19', '--name', 'clean', ...flags);
  expect(await apply('clean')).toEqual(['pin']);
  expect(await restorableIn(repository)).toBe('2-7@1 19-32@1 22-26@2');
  await typeCommand(unpinCommand, 'early', ...flags);
  {
    await using _ = await holdObjects(repository.store, { cluster: 'test', purpose: 'copy' });
    expect(await apply('clean')).toEqual(['left']);
  }
  expect(await apply('clean')).toEqual([]);
  expect(await restorableIn(repository)).toBe('19-32@1 22-26@2');
});

test('older summaries and damaged fulls go, and a later damaged full is reported', async () => {
  const { repository } = backups;
  const [early, , late] = (await repository.inventory()).timelines[0]!.fulls.map(({ key }) => key);
  const summary = summaryKey('test', { timeline: 1, first: 13, last: 17, isEmpty: false, isEncrypted: false });
  for (const key of [`${early}.json`, `${late}.json`, summary]) await repository.store.put(key, Buffer.from('{}'));
  expect(await apply('15@1')).toEqual(['unreadable']);
  expect((await keysIn(repository)).filter((key) => [early, late, summary].includes(key))).toEqual([late]);
});

test('nothing is removed if the state of the moment cannot be built', async () => {
  const { repository } = backups;
  const { key, bytes } = (await repository.inventory()).timelines[0]!.deltas[2]!;
  await repository.store.put(key, Buffer.alloc(bytes));
  const untouched = await keysIn(repository);
  expect((await gc('apply', '15@1')).error).toBeDefined();
  expect(await keysIn(repository)).toEqual(expect.arrayContaining(untouched));
});

test('a destination counts until it has had its own removal', async () => {
  const [store, copy] = ['backups', 'copy'].map((name) => ({ provider: 'Local', bucket: backups.scratch.file(name) }));
  const spec = {
    version: 1,
    name: 'test',
    endpoints: ['http://etcd.invalid:2379'],
    store,
    destinations: [{ name: 'near', store: copy }],
  };
  const createdAt = '2026-01-01T00:00:00.000Z';
  const record = encodeClusterRecord({
    version: 1,
    kind: 'cluster',
    cluster: 'test',
    clusterId: '1',
    createdAt,
    spec,
    specAt: createdAt,
  });
  await backups.repository.store.put(clusterRecordKey('test'), record);
  await cp(store!.bucket, copy!.bucket, { recursive: true });
  expect(await apply('15@1')).toEqual(['destination']);
  expect(await apply('15@1', '--destination', 'near')).toEqual([]);
  expect(await apply('15@1')).toEqual([]);
});

test('the backups of a displaced host count until they are deleted, and a file with a similar name does not', async () => {
  const { store } = backups.repository;
  const keys = ['test/displaced-2/test/cluster.json', 'test/displaced-2/test/t00000001/timeline.json'];
  for (const key of [...keys, 'test/displaced-hosts.txt']) await store.put(key, Buffer.from('{}'));
  expect(await apply('15@1')).toEqual(['displaced']);
  await store.delete(keys);
  expect(await apply('15@1')).toEqual([]);
});

test('a locked full stays until its lock ends', async () => {
  const { store } = backups.repository;
  const locked = (await backups.repository.inventory()).timelines[0]!.fulls[0]!.key;
  Object.assign(store, {
    capabilities: { ...store.capabilities, objectLock: true },
    objectLock: async (key: string) => (key === locked ? { retainUntilMs: 2_000, legalHold: false } : undefined),
  });
  const codeAt = async (nowMs: number) => {
    const { plan } = await planCutoff({ timeline: 1, revision: 15 }, { store, cluster: 'test', now: () => nowMs });
    return [...plan.keep, ...plan.remove].find(({ keys }) => keys.includes(locked))!.code;
  };
  expect([await codeAt(1_000), await codeAt(3_000)]).toEqual(['locked', 'before']);
});

/** Returns `gc` with the off-site copy that the settings of `init` would add. */
function gcWithOffsite(): ReturnType<typeof withOptions> {
  const store = { provider: 'Local', bucket: backups.scratch.file('copy') };
  const [offsite] = clusterSpecSchema.shape.destinations.parse([{ name: 'offsite-copy', store, replica: true }]);
  return withOptions(gcCommand, { offsite });
}

const applyWithOffsite = (...words: string[]) =>
  tryCommand(gcWithOffsite(), 'apply', '--before', ...words, ...backups.flags);

/** Returns a copy of the repository that is missing the newest delta. */
async function laggingCopy(): Promise<TestRepository> {
  await cp(backups.scratch.file('backups'), backups.scratch.file('copy'), { recursive: true });
  const copy = new TestRepository(backups.scratch.file('copy'));
  await copy.store.delete([(await copy.inventory()).timelines[1]!.deltas[1]!.key]);
  return copy;
}

test('--yes leaves the off-site copy, and names the flag with which one call cuts a copy that lags', async () => {
  const copy = await laggingCopy();
  const untouched = await keysIn(copy);
  const { message } = (await applyWithOffsite('latest')).error!;
  expect(message).toContain('Confirmation needed');
  expect(message).not.toContain('off-site');
  // In the second call only the copy has something to lose, so there is nothing to confirm.
  for (const consent of [['--yes'], []]) {
    expect(await applyWithOffsite('latest', ...consent)).toMatchObject({
      error: { code: 'REMOVAL_INCOMPLETE', remedy: expect.not.stringContaining('offsite') },
      printed: expect.stringContaining('--before 26@2 --include-offsite'),
    });
  }
  expect(await restorableIn(backups.repository)).toBe('26-26@2');
  expect((await applyWithOffsite('latest', '--yes', '--keep-offsite')).error).toMatchObject({
    remedy: expect.stringContaining('--before 26@2 --keep-offsite'),
  });
  await expect(applyWithOffsite('latest', '--yes', '--include-offsite', '--keep-offsite')).rejects.toThrow(
    '--keep-offsite',
  );
  expect((await applyWithOffsite('latest', '--include-offsite')).error?.message).toMatch(
    /Confirmation needed.*also deleted from the off-site copy/s,
  );
  expect(await keysIn(copy)).toEqual(untouched);
  expect((await applyWithOffsite('26@2', '--yes', '--include-offsite')).error).toBeUndefined();
  expect(await restorableIn(copy)).toBe('26-26@2');
});

/** Gives this process a terminal at which the answer has been typed. */
function terminalWith(answer: string): Disposable {
  const mocks = new DisposableStack();
  for (const name of ['stdin', 'stderr'] as const) {
    const stream = Object.assign(new PassThrough(), { isTTY: true });
    mocks.use(vi.spyOn(process, name, 'get').mockReturnValue(stream as never));
  }
  process.stdin.push(`${answer}\n`);
  return mocks;
}

test.for<[string, string[], string]>([
  ['y', ['latest'], '26-26@2'],
  ['n', ['latest'], '2-32@1 22-24@2'],
  ['y', ['latest', '--yes'], '2-32@1 22-24@2'],
  ['y', ['latest', '--keep-offsite'], '2-32@1 22-24@2'],
])('at a terminal, the answer %s to --before %j leaves %s in the off-site copy', async ([answer, words, left]) => {
  const copy = await laggingCopy();
  using _terminal = terminalWith(answer);
  await applyWithOffsite(...words);
  expect(await restorableIn(copy)).toBe(left);
});

test('an off-site copy that no question names is not touched', async () => {
  await apply('22@1');
  const copy = await laggingCopy();
  const untouched = await keysIn(copy);
  using _terminal = terminalWith('y');
  expect((await applyWithOffsite('22@1')).error).toBeUndefined();
  expect(await keysIn(copy)).toEqual(untouched);
});

test.for([[], ['--include-offsite']])('a plan includes the off-site copy only with the flag: %j', async (flags) => {
  await laggingCopy();
  using _terminal = terminalWith('y');
  const printed = await typeCommand(gcWithOffsite(), 'plan', '--before', 'latest', ...flags, ...backups.flags);
  expect(gcPlanSchema.parse(JSON.parse(printed)).before?.includesOffsite).toBe(flags.length > 0);
});

test('the off-site copy keeps the states after a time that the first store no longer has', async () => {
  const copy = await laggingCopy();
  await apply('22@2');
  expect((await applyWithOffsite('2026-01-01T17:00:00Z', '--yes', '--include-offsite')).error).toBeUndefined();
  expect(await restorableIn(copy)).toBe('17-32@1 22-26@2');
});

test('what is written again is encrypted to the recipients', async () => {
  const { repository, scratch } = backups;
  const key = await Identities.generate();
  await writeFile(scratch.file('key'), key.keyFileText(), { mode: 0o600 });
  const before = await keysIn(repository);
  await apply('23@2', '--identity-file', scratch.file('key'));
  const written = (await keysIn(repository)).filter((one) => /\/(?:full|delta)\//.test(one) && !before.includes(one));
  expect(written.filter((one) => one.endsWith('.age'))).toHaveLength(2);
  for (const one of written) expect((await repository.store.get(one)).includes(VALUE)).toBe(false);
});

test('nothing is removed after etcd has come back empty', async () => {
  const { repository, scratch } = backups;
  writeModelStore(scratch.file('empty'), rowsOfHistory([[{ key: 'z' }]]));
  await repository.addFull(scratch.file('empty'), { timeline: 3, manifest: { raftIndex: 5 } });
  await keepLastState(repository.store, { cluster: 'test', timeline: 3, beganMs: Date.now() });
  const untouched = await keysIn(repository);
  expect((await gc('apply', 'latest')).error?.message).toContain('etcd has lost the data');
  expect(await keysIn(repository)).toEqual(untouched);
});

test('the state of a time is still found by that time afterwards', async () => {
  const time = '2026-01-01T17:30:00Z';
  await apply(time);
  expect(JSON.parse(await typeCommand(restoreCommand, '--time', time, '--plan', ...backups.flags))).toMatchObject({
    revision: 17,
    timeline: 1,
  });
});

test('the newest files of each host move to the next full that stays', async () => {
  const { repository } = backups;
  const [first, second, third] = (await repository.inventory()).timelines[0]!.fulls;
  for (const [full, host] of [
    [first, 'down'],
    [first, 'late'],
    [second, 'late'],
    [first, 'up'],
    [third, 'up'],
  ] as const) {
    await repository.store.put(
      full!.key.replace(/\.db$/, `.host-${host}.tar.gz.age`),
      Buffer.from(`${host} of ${full!.revision}`),
    );
  }
  await apply('22@1');
  const keys = (await keysIn(repository)).filter((key) => key.includes('.host-'));
  expect(keys.filter((key) => !key.includes('/t00000001/'))).toEqual([]);
  expect((await Promise.all(keys.map((key) => repository.store.get(key)))).join()).toBe(
    'down of 2,late of 12,up of 22',
  );
});

test('a daemon that cannot be flushed makes a removal incomplete, and a time after the backups unknown', async () => {
  // The missing file ends the flush before anything is dialled.
  const nats = { nats: ['nats://nats.invalid:4222'], natsCreds: backups.scratch.file('missing.creds') };
  const failureAt = async (moment: string) =>
    (
      await tryCommand(
        withOptions(gcCommand, { capturedBy: { nats } }),
        'apply',
        '--before',
        moment,
        '--yes',
        ...backups.flags,
      )
    ).error;
  expect(await failureAt('2026-02-01T00:00:00Z')).toMatchObject({ code: 'USAGE' });
  expect(await restorableIn(backups.repository)).toBe('2-32@1 22-26@2');
  expect(await failureAt('22@1')).toMatchObject({ code: 'REMOVAL_INCOMPLETE' });
});

test('an off-site copy that follows another store is not cut, and the advice keeps the time', async () => {
  const copy = await laggingCopy();
  await cp(backups.scratch.file('copy'), backups.scratch.file('other'), { recursive: true });
  const other = new TestRepository(backups.scratch.file('other'));
  await replicate({ source: other.store, target: copy.store, cluster: 'test', destination: 'far', host: 'production' });
  const untouched = await keysIn(copy);
  expect((await applyWithOffsite('2026-01-01T22:00:00Z', '--yes', '--include-offsite')).error).toMatchObject({
    code: 'REMOVAL_INCOMPLETE',
    remedy: expect.stringMatching(/2026-01-01T22:00:00\S* --include-offsite/),
  });
  expect(await keysIn(copy)).toEqual(untouched);
});

test('an empty off-site place, which may not be mounted, is neither filled nor taken for clean', async () => {
  await mkdir(backups.scratch.file('copy'));
  expect((await applyWithOffsite('22@1', '--yes', '--include-offsite')).error).toMatchObject({
    code: 'REMOVAL_INCOMPLETE',
  });
  expect(await readdir(backups.scratch.file('copy'))).toEqual([]);
});

test('at a terminal, the first store is cut although there is no off-site copy to ask about', async () => {
  {
    using _terminal = terminalWith('y');
    await typeCommand(gcCommand, 'apply', '--before', '22@1', ...backups.flags);
  }
  using _terminal = terminalWith('y');
  expect((await applyWithOffsite('latest')).error).toMatchObject({ code: 'REMOVAL_INCOMPLETE' });
  expect(await restorableIn(backups.repository)).toBe('26-26@2');
  expect((await applyWithOffsite('latest', '--include-offsite')).error).toMatchObject({
    remedy: expect.stringContaining('--before 26@2 --include-offsite'),
  });
});

test('a removal in a destination concerns that store alone, also at a terminal', async () => {
  const copy = await laggingCopy();
  using _terminal = terminalWith('y');
  const { printed, error } = await applyWithOffsite('latest', '--destination', 'offsite-copy');
  expect(error).toMatchObject({ remedy: expect.stringContaining('--before 24@2 --destination offsite-copy') });
  expect(gcAppliedSchema.parse(JSON.parse(printed)).before?.includesOffsite).toBe(false);
  expect([await restorableIn(copy), await restorableIn(backups.repository)]).toEqual(['24-24@2', '2-32@1 22-26@2']);
});
