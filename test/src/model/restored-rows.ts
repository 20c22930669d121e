import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import * as core from '@etcd-ops/core';
import type { FaultyStore } from './faulty-store.ts';
import type { Point } from './site.ts';
import type { World } from './world.ts';

interface Row {
  main: number;
  value: string;
}

export interface Repository {
  world: World;
  store: FaultyStore;
  inventory: core.Inventory;
}

const decoded = new WeakMap<Buffer, Promise<Row[]>>();

/**
 * Returns whether a revision is restored, and asserts that one writer had the result. It takes the rows of the objects that the planner
 * chooses, because writing a data directory for each revision after each step would take minutes. `isWritten` does write one.
 */
export async function restores(repository: Repository, point: Point, isWritten = false): Promise<boolean> {
  const { timeline, revision } = point;
  const read = isWritten ? writtenRows : plannedRows;
  const rows = await core.orError(() => read(repository, { kind: 'revision', timeline, revision }));
  if (rows instanceof Error) return false;
  const found = new Set(rows.map(({ main, value }) => `${main} ${value}`));
  const setOf = (some: { main: number; value: Buffer }[]): Set<string> =>
    new Set(some.filter(({ main }) => main <= revision).map(({ main, value }) => `${main} ${value.toString('hex')}`));
  const isOfOneWriter = repository.world.writers.some(
    (writer) =>
      writer.head >= revision &&
      isSubset(found, setOf(writer.rows)) &&
      isSubset(setOf(writer.liveRows(revision)), found),
  );
  assert(isOfOneWriter, `revision ${revision} of timeline ${timeline} is restored to a state that never existed`);
  return true;
}

function isSubset(some: Set<string>, all: Set<string>): boolean {
  return [...some].every((row) => all.has(row));
}

async function plannedRows({ world, store, inventory }: Repository, target: core.RestoreTarget): Promise<Row[]> {
  const plan = await core.planRestoreFrom(store, inventory, target, { identities: world.identities });
  const rows: Row[] = [];
  for (const { key } of [plan.full, ...plan.deltas]) {
    const { body } = store.objects.get(key)!;
    if (!decoded.has(body)) decoded.set(body, rowsOfObject(world, key, Buffer.from(body)));
    const reached = rows.at(-1)?.main ?? 0;
    rows.push(...(await decoded.get(body)!).filter(({ main }) => main > reached && main <= plan.revision));
  }
  return rows;
}

async function writtenRows({ world, store, inventory }: Repository, restoreTo: core.RestoreTarget): Promise<Row[]> {
  const dataDir = world.scratch.file();
  await core.restoreAround({
    store,
    inventory,
    restoreTo,
    identities: world.identities,
    dataDirs: [{ member: 'm1', dataDir }],
    initialCluster: core.parseInitialCluster('m1=http://m1.invalid:2380'),
    token: 'model',
    target: '3.5',
  });
  return rowsOfDatabase(join(dataDir, 'member', 'snap', 'db'));
}

async function rowsOfObject({ scratch, identities }: World, key: string, stored: Buffer): Promise<Row[]> {
  const plain = key.endsWith('.age') ? await core.decryptBuffer(key, stored, identities) : stored;
  if (key.includes('/full/')) {
    const path = scratch.file();
    writeFileSync(path, plain);
    return rowsOfDatabase(path);
  }
  return (await core.decodeDelta(plain)).rowBlocks.flatMap((block) =>
    Array.from({ length: block.rowCount }, (_, row) => ({
      main: block.main(row),
      value: Buffer.from(block.value(row)).toString('hex'),
    })),
  );
}

function rowsOfDatabase(path: string): Row[] {
  using file = core.BoltFile.open(path);
  const cursor = file.bucket('key')!.cursor();
  const rows: Row[] = [];
  for (let found = cursor.first(); found; found = cursor.next()) {
    const main = Number(Buffer.from(cursor.key).readBigUInt64BE());
    rows.push({ main, value: Buffer.from(cursor.value).toString('hex') });
  }
  return rows;
}
