import { copyFileSync, existsSync, readFileSync, rmSync } from 'node:fs';
import { tempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { rowsOfHistory, writeModelStore } from '../../formats/mvcc/testing/model-store.ts';
import { fetchFull } from './fetch-full.ts';
import { TestRepository } from './testing/repository-of.ts';

test.for([
  ['a copy', {}, false],
  ['a copy that an earlier attempt took', { isGone: true }, false],
  ['a copy that further steps need', { isLayered: true }, true],
  ['the stored object', { isCopy: false }, true],
  ['the copy of another full', { key: 'other' }, true],
] as const)('a restore that is offered %s (%j) leaves it in place: %s', async ([, scene, expected], { signal }) => {
  await using dir = tempDir();
  const repository = new TestRepository(dir.file('store'));
  writeModelStore(dir.file('full'), rowsOfHistory([[{ key: 'a' }]]));
  const key = await repository.addFull(dir.file('full'));
  const unpacked = { key, path: dir.file('unpacked'), isCopy: true, fetchMs: 0, ...scene };
  copyFileSync(dir.file(`store/${key}`), unpacked.path);
  if ('isGone' in scene) rmSync(unpacked.path);
  const full = (await repository.inventory()).timelines[0]!.fulls[0]!;
  const how = { verify: true, skipHashCheck: false, isLayered: 'isLayered' in scene, signal };
  await fetchFull({ store: repository.store, full, path: dir.file('db'), unpacked, ...how });
  expect(existsSync(unpacked.path)).toBe(expected);
  expect(readFileSync(dir.file('db')).indexOf(readFileSync(dir.file('full')))).toBe(0);
});
