import { clusterRecordKey, encodeClusterRecord, EtcdOpsError, LocalStore } from '@etcd-ops/core';
import { afterAll, afterEach, beforeAll, describe, expect, test, vi } from 'vitest';
import { readCommandLine } from '../command-line/command-line.ts';
import { forkedBackups, keysIn, restorableIn, type ForkedBackups } from '../command-line/testing/forked-backups.ts';
import { typeCommand } from '../command-line/testing/type-command.ts';
import { gcCommand } from './gc-command.ts';
import { gcPlanSchema } from './retention-documents.ts';

const HOUR_MS = 3_600_000;
const gc = ({ flags }: ForkedBackups, line: string): Promise<string> =>
  typeCommand(gcCommand, ...line.split(' '), ...flags);

afterEach(() => vi.restoreAllMocks());

describe('gc plan', () => {
  let backups: ForkedBackups;
  beforeAll(async () => void (backups = await forkedBackups()));
  afterAll(() => backups[Symbol.asyncDispose]());
  const plan = async (line: string) => gcPlanSchema.parse(JSON.parse(await gc(backups, `plan ${line}`)));

  test('takes each flag for its own setting', async () => {
    const { policy } = await plan(
      '--garbage-collection-policy LimitBased --max-backups 1 --keep-last 2 --keep-hourly 3 --keep-daily 4 --keep-weekly 5 ' +
        '--keep-monthly 6 --keep-yearly 7 --keep-within 8h --point-in-time-window 9h --garbage-collection-grace 10h ' +
        '--delta-retention with-base --timezone Asia/Shanghai',
    );
    expect(policy).toEqual({
      name: 'LimitBased',
      maxBackups: 1,
      keepLast: 2,
      keepHourly: 3,
      keepDaily: 4,
      keepWeekly: 5,
      keepMonthly: 6,
      keepYearly: 7,
      keepWithinMs: 8 * HOUR_MS,
      pointInTimeWindowMs: 9 * HOUR_MS,
      graceMs: 10 * HOUR_MS,
      deltaRetention: 'with-base',
      timeZone: 'Asia/Shanghai',
    });
    expect((await plan('--point-in-time-window 1d')).policy).toMatchObject({
      name: 'LimitBased',
      maxBackups: 240,
      graceMs: HOUR_MS / 4,
    });
  });

  test('names the backups and the reasons in plain words, and keeps the reasons of JSON', async () => {
    const flags = backups.flags.map((word) => (word === 'json' ? 'table' : word));
    const printed = await gc({ ...backups, flags }, 'plan --keep-last 2');
    expect(printed).toMatch(/^full snapshot of \S+ \S+, revision 2, timeline 1 .* no retention rule keeps it$/m);
    expect(printed).toMatch(/^delta of revisions 3 to 7, timeline 1 .* not needed by any backup that is kept$/m);
    expect(printed).toMatch(/revision 22, timeline 1 .* among the newest 2 full snapshots$/m);
    const { keep, remove } = await plan('--keep-last 2');
    expect([...keep, ...remove].map(({ reason }) => reason)).toEqual(
      expect.arrayContaining(['among the newest 2 fulls', 'no kept full needs it', 'no rule of the policy keeps it']),
    );
  });

  test.for([
    ['--max-backups 1', '22-26@2'],
    ['--max-backups 1 --garbage-collection-policy KeepAlways', '2-32@1 22-26@2'],
    ['--keep-daily 3', '22-32@1 22-26@2'],
    ['--keep-daily 3 --timezone Asia/Shanghai', '12-32@1 22-26@2'],
    ['--keep-last 2 --delta-retention newest-chain', '22-22@1 22-26@2'],
    ['--keep-last 1 --point-in-time-window 30d', '2-32@1 22-26@2'],
  ] as const)('%s would leave %s, and changes nothing', async ([line, left]) => {
    const before = await keysIn(backups.repository);
    const { restorable } = await plan(`${line} --garbage-collection-grace 0 --yes`);
    expect(restorable.map(({ from, to, timeline }) => `${from}-${to}@${timeline}`).join(' ')).toBe(left);
    expect(await keysIn(backups.repository)).toEqual(before);
  });
});

test('gc apply removes only with consent and after the grace period, and leaves an upload that may still run', async () => {
  await using backups = await forkedBackups();
  const { repository } = backups;
  const uploading = (await repository.inventory()).timelines[1]!.fulls[0]!.key.replace('022-', '026-');
  await repository.store.put(uploading, Buffer.from('a full whose manifest follows'));
  const before = await keysIn(repository);
  await expect(gc(backups, 'apply --max-backups 2 --garbage-collection-grace 0')).rejects.toThrow('Confirmation');
  expect(await keysIn(repository)).toEqual(before);

  for (const _run of ['marks', 'waits']) await gc(backups, 'apply --max-backups 2 --yes');
  await expect(gc(backups, 'apply --max-backups 2 --garbage-collection-grace 0')).rejects.toThrow('Confirmation');
  expect(await keysIn(repository)).toEqual(expect.arrayContaining(before));

  vi.spyOn(Date, 'now').mockReturnValue(Date.now() + HOUR_MS * 23);
  await gc(backups, 'apply --max-backups 2 --yes');
  expect(await restorableIn(repository)).toBe('22-32@1 22-26@2');
  expect(await keysIn(repository)).toContain(uploading);
});

test('without --timezone, days are those of the configuration beside the backups', async () => {
  await using backups = await forkedBackups();
  const store = { provider: 'Local', bucket: '/backups' };
  const spec = { version: 1, name: 'test', endpoints: ['127.0.0.1:1'], store, timezone: 'Asia/Shanghai' };
  const record = {
    version: 1,
    kind: 'cluster',
    cluster: 'test',
    clusterId: '1',
    createdAt: '2026-01-01T00:00:00.000Z',
  } as const;
  await backups.repository.store.put(clusterRecordKey('test'), encodeClusterRecord({ ...record, spec }));
  await gc(backups, 'apply --keep-daily 3 --garbage-collection-grace 0 --yes');
  expect(await restorableIn(backups.repository)).toBe('12-32@1 22-26@2');
});

test('gc apply fails when the store refuses a removal', async () => {
  await using backups = await forkedBackups();
  const refusal = new EtcdOpsError('STORE_DENIED', { message: 'refused' });
  vi.spyOn(LocalStore.prototype, 'delete').mockRejectedValueOnce(refusal);
  const applied = gc(backups, 'apply --max-backups 2 --garbage-collection-grace 0 --yes');
  await expect(applied).rejects.toMatchObject({ code: 'STORE_FAILED' });
});

test.for([
  ['--keep-within 1h', 'only those rules apply'],
  ['--garbage-collection-policy KeepRules --keep-daily 1', 'the policy is KeepRules'],
  ['--garbage-collection-policy LimitBased --keep-daily 1', undefined],
  ['--keep-daily 0', undefined],
] as const)('beside %s, the note on --max-backups is: %s', async ([line, note]) => {
  const read = await readCommandLine(gcCommand, `plan --max-backups 3 ${line}`.split(' '), {});
  expect(read).toMatchObject({ notes: note === undefined ? [] : [expect.stringContaining(note)] });
});
