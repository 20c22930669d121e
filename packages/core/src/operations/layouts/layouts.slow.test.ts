import { createHash } from 'node:crypto';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { deflateSync, gzipSync } from 'node:zlib';
import fc from 'fast-check';
import { afterAll, describe, expect, test } from 'vitest';
import { BoltFile } from '../../formats/bolt/bolt-file.ts';
import { Scratch } from '../../formats/bolt/testing/scratch.ts';
import { hashKV } from '../../formats/mvcc/hash-kv.ts';
import { rowsOfHistory, writeModelStore, type ModelRow } from '../../formats/mvcc/testing/model-store.ts';
import { restorableRanges } from '../../repository/planning/coverage.ts';
import { readInventory } from '../../repository/read-inventory.ts';
import { planRestore, type RestoreTarget } from '../../repository/planning/plan-restore.ts';
import { planRestoreFrom } from '../../repository/histories/plan-one-history.ts';
import { STORED_PLAIN } from '../../repository/packing.ts';
import { restore } from '../restore/restore.ts';
import { TestRepository } from '../restore/testing/repository-of.ts';
import { LocalStore } from '../../storage/local/local-store.ts';
import type { ObjectStore } from '../../storage/common/object-store.ts';
import { compacted, history } from '../verify/testing/lies.ts';
import type { AdoptTarget } from './adopt-delta.ts';
import { adoptForRestore, type AdoptScope } from './adopt-for-restore.ts';
import { encodeEvent } from './event-encoder.ts';
import { exportChain, planExport } from './export-chain.ts';
import { readForeignRepository, type ForeignRepository } from './foreign-repository.ts';
import { importItemsOf, importSnapshots, planImport } from './import-snapshots.ts';

const scratch = new Scratch();
afterAll(() => scratch[Symbol.dispose]());
function directory(): string {
  const path = scratch.file();
  mkdirSync(path);
  return path;
}

const NOW_S = 1_706_877_127;
const LONG = rowsOfHistory(
  Array.from({ length: 40 }, (_, index) => [
    { key: `k${index % 7}`, lease: index % 3 === 0 ? 7587870279482933765n : 0n, valueBytes: index * 9 },
    ...(index % 5 === 4 ? [{ key: `k${(index + 3) % 7}`, deleted: true as const }] : []),
  ]),
);

/** A store as another tool leaves it, written by hand. */
class OtherTool {
  readonly root = directory();
  readonly store = new LocalStore(this.root);

  full(path: string, rows: readonly ModelRow[], pack: (bytes: Buffer) => Buffer = (bytes) => bytes): void {
    this.#write(path, pack(snapshotOf(rows)));
  }

  delta(path: string, rows: readonly ModelRow[], change: (bytes: Buffer) => Buffer = (bytes) => bytes): void {
    const events = rows.map(({ main, tombstone, value }) =>
      encodeEvent({ main, isTombstone: tombstone, value, observedMs: (NOW_S + main) * 1000 }),
    );
    const json = Buffer.from(`[${events.join(',')}]`);
    this.#write(path, change(Buffer.concat([json, createHash('sha256').update(json).digest()])));
  }

  #write(path: string, bytes: Buffer): void {
    const target = join(this.root, path);
    mkdirSync(dirname(target), { recursive: true });
    writeFileSync(target, bytes);
  }
}

function snapshotOf(rows: readonly ModelRow[], finished?: number): Buffer {
  const path = join(directory(), 'db');
  writeModelStore(path, rows, finished === undefined ? {} : { finished });
  const bytes = readFileSync(path);
  return Buffer.concat([bytes, createHash('sha256').update(bytes).digest()]);
}

function upTo(rows: readonly ModelRow[], revision: number): ModelRow[] {
  return rows.filter(({ main }) => main <= revision);
}
function between(rows: readonly ModelRow[], first: number, last: number): ModelRow[] {
  return rows.filter(({ main }) => main >= first && main <= last);
}

function emptyTarget(store: ObjectStore): AdoptTarget {
  return { store, cluster: 'prod', clusterId: 1n, packing: STORED_PLAIN, scratchDir: directory() };
}

async function foreign(tool: OtherTool): Promise<ForeignRepository> {
  return (await readForeignRepository(tool.store, 'prod'))!;
}

/** Restores from the other tool's store, and compares with the file that etcd would have at that revision. */
async function restoredRows(
  tool: OtherTool,
  scope: AdoptScope,
): Promise<{ revision: number; hash: number; damaged: string[] }> {
  const adopting = emptyTarget(new LocalStore(directory()));
  const adopted = await adoptForRestore({
    ...adopting,
    source: tool.store,
    repository: await foreign(tool),
    scope,
  });
  const plan = await planRestoreFrom(adopting.store, adopted.inventory, adopted.target);
  const report = await restore({
    store: adopting.store,
    plan,
    token: 't',
    target: '3.5',
    hashKv: true,
    dataDirs: [{ member: 'm1', dataDir: join(directory(), 'm1.etcd') }],
    initialCluster: [{ name: 'm1', peerUrls: ['http://127.0.0.1:1'] }],
  });
  return { revision: report.revision, hash: report.hashKv!.hash, damaged: adopted.damaged.map(({ key }) => key) };
}

async function hashOf(rows: readonly ModelRow[]): Promise<number> {
  const path = join(directory(), 'db');
  writeModelStore(path, rows);
  using file = BoltFile.open(path);
  return (await hashKV(file)).hash;
}

/** Full at 10, deltas to 30, full at 20 between them, in every name format of a layout. */
function sample(layout: 'seed' | 'gardener'): OtherTool {
  const tool = new OtherTool();
  const layoutPath = (name: string): string => (layout === 'seed' ? `prod/Backup-20240202/${name}` : `prod/v2/${name}`);
  // The name is behind the file: etcd advanced between the request for the revision and the snapshot.
  tool.full(layoutPath(`Full-00000000-00000010-${NOW_S + 10}.gz`), upTo(LONG, 12), (bytes) => gzipSync(bytes));
  tool.delta(layoutPath(`Incr-00000011-00000015-${NOW_S + 15}.zlib`), between(LONG, 11, 15), (bytes) =>
    deflateSync(bytes),
  );
  tool.delta(layoutPath(`Incr-00000016-00000020-${NOW_S + 20}`), between(LONG, 16, 20));
  tool.full(layoutPath(`Full-00000000-00000020-${NOW_S + 21}`), upTo(LONG, 20));
  tool.delta(layoutPath(`Incr-00000021-00000030-${NOW_S + 30}.gz`), between(LONG, 21, 30), (bytes) => gzipSync(bytes));
  return tool;
}

describe.each(['seed', 'gardener'] as const)('a repository written by %s', (layout) => {
  test('is listed from names alone', async () => {
    const repository = await foreign(sample(layout));
    expect(repository.layout).toBe(layout);
    expect(restorableRanges(repository.inventory)).toMatchObject([{ timeline: 1, from: 10, to: 30 }]);
  });

  const TARGETS: [string, AdoptScope, number][] = [
    ['the newest', { kind: 'latest' }, 30],
    ['inside of a delta', { kind: 'revision', revision: 18 }, 18],
    ['a full whose name lags', { kind: 'revision', revision: 11 }, 11],
    ['before every name, but in the history of a full', { kind: 'revision', revision: 5 }, 5],
    ['a moment inside of a delta', { kind: 'time', timeMs: (NOW_S + 17) * 1000 }, 17],
    ['a moment behind a full', { kind: 'time', timeMs: (NOW_S + 25) * 1000 + 500 }, 25],
    ['one full', { kind: 'snapshot', key: `Full-00000000-00000020-${NOW_S + 21}` }, 20],
    ['all of it', { kind: 'timeline' }, 30],
  ];
  test.each(TARGETS)('gives the same rows as etcd: %s', async (_, scope, revision) => {
    const restored = await restoredRows(sample(layout), scope);
    expect(restored).toEqual({ revision, hash: await hashOf(upTo(LONG, revision)), damaged: [] });
  });

  test('is restored without its damaged objects when others give the same revision', async () => {
    const tool = sample(layout);
    const layoutPath = layout === 'seed' ? 'prod/Backup-20240202' : 'prod/v2';
    const key = `${layoutPath}/Full-00000000-00000020-${NOW_S + 21}`;
    tool.full(key, upTo(LONG, 20), (bytes) => bytes.fill(1, 5_000, 5_001));
    const restored = await restoredRows(tool, { kind: 'latest' });
    expect(restored).toEqual({ revision: 30, hash: await hashOf(upTo(LONG, 30)), damaged: [key] });
  });

  test('is refused when a damaged object has no replacement, and the error names the alternative', async () => {
    const tool = sample(layout);
    const layoutPath = layout === 'seed' ? 'prod/Backup-20240202' : 'prod/v2';
    const key = `${layoutPath}/Incr-00000021-00000030-${NOW_S + 30}.gz`;
    tool.delta(key, between(LONG, 21, 30), (bytes) => gzipSync(bytes.fill(0x20, 3, 4)));
    await expect(restoredRows(tool, { kind: 'latest' })).rejects.toMatchObject({
      code: 'DELTA_DAMAGED',
      objectKey: key,
      remedy: expect.stringContaining('--revision 20') as string,
    });
  });

  test('is imported completely, only once, and resumes after an interruption', async () => {
    const tool = sample(layout);
    const repository = await foreign(tool);
    const job = { source: tool.store, items: importItemsOf(repository) };
    const to = emptyTarget(new LocalStore(directory()));
    const plan = await planImport(job, to);
    expect(plan.map(({ action }) => action)).toEqual(Array(5).fill('import'));
    await importSnapshots(job, plan.slice(0, 3), to, { nowMs: NOW_S * 1000 });
    const rest = await planImport(job, to);
    expect(rest.filter(({ action }) => action === 'there')).toHaveLength(3);
    expect(await importSnapshots(job, rest, to, { nowMs: NOW_S * 1000 })).toMatchObject({
      deltas: 2,
      there: 3,
      damaged: [],
    });
    const inventory = await readInventory(to.store, 'prod');
    expect(inventory).toMatchObject({ damaged: [], incomplete: [], foreign: [] });
    expect(restorableRanges(inventory)).toMatchObject([{ timeline: 1, from: 1, to: 30 }]);
    expect(inventory.timelines[0]!.record).toMatchObject({ cause: 'first' });
  });
});

test('a full below earlier recorded revisions starts a new timeline', async () => {
  const tool = new OtherTool();
  tool.full(`prod/v2/Full-00000000-00000020-${NOW_S}`, upTo(LONG, 20));
  tool.delta(`prod/v2/Incr-00000021-00000030-${NOW_S + 10}`, between(LONG, 21, 30));
  tool.full(`prod/v2/Full-00000000-00000015-${NOW_S + 20}`, upTo(LONG, 15));
  tool.delta(`prod/v2/Incr-00000016-00000022-${NOW_S + 30}`, between(LONG, 16, 22));
  const { inventory } = await foreign(tool);
  expect(restorableRanges(inventory)).toMatchObject([
    { timeline: 1, from: 20, to: 30 },
    { timeline: 2, from: 15, to: 22 },
  ]);
  const newest = { kind: 'latest' } satisfies RestoreTarget;
  expect((await restoredRows(tool, newest)).revision).toBe(22);
});

test('a gap between deltas is named', async () => {
  const tool = sample('gardener');
  await tool.store.delete([`prod/v2/Incr-00000011-00000015-${NOW_S + 15}.zlib`]);
  await expect(restoredRows(tool, { kind: 'revision', revision: 15 })).resolves.toMatchObject({ revision: 15 });
  await tool.store.delete([`prod/v2/Full-00000000-00000020-${NOW_S + 21}`]);
  await expect(restoredRows(tool, { kind: 'revision', revision: 25 })).rejects.toMatchObject({
    code: 'REVISION_NOT_RESTORABLE',
    message: expect.stringMatching(/11/) as string,
  });
});

test('version 1 of gardener and chunks beside it', async () => {
  const tool = new OtherTool();
  tool.full(`prod/v1/Backup-${NOW_S}/Full-00000000-00000020-${NOW_S}`, upTo(LONG, 20));
  tool.delta(`prod/v2/Incr-00000021-00000030-${NOW_S + 5}`, between(LONG, 21, 30));
  tool.delta(`prod/v2/Incr-00000031-00000032-${NOW_S + 9}/00001`, between(LONG, 31, 32));
  const { inventory } = await foreign(tool);
  expect(inventory.foreign).toHaveLength(1);
  expect((await restoredRows(tool, { kind: 'latest' })).revision).toBe(30);
});

test('detects damage that only the hash shows: a changed letter in a value, a changed hash, a missing hash', async () => {
  const rows = between(LONG, 21, 30);
  const delta = `prod/v2/Incr-00000021-00000030-${NOW_S + 30}.gz`;
  const changes: ((bytes: Buffer) => Buffer)[] = [
    // Base64 of the letter x: another letter gives another value in valid JSON.
    (bytes) => bytes.fill('A', bytes.indexOf('eHh4eHh4'), bytes.indexOf('eHh4eHh4') + 1),
    (bytes) => bytes.subarray(0, -32),
    (bytes) => bytes.subarray(0, 20),
  ];
  for (const change of changes) {
    const tool = sample('gardener');
    tool.delta(delta, rows, (bytes) => gzipSync(change(bytes)));
    await expect(restoredRows(tool, { kind: 'latest' })).rejects.toMatchObject({
      code: 'DELTA_DAMAGED',
      message: expect.stringMatching(/SHA-256/) as string,
    });
  }
  const full = `prod/v2/Full-00000000-00000040-${NOW_S + 50}`;
  for (const change of [
    (bytes: Buffer) => bytes.fill(bytes.at(-1)! ^ 1, bytes.length - 1),
    (bytes: Buffer) => bytes.subarray(0, -32),
  ]) {
    const tool = new OtherTool();
    tool.full(full, LONG, change);
    await expect(restoredRows(tool, { kind: 'latest' })).rejects.toMatchObject({ code: 'SNAPSHOT_HASH_MISMATCH' });
    // A restore would check again; an import is the last chance to detect it.
    const to = emptyTarget(new LocalStore(directory()));
    const job = { source: tool.store, items: importItemsOf(await foreign(tool)) };
    const report = await importSnapshots(job, await planImport(job, to), to, { nowMs: NOW_S * 1000 });
    expect(report).toMatchObject({ fulls: 0, damaged: [{ key: full }] });
  }
});

test('refuses to import into a repository with captured backups', async () => {
  const root = directory();
  const native = new TestRepository(root);
  const path = join(directory(), 'db');
  writeModelStore(path, upTo(LONG, 9));
  await native.addFull(path);
  const tool = sample('seed');
  const job = { source: tool.store, items: importItemsOf(await foreign(tool)) };
  await expect(planImport(job, { ...emptyTarget(native.store), cluster: 'test' })).rejects.toMatchObject({
    code: 'TARGET_OCCUPIED',
  });
});

test('imports continue in their timelines, whatever the other tool has removed meanwhile', async () => {
  const tool = new OtherTool();
  const to = emptyTarget(new LocalStore(directory()));
  const importAll = async (): Promise<unknown> => {
    const job = { source: tool.store, items: importItemsOf(await foreign(tool)) };
    return await importSnapshots(job, await planImport(job, to), to, { nowMs: NOW_S * 1000 });
  };
  const ranges = async (): Promise<unknown> =>
    restorableRanges(await readInventory(to.store, 'prod')).map(({ timeline, to: end }) => [timeline, end]);
  tool.full(`prod/v2/Full-00000000-00000020-${NOW_S}`, upTo(LONG, 20));
  tool.full(`prod/v2/Full-00000000-00000010-${NOW_S + 10}`, upTo(LONG, 10));
  tool.delta(`prod/v2/Incr-00000011-00000015-${NOW_S + 15}`, between(LONG, 11, 15));
  await importAll();
  expect(await ranges()).toEqual([
    [1, 20],
    [2, 15],
  ]);
  // The first history is gone, along with its number; the second has continued.
  await tool.store.delete([`prod/v2/Full-00000000-00000020-${NOW_S}`]);
  tool.delta(`prod/v2/Incr-00000016-00000030-${NOW_S + 30}`, between(LONG, 16, 30));
  expect(await importAll()).toMatchObject({ fulls: 0, deltas: 1, there: 2 });
  expect(await ranges()).toEqual([
    [1, 20],
    [2, 30],
  ]);
  // All known snapshots are gone; the new ones continue at the end.
  const old = await foreign(tool);
  await tool.store.delete(old.objects.map(({ key }) => key));
  tool.full(`prod/v2/Full-00000000-00000030-${NOW_S + 40}`, upTo(LONG, 30));
  tool.delta(`prod/v2/Incr-00000031-00000035-${NOW_S + 45}`, between(LONG, 31, 35));
  await importAll();
  expect(await ranges()).toEqual([
    [1, 20],
    [2, 35],
  ]);
  // A history that begins below it comes from a cluster that was reset.
  await tool.store.delete((await foreign(tool)).objects.map(({ key }) => key));
  tool.full(`prod/v2/Full-00000000-00000012-${NOW_S + 50}`, upTo(LONG, 12));
  // Two full snapshots with the same revision, taken in the same second.
  tool.full(`prod/v2/Full-00000000-00000012-${NOW_S + 50}.gz`, upTo(LONG, 12), (bytes) => gzipSync(bytes));
  expect(await importAll()).toMatchObject({ fulls: 2 });
  expect(await ranges()).toEqual([
    [1, 20],
    [2, 35],
    [3, 12],
  ]);
  expect(await importAll()).toMatchObject({ fulls: 0, there: 2 });
});

describe.each(['seed', 'gardener'] as const)('an export to %s', (layout) => {
  test.each(['none', 'gzip', 'zlib'] as const)('restores to the same rows, %s', async (codec) => {
    await fc.assert(
      fc.asyncProperty(
        history,
        fc.nat(1_000),
        fc.nat(1_000),
        fc.integer({ min: 1, max: 2_000 }),
        async (operations, a, b, deltaBytesMax) => {
          const rows = rowsOfHistory(operations);
          const last = rows.at(-1)?.main ?? 0;
          fc.pre(last > 6);
          const cuts = [2 + (a % (last - 3)), 2 + (b % (last - 3))].toSorted((left, right) => left - right) as [
            number,
            number,
          ];
          const native = new TestRepository(directory());
          for (const [index, cut] of cuts.entries()) {
            const path = join(directory(), 'db');
            writeModelStore(path, compacted(upTo(rows, cut), cut - 1), { finished: cut - 1 });
            await native.addFull(path, { createdAtMs: (NOW_S + index) * 1000 });
          }
          await native.addDelta(between(rows, cuts[0] + 1, last - 1));
          await native.addDelta(between(rows, last, last));
          const timeline = (await native.inventory()).timelines[0]!;
          const out = new LocalStore(directory());
          const options = { source: native.store, timeline, target: out, folder: 'prod', layout, codec, deltaBytesMax };
          const links = planExport(timeline, { upTo: last, onlyNewest: false, target: undefined });
          await exportChain(links, options);
          const tool = Object.assign(new OtherTool(), { store: out });
          const repository = await foreign(tool);
          expect(repository.inventory.foreign).toEqual([]);
          const again = planExport(timeline, { upTo: last, onlyNewest: false, target: repository });
          expect(await exportChain(again, options)).toMatchObject({ keys: [] });
          const restored = await restoredRows(tool, { kind: 'latest' });
          const plan = planRestore(await native.inventory(), { kind: 'latest' });
          const direct = await restore({
            store: native.store,
            plan,
            token: 't',
            target: '3.5',
            hashKv: true,
            dataDirs: [{ member: 'm1', dataDir: join(directory(), 'm1.etcd') }],
            initialCluster: [{ name: 'm1', peerUrls: ['http://127.0.0.1:1'] }],
          });
          expect(restored).toEqual({ revision: last, hash: direct.hashKv!.hash, damaged: [] });
        },
      ),
      { numRuns: 6 },
    );
  });
});
