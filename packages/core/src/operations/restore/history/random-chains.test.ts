import { afterAll, expect, test } from 'vitest';
import { Random } from '../../../base/random.ts';
import { BoltFile } from '../../../formats/bolt/bolt-file.ts';
import { scannedEntries, Scratch } from '../../../formats/bolt/testing/scratch.ts';
import { readLeases } from '../../../formats/mvcc/leases.ts';
import { rowsOfHistory, type ModelRow, type Operation } from '../../../formats/mvcc/testing/model-store.ts';
import { compacted, repositoryOfRows } from '../testing/busy-cluster.ts';
import { expectCompacted, restoreInto } from '../testing/expect-compacted.ts';

const scratch = new Scratch();
afterAll(() => scratch[Symbol.dispose]());

function randomRows(random: Random): ModelRow[] {
  const sizes = random.pick([
    [0, 300],
    [800, 1_500],
    [2_040, 2_060],
    [4_000, 4_200],
    [0, 70_000],
  ] as const);
  const operation = (key: number): Operation =>
    random.integer(0, 3) === 0
      ? { key: `k${key}`, deleted: true }
      : { key: `k${key}`, valueBytes: random.integer(sizes[0], sizes[1]), lease: BigInt(random.integer(0, 5)) };
  const transaction = (): Operation[] => {
    const first = random.integer(0, 60);
    return Array.from({ length: random.pick([1, 1, 2, 12]) }, (_, index) => operation(first + index));
  };
  return rowsOfHistory(Array.from({ length: 150 }, transaction));
}

test.each(Array.from({ length: 24 }, (_, seed) => seed))('random chain %i equals the model', async (seed) => {
  const random = new Random(seed);
  const rows = randomRows(random);
  const last = rows.at(-1)!.main;
  const fullRevision = random.integer(2, last);
  const fullCompactRevision = random.integer(1, fullRevision);
  const deltas: [number, number][] = [];
  for (let reached = fullRevision; reached < last; reached = deltas.at(-1)![1]) {
    deltas.push([Math.max(2, reached + 1 - random.pick([0, 0, 9])), Math.min(last, reached + random.integer(1, 40))]);
  }
  const etcdVersion = random.pick(['3.4.23', '3.6.1']);
  const shape = {
    fullRevision,
    fullCompactRevision,
    deltas,
    etcdVersion,
    codec: random.pick(['none', 'zstd'] as const),
  };
  const repository = await repositoryOfRows(scratch, rows, shape);
  const revision = random.integer(fullCompactRevision, last);
  const restoreTo = { kind: 'revision', revision } as const;
  const all = await restoreInto(scratch.file(), repository, { restoreTo, keepHistory: { kind: 'all' } });
  const quotaBackendBytes = Math.ceil(all.databaseBytes * random.fraction()) + 1;
  const count = random.integer(0, revision - fullCompactRevision);
  const limit = seed % 2 === 0 ? { quotaBackendBytes } : { keepHistory: { kind: 'revisions', count } as const };
  const report = await restoreInto(scratch.file(), repository, { restoreTo, ...limit });
  const { compactRevision, keptBy } = report.database;
  const isAppended = 'keepHistory' in limit && compactRevision === fullCompactRevision;
  const exceedsQuota = 'quotaBackendBytes' in limit && compactRevision === revision;
  if ('keepHistory' in limit) expect(compactRevision).toBe(revision - count);
  else if (!exceedsQuota) expect(report.databaseBytes, keptBy).toBeLessThanOrEqual(quotaBackendBytes * 0.9);
  using file = BoltFile.open(report.path);
  // Where even the live keys are too many, the deletions of the last revision go as well.
  const isStripped = exceedsQuota && !scannedEntries(file.bucket('key')!).some(({ key }) => key.length === 18);
  await expectCompacted(report, rows, isAppended || (etcdVersion !== '3.4.23' && !isStripped));
  const leases = readLeases(file);
  const live = compacted(rows, { revision, compactRevision: revision }).filter(({ main }) => main > fullRevision);
  expect(live.filter(({ lease }) => lease !== 0n && !leases.has(lease))).toEqual([]);
});
