import { statSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import { BoltFile } from '../../../formats/bolt/bolt-file.ts';
import { checkBoltFile } from '../../../formats/bolt/check.ts';
import { describeEntries, scannedEntries } from '../../../formats/bolt/testing/scratch.ts';
import { readStoreInfo } from '../../../formats/mvcc/store-info.ts';
import type { ModelRow } from '../../../formats/mvcc/testing/model-store.ts';
import { restoreAround, type RestoreAroundOptions, type RestoreAroundReport } from '../restore-around.ts';
import { compacted } from './busy-cluster.ts';
import type { TestRepository } from './repository-of.ts';

export type Restored = RestoreAroundReport & { path: string };

export async function restoreInto(
  dataDir: string,
  repository: TestRepository,
  options: Partial<RestoreAroundOptions> = {},
): Promise<Restored> {
  const report = await restoreAround({
    store: repository.store,
    inventory: await repository.inventory(),
    restoreTo: { kind: 'latest' },
    dataDirs: [{ member: 'default', dataDir }],
    initialCluster: [{ name: 'default', peerUrls: ['http://localhost:2380'] }],
    token: 'token',
    isDurable: false,
    ...options,
  });
  return { ...report, path: join(dataDir, 'member', 'snap', 'db') };
}

/** The file is sound, and holds exactly the rows that etcd has after the reported compaction. */
export async function expectCompacted(
  report: Restored,
  rows: readonly ModelRow[],
  keepsTombstones = true,
): Promise<void> {
  const { revision, compactRevision, database } = report;
  using file = BoltFile.open(report.path);
  await checkBoltFile(file);
  expect(readStoreInfo(file)).toMatchObject({
    revision,
    finishedCompact: compactRevision,
    scheduledCompact: compactRevision,
  });
  const expected = compacted(rows, report, { keepsTombstones });
  const found = scannedEntries(file.bucket('key')!);
  expect(describeEntries(found)).toEqual(describeEntries(expected));
  expect(found.every(({ value }, index) => value.equals(expected[index]!.value))).toBe(true);
  expect(database).toMatchObject({ bytes: statSync(report.path).size, compactRevision });
}
