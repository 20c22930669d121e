import { mkdirSync } from 'node:fs';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { Scratch } from '../../formats/bolt/testing/scratch.ts';
import { scanKeyValue } from '../../formats/mvcc/key-value.ts';
import { largeRepository, type LargeRepository } from '../restore/testing/large-repository.ts';
import { openMoment } from './open-moment.ts';

const scratch = new Scratch();
afterAll(() => scratch[Symbol.dispose]());
let large: LargeRepository;
beforeAll(async () => {
  large = await largeRepository(scratch);
});

test.each([-2, 0, 1, 15])('a moment %i revisions from a large full has each of its rows once', async (distance) => {
  const { repository, rows, fullRevision } = large;
  const revision = fullRevision + distance;
  const cache = { directory: scratch.file(), bytesMax: 1e9, ageMsMax: 3_600_000 };
  mkdirSync(cache.directory);
  const inventory = await repository.inventory();
  const restoreTo = { kind: 'revision', revision } as const;
  await using moment = await openMoment({ store: repository.store, inventory, restoreTo, cache });
  const kept = rows.filter(({ main }) => main <= revision);
  for (const { userKey, main, value } of new Map(kept.map((row) => [row.userKey, row])).values()) {
    const found = await moment.get(Buffer.from(userKey));
    expect([found?.modRevision, found?.value.length], userKey).toEqual([main, scanKeyValue(value).value.length]);
  }
  let count = 0;
  await moment.visitRows({}, (one) => void (count += one.rows));
  expect(count).toBe(kept.length);
});
