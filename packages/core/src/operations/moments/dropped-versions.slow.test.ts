import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { Scratch } from '../../formats/bolt/testing/scratch.ts';
import { rowsOfHistory, type ModelRow } from '../../formats/mvcc/testing/model-store.ts';
import { repositoryOfRows } from '../restore/testing/busy-cluster.ts';
import type { Moment } from './moment.ts';
import { openMoment } from './open-moment.ts';

const scratch = new Scratch();
afterAll(() => scratch[Symbol.dispose]());

/** 50 MB of changes to 40 keys; `gone` exists only for a while. */
const rows = rowsOfHistory(
  Array.from({ length: 1_000 }, (_, index) => [
    { key: `k${index % 40}`, valueBytes: 50_000 },
    ...(index === 100 ? [{ key: 'gone' }] : index === 200 ? [{ key: 'gone', deleted: true as const }] : []),
  ]),
);

async function versionsOf(moment: Moment, key: string): Promise<unknown[]> {
  const versions = [];
  for await (const { revision, sub, put } of moment.versions(Buffer.from(key))) {
    versions.push([revision, sub, put === undefined]);
  }
  return versions;
}

function expectedVersions(key: string, revision: number): unknown[] {
  const own = rows.filter(({ userKey, main }: ModelRow) => userKey === key && main <= revision);
  return own.toReversed().map(({ main, sub, tombstone }) => [main, sub, tombstone]);
}

test('a moment of a long chain takes little cache, and still has every revision and version', async () => {
  const repository = await repositoryOfRows(scratch, rows, { fullRevision: 41, codec: 'zstd' });
  const cache = { directory: scratch.file(), bytesMax: 1e9, ageMsMax: 1e9 };
  const source = { store: repository.store, inventory: await repository.inventory(), cache };
  const open = (revision: number) => openMoment({ ...source, restoreTo: { kind: 'revision', revision } });

  await using newest = await open(1_001);
  const files = readdirSync(cache.directory, { recursive: true, withFileTypes: true }).filter((one) => one.isFile());
  expect(files.reduce((sum, one) => sum + statSync(join(one.parentPath, one.name)).size, 0)).toBeLessThan(4.2e6);
  expect(newest.facts.compactRevision).toBeGreaterThan(900);
  for (const key of ['gone', 'k0', 'k1', 'k39', 'never']) {
    expect(await versionsOf(newest, key), key).toEqual(expectedVersions(key, 1_001));
  }

  for (const revision of [990, 150, 600]) {
    await using moment = await open(revision);
    expect((await moment.get(Buffer.from('gone')))?.modRevision).toBe(revision === 150 ? 102 : undefined);
    expect(await versionsOf(moment, 'k7')).toEqual(expectedVersions('k7', revision));
  }
});
