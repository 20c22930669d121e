import { tempDir } from '@etcd-ops/local-servers';
import { expect, test } from 'vitest';
import { rowsOfHistory, writeModelStore } from '../../formats/mvcc/testing/model-store.ts';
import { findRowDifference } from './compare-replay.ts';

test('a row that a database lacks is a difference, unless it is compacted or the database ends before it', async () => {
  await using scratch = tempDir();
  const rows = rowsOfHistory(Array.from({ length: 4 }, () => [{ key: 'a' }]));
  const replay = scratch.file('replay');
  writeModelStore(replay, rows);
  for (const lacking of rows) {
    for (const compacted of [1, 2, 3, 4]) {
      const database = scratch.file(`${lacking.main}-${compacted}`);
      const left = rows.filter((row) => row !== lacking);
      writeModelStore(database, left, { scheduled: compacted, finished: compacted });
      const isLost = lacking.main > compacted && lacking !== rows.at(-1);
      const difference = await findRowDifference({ database, replay }, [], undefined);
      expect(difference?.revision, database).toBe(isLost ? lacking.main : undefined);
    }
  }
});
