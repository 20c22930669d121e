import { cpSync, existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { EtcdOpsError, FIRST_WAL_NAME, inspectDataDir, isEtcdOpsError, orError, skimLog } from '@etcd-ops/core';
import { tempDir } from '@etcd-ops/test-kit';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import {
  databaseOf,
  filesOf,
  historyOf,
  sampleBackups,
  sampleDataDir,
  type SampleBackups,
} from '../restore/testing/sample-backups.ts';
import { applyEnsure, ensureResult } from './apply-ensure.ts';
import type { EnsureRequest } from './ensure-request.ts';
import { planEnsure } from './plan-ensure.ts';

const ALONE = 'm1=http://m1.invalid:2380';
/** Nothing is dialled for this scheme. */
const SEVERAL = { initialCluster: `${ALONE},m2=unix://m2.invalid:2380` };
const scratch = tempDir();
const stores = new Map<string, SampleBackups>();

beforeAll(async () => {
  for (const kind of ['sound', 'a gap', 'a loss', 'none', 'damaged', 'in use'] as const) {
    stores.set(kind, await sampleBackups(scratch.file(`backups ${kind}`), kind));
  }
  for (const history of [
    'a',
    'a+b',
    'a+bcd',
    'abc+def',
    'X',
    'abc',
    'abcdef',
    'abcdefgh',
    'abXdef',
    'X+abcdef',
    'aX+cdef',
  ]) {
    await sampleDataDir(scratch.file(history), history);
  }
  await sampleDataDir(scratch.file('foreign'), 'a', { clusterId: 7n });
});
afterAll(() => scratch.remove());

/** The directory is a history, and what has happened to it. */
type Row = [directory: string, backups: string, request: Partial<EnsureRequest>, outcome: string, shown?: object];

/** What the result says of a damaged directory, beside backups that end at revision 5. */
function salvaged(isUsed: boolean, revision: number | undefined, source: string | undefined, missing = {}): object {
  return {
    found: { kind: 'broken' },
    restored: { revision: isUsed ? revision : 5 },
    salvaged: { isUsed, revision, source, backupsRevision: 5, doubtfulRequests: 0, missing },
  };
}

const ROWS: Row[] = [
  ['missing', 'sound', {}, 'restored abcd', { found: { kind: 'missing' }, restored: { origin: { clusterId: '1' } } }],
  ['missing', 'sound', { revision: 4 }, 'restored abc'],
  ['missing', 'sound', { initialClusterState: 'existing' }, 'joins'],
  ['missing', 'sound', { changes: { onlyPrefix: ['b'] } }, 'restored b'],
  ['missing', 'none', {}, 'NO_BACKUP'],
  ['missing', 'none', { allowNew: true }, 'new'],
  ['missing', 'down', { allowNew: true }, 'STORE_UNREACHABLE'],
  ['missing', 'a gap', {}, 'NEWEST_NOT_RESTORABLE'],
  ['missing', 'a gap', { allowOlder: true }, 'restored abcd'],
  ['missing', 'a loss', {}, 'LOSS_OPEN'],
  ['missing', 'a loss', { timeline: 1 }, 'restored abcd'],
  ['missing', 'in use', {}, 'BACKUP_OF_OTHERS'],
  ['missing', 'in use', { allowOtherCluster: true }, 'restored abcd'],
  ['missing', 'sound', SEVERAL, 'MEMBER_ALONE'],
  ['missing', 'sound', { ...SEVERAL, revision: 4 }, 'MEMBER_ALONE'],
  ['missing', 'sound', { ...SEVERAL, allMembersLost: true }, 'MEMBER_ALONE'],
  ['missing', 'sound', { ...SEVERAL, allMembersLost: true, timeline: 1 }, 'MEMBER_ALONE'],
  ['missing', 'sound', { ...SEVERAL, allMembersLost: true, revision: 4 }, 'restored abc'],
  ['abcdef', 'sound', {}, 'left'],
  ['abcdef', 'down', {}, 'left'],
  ['abc', 'sound', {}, 'left'],
  ['a', 'sound', {}, 'restored abcd', { reason: expect.stringContaining('ends at revision 2'), salvaged: undefined }],
  ['a+b', 'sound', {}, 'restored abcd'],
  ['a+bcd', 'sound', {}, 'left', { found: { kind: 'healthy', clusterId: '1', revision: 5, databaseRevision: 2 } }],
  ['a+bcd', 'sound', { quick: true }, 'left'],
  ['X', 'sound', {}, 'left'],
  ['a', 'damaged', {}, 'DELTA_DAMAGED'],
  ['foreign', 'sound', {}, 'DATA_DIR_FOREIGN'],
  ['foreign, spoilt', 'sound', {}, 'DATA_DIR_FOREIGN'],
  [
    'abcdef, spoilt',
    'sound',
    { initialClusterState: 'existing' },
    'restored abcd',
    salvaged(false, undefined, undefined),
  ],
  ['abcdef, spoilt', 'down', {}, 'STORE_UNREACHABLE'],
  ['abcdef, spoilt', 'none', { allowNew: true }, 'DATA_DIR_BROKEN'],
  ['abcdef, without its log', 'sound', {}, 'restored abcdef'],
  ['abcdef, without its log', 'sound', { revision: 4 }, 'restored abc'],
  ['abcdef, without its log', 'sound', SEVERAL, 'MEMBER_ALONE'],
  ['abcdef, without its log', 'none', {}, 'restored abcdef'],
  ['abcdef, without its log', 'a gap', {}, 'NEWEST_NOT_RESTORABLE'],
  ['abcdefgh, without its log', 'a gap', {}, 'restored abcdefgh'],
  ['abcdef, without its log', 'none', { revision: 4 }, 'DATA_DIR_BROKEN'],
  ['abc+def, with a spoilt log', 'sound', {}, 'restored abcde', salvaged(true, 6, 'database', { isEndKnown: false })],
  // The backups contradict these databases. Only the first log has enough of their writes to continue them.
  ['X+abcdef, with a spoilt log', 'sound', {}, 'restored abcde', salvaged(true, 6, 'backup')],
  ['aX+cdef, with a spoilt log', 'sound', {}, 'restored abcd', salvaged(false, 6, 'database')],
  ['abXdef, without its log', 'sound', {}, 'restored abcd', salvaged(false, 7, 'database')],
  ['abc, without its log', 'sound', {}, 'restored abcd'],
];

async function ensure(backups: string, request: Partial<EnsureRequest>) {
  const context = {
    clusterName: 'test',
    signal: new AbortController().signal,
    openBackups: async () =>
      stores.get(backups) ?? Promise.reject(new EtcdOpsError('STORE_UNREACHABLE', { message: 'down' })),
  };
  await using plan = await planEnsure(
    { name: 'm1', initialCluster: ALONE, initialClusterToken: 'new', ...request },
    context,
  );
  return await applyEnsure(plan, context);
}

test.for(ROWS)('a directory (%s) beside backups (%s) with %j: %s, and no old file is lost', async (row) => {
  const [directory, backups, request, outcome, shown = {}] = row;
  await using volume = tempDir();
  const dataDir = volume.file('data');
  const [history, damage] = directory.split(', ');
  if (history !== 'missing') cpSync(scratch.file(history!), dataDir, { recursive: true });
  if (damage === 'spoilt') writeFileSync(databaseOf(dataDir), Buffer.alloc(16_384, 1));
  if (damage === 'without its log') rmSync(join(dataDir, 'member', 'wal'), { recursive: true });
  if (damage === 'with a spoilt log') {
    const wal = join(dataDir, 'member', 'wal', FIRST_WAL_NAME);
    const bytes = readFileSync(wal);
    writeFileSync(wal, bytes.fill('X', bytes.lastIndexOf('f'), bytes.lastIndexOf('f') + 1));
  }
  const old = existsSync(dataDir) ? filesOf(dataDir) : undefined;

  const ensured = await orError(() => ensure(backups, { ...request, dataDir }));
  const action = isEtcdOpsError(ensured) ? ensured.code : ensured.action;
  expect(action === 'restored' ? `restored ${historyOf(dataDir)}` : action).toBe(outcome);
  const [kept] = isEtcdOpsError(ensured) || action !== 'restored' ? [dataDir] : ensured.movedTo;
  expect(kept !== undefined && existsSync(kept) ? filesOf(kept) : undefined).toEqual(old);
  if (isEtcdOpsError(ensured)) return;
  const result = ensureResult(ensured);
  expect(result).toMatchObject({ action, dataDir, movedTo: ensured.movedTo, ...shown });
  expect([result.restored !== undefined, result.warnings.length]).toEqual([
    action === 'restored',
    ensured.warnings.length,
  ]);
});

test('a separate log moves aside with its data, and back with it', async () => {
  await using volume = tempDir();
  const [dataDir, walDir] = [volume.file('data'), volume.file('log')];
  cpSync(scratch.file('a', 'member', 'snap'), join(dataDir, 'member', 'snap'), { recursive: true });
  cpSync(scratch.file('a', 'member', 'wal'), walDir, { recursive: true });
  const [all, old] = [filesOf(volume.path), [dataDir, walDir].map(filesOf)];
  await expect(ensure('damaged', { dataDir, walDir })).rejects.toMatchObject({ code: 'DELTA_DAMAGED' });
  expect(filesOf(volume.path)).toEqual(all);
  expect((await ensure('sound', { dataDir, walDir })).movedTo.map(filesOf)).toEqual(old);
  expect(await ensure('sound', { dataDir, walDir })).toMatchObject({
    action: 'left',
    state: { facts: { revision: expect.toSatisfy((revision: number) => revision > 1e10) as number } },
  });
});

test('members that are restored one by one begin with the same raft term, and a single one raises it', async () => {
  await using volume = tempDir();
  const termOf = async (folder: string, request: Partial<EnsureRequest>, nowMs: number) => {
    using _clock = vi.spyOn(Date, 'now').mockReturnValue(nowMs);
    await ensure('sound', { ...request, dataDir: volume.file(folder) });
    return (await skimLog(volume.file(folder, 'member'), undefined, new AbortController().signal)).term!;
  };
  const all = { ...SEVERAL, allMembersLost: true, revision: 4 };
  const first = await termOf('m1', all, Date.now());
  expect(await termOf('m2', { ...all, name: 'm2' }, Date.now() + 86_400_000)).toBe(first);
  expect(await termOf('alone', {}, Date.now())).toBeGreaterThan(first);
});

test('a named backup is restored in place of the newest state, also by all members of a lost cluster', async () => {
  await using volume = tempDir();
  const { key: snapshot, revision } = stores.get('sound')!.inventory.timelines[0]!.fulls[0]!;
  for (const [folder, request] of Object.entries({ alone: {}, several: { ...SEVERAL, allMembersLost: true } })) {
    const dataDir = volume.file(folder);
    const { report } = await ensure('sound', { ...request, snapshot, dataDir });
    expect(report?.revision).toBe(revision);
    expect(await inspectDataDir({ dataDir })).toMatchObject({ facts: { revision: report!.bumped!.revision } });
  }
  expect(revision).toBeLessThan(5);
});
