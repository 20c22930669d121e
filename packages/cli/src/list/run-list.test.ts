import { writeProof, type DeltaEntry, type FullEntry, type Inventory } from '@etcd-ops/core';
import { expect, test } from 'vitest';
import { displayWidth } from '@etcd-ops/texts';
import { parseTime } from '@etcd-ops/texts/parse';
import { renderInventory } from './run-list.ts';
import { forkedBackups } from '../command-line/testing/forked-backups.ts';
import { tryCommand, typeCommand } from '../command-line/testing/type-command.ts';
import { checkCommand } from '../check/check-command.ts';
import { listCommand } from './list-command.ts';
import { listSchema } from './list-document.ts';

const START_MS = Date.parse('2026-11-20T06:00:00Z');

function full(timeline: number, revision: number, more: { stale?: true } = {}): FullEntry {
  const createdAtMs = START_MS + revision * 1_000;
  const manifest = { createdAt: new Date(createdAtMs).toISOString(), compactRevision: revision, ...more };
  const key = `生产/t0000000${timeline}/full/${String(revision).padStart(20, '0')}.db`;
  return { key, timeline, revision, createdAtMs, bytes: 2_000_000, modifiedAtMs: createdAtMs, manifest } as FullEntry;
}

function delta(timeline: number, first: number, last: number): DeltaEntry {
  const lastObservedMs = START_MS + last * 1_000;
  return { key: `d${first}`, timeline, first, last, lastObservedMs, bytes: 1_500, modifiedAtMs: lastObservedMs };
}

const INVENTORY: Inventory = {
  cluster: '生产',
  timelines: [
    {
      timeline: 1,
      fulls: [full(1, 100), full(1, 200, { stale: true })],
      deltas: [delta(1, 101, 150), delta(1, 231, 240)],
    },
    {
      timeline: 2,
      record: {
        version: 1,
        timeline: 2,
        cause: 'fork',
        startedAtRevision: 180,
        startedAt: '',
        clusterId: '1',
      } as never,
      fulls: [full(2, 190)],
      deltas: [],
    },
  ],
  foreign: ['生产/notes.txt'],
  incomplete: [{ key: 'x.db', missing: 'manifest', bytes: 1, modifiedAtMs: 1 }],
  damaged: [{ key: 'y.json', reason: 'it is no JSON' }],
};

test('lists ranges, stale fulls, the deltas of each full, forks, gaps and damage', () => {
  const text = renderInventory(INVENTORY, { terminalWidth: 200 });
  expect(text).toMatch(/^ +1 +100 +150 +2026-11-20 06:01:40Z +2026-11-20 06:02:30Z$/m);
  expect(text).toMatch(/^ +1 +100 +2026-11-20 06:01:40Z +2\.0 MB +1, 1\.5 kB +not tested +生产\/t00000001/m);
  expect(text).toMatch(/^ +1 +200 .*MB +1, 1\.5 kB +not tested +stale +生产/m);
  expect(text).toContain('3 full snapshots and 2 deltas, 6.0 MB');
  expect(text).toMatch(/^Timeline 2: started at revision 180, because the cluster's history diverged/m);
  expect(text).toMatch(/^Gap: timeline 1, revisions 201 onwards/m);
  expect(text).toMatch(/^Gap: timeline 1, revisions 151 to 199 cannot be restored$/m);
  expect(text).toMatch(/^Incomplete: x\.db has no manifest$/m);
  expect(text).toMatch(/^Damaged: y\.json: it is no JSON$/m);
  expect(text).toMatch(/not written by etcd-ops, ignored: 1$/m);
});

test('on a narrow terminal keys are not broken, but get separate lines', () => {
  const lines = renderInventory(INVENTORY, { terminalWidth: 90 }).split('\n');
  const keys = lines.filter((line) => line.includes('生产/t'));
  expect(keys).toHaveLength(3);
  for (const line of keys) expect(line).toMatch(/^ {4}生产\/t\d{8}\/full\/\d{20}\.db$/);
  for (const line of lines.filter((one) => /^ +\d/.test(one))) expect(displayWidth(line)).toBeLessThanOrEqual(90);
});

test('a listed time selects its revision when given to --time', () => {
  const late = {
    ...full(1, 100),
    createdAtMs: START_MS + 700,
    manifest: { createdAt: new Date(START_MS + 700).toISOString() },
  };
  const text = renderInventory(
    { ...INVENTORY, timelines: [{ timeline: 1, fulls: [late as FullEntry], deltas: [] }] },
    { terminalWidth: 200 },
  );
  const [shown] = /2026-11-20 06:00:\d\dZ/.exec(text) ?? [];
  expect(parseTime(shown!, { nowMs: START_MS }).timeMs).toBeGreaterThanOrEqual(START_MS + 700);
});

test('lists every proof, and calls a full passed only after a confirmed test restore', async () => {
  await using backups = await forkedBackups();
  const { store } = backups.repository;
  const fulls = (await backups.repository.inventory()).timelines.flatMap((timeline) => timeline.fulls);
  const made = [
    [0, 'edge', 'ok'],
    [0, 'chain', 'ok'],
    [0, 'chain', 'open'],
    [1, 'chain', 'ok'],
    [1, 'chain', 'failed'],
    [2, 'edge', 'ok'],
    [3, 'chain', 'ok'],
  ] as const;
  const keys: string[] = [];
  for (const [second, [index, proof, verdict]] of made.entries()) {
    const { key, timeline, revision } = fulls[index]!;
    const counts = { from: revision, to: revision, provenTo: revision, durationMs: 1, deltas: 0, rows: 0, rowBytes: 0 };
    const provedAt = new Date(START_MS + second * 1_000).toISOString();
    keys.push(
      await writeProof(
        store,
        { version: 1, kind: 'proof', cluster: 'test', proof, verdict, timeline, full: key, provedAt, ...counts },
        fulls[index]!,
      ),
    );
  }
  for (const key of [keys[0]!, keys.at(-1)!]) await store.put(key, Buffer.from('{}'));
  const list = (...more: string[]) => typeCommand(listCommand, ...backups.flags, ...more);

  const table = await list('-o', 'table');
  expect(table.split('Verification results')[0]!.match(/passed|FAILED|not tested|unknown/g)).toEqual([
    'passed',
    'FAILED',
    'not tested',
    'unknown',
  ]);
  expect(table).toContain('Verification results (the newest 5 of 7');
  expect((await list('-o', 'table', '--all')).match(/^2026-11-20/gm)).toHaveLength(7);
  const { all } = listSchema.parse(JSON.parse(await list('--all'))).proofs;
  expect(all.map(({ key }) => key)).toEqual(keys.toReversed());
  expect(all.at(-1)).toMatchObject({ verdict: 'unreadable', full: fulls[0]!.key });
});

test('a comparison without a key is no doubt, and a proof that cannot be read is unknown', async () => {
  await using backups = await forkedBackups();
  const { store } = backups.repository;
  const first = (await backups.repository.inventory()).timelines.at(-1)!.fulls[0]!;
  const counts = { from: 1, to: 2, durationMs: 1, deltas: 0, rows: 0, rowBytes: 0 };
  const open = { version: 1, kind: 'proof', cluster: 'test', proof: 'edge', verdict: 'open', ...counts } as const;
  const write = (second: number, more: object) => {
    const provedAt = new Date(START_MS + second * 1_000).toISOString();
    return writeProof(store, { ...open, timeline: first.timeline, full: first.key, provedAt, ...more }, first);
  };
  const list = (...more: string[]) => typeCommand(listCommand, ...backups.flags, ...more);
  for (let second = 0; second < 7; second++) await write(second, { isUnreadable: true });
  for (const more of [[], ['--all']]) {
    expect(await list('-o', 'table', ...more)).not.toMatch(/consistency check|not yet compared|passed/);
  }
  expect(listSchema.parse(JSON.parse(await list())).proofs.all).toHaveLength(7);

  await write(7, { problem: 'A delta is damaged' });
  expect((await list('-o', 'table')).match(/not yet compared|no successful test restore yet/g)).toEqual([
    'not yet compared',
    'no successful test restore yet',
  ]);
  await store.put(await write(8, { proof: 'chain', verdict: 'ok' }), Buffer.from('{'));
  expect(await list('-o', 'table')).toContain('test restore unknown');
  const { printed } = await tryCommand(checkCommand, '--no-etcd', ...backups.flags, '-o', 'table');
  expect(printed).toMatch(/^WARN +test restore +unknown/m);
});
