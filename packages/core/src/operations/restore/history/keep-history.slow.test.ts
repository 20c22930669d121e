import { readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { BoltFile } from '../../../formats/bolt/bolt-file.ts';
import { BoltWriter } from '../../../formats/bolt/bolt-writer.ts';
import { scannedEntries, Scratch } from '../../../formats/bolt/testing/scratch.ts';
import { readStoreInfo } from '../../../formats/mvcc/store-info.ts';
import { rowsOfHistory, writeModelStore } from '../../../formats/mvcc/testing/model-store.ts';
import { planRestore } from '../../../repository/planning/plan-restore.ts';
import type { ObjectStore } from '../../../storage/common/object-store.ts';
import type { RestoreAroundOptions } from '../restore-around.ts';
import { compacted, repositoryOfRows, rewrites } from '../testing/busy-cluster.ts';
import { expectCompacted, restoreInto, type Restored } from '../testing/expect-compacted.ts';
import { TestRepository } from '../testing/repository-of.ts';
import { forecastDatabase } from './forecast-database.ts';

const scratch = new Scratch();
afterAll(() => scratch[Symbol.dispose]());

const restored = (repository: TestRepository, options?: Partial<RestoreAroundOptions>): Promise<Restored> =>
  restoreInto(scratch.file(), repository, options);

const idsOf = ({ warnings }: Pick<Restored, 'warnings'>): string[] => warnings.map(({ id }) => id);

/** Hides that the objects are local files. */
function remote(store: ObjectStore): ObjectStore {
  return new Proxy(store, {
    get: (target, name) => {
      const value: unknown = name === 'localPath' ? undefined : Reflect.get(target, name);
      return typeof value === 'function' ? (value.bind(target) as unknown) : value;
    },
  });
}

/** A history of 20 MB of changes to 1 MB of keys. The full snapshot is 6 MB. */
const busy = rewrites();
const BUSY = { fullRevision: 301 };

describe('with what was recorded of the cluster', () => {
  test('compacts where the cluster had, at each revision', async () => {
    const repository = await repositoryOfRows(scratch, busy, BUSY);
    const at = (revision: number, compactRevision: number) => ({ revision, compactRevision, databaseBytes: 7e6 });
    await repository.addFacts([at(700, 500), at(790, 500), at(800, 750), at(1_001, 750)], 40e6);
    for (const [revision, compactRevision] of [
      [745, 500],
      [1_001, 750],
    ] as const) {
      const report = await restored(repository, { restoreTo: { kind: 'revision', revision } });
      expect(report.database).toMatchObject({ compactRevision, keptBy: 'cluster', quotaBytes: 40e6 });
      expect(report.warnings).toEqual([]);
      await expectCompacted(report, busy);
    }
  });

  test('keeps the size when the last sample is older than a compaction', async () => {
    const repository = await repositoryOfRows(scratch, busy, BUSY);
    await repository.addFacts([{ revision: 400, compactRevision: 200, databaseBytes: 5e6 }]);
    const report = await restored(repository);
    expect(report.databaseBytes).toBeLessThanOrEqual(5e6);
    expect(idsOf(report)).toEqual(['historyCutToSize']);
    await expectCompacted(report, busy);
  });

  test('drops nothing that the cluster certainly had, even if its recorded size is too small', async () => {
    const repository = await repositoryOfRows(scratch, busy, BUSY);
    await repository.addFacts([
      { revision: 302, compactRevision: -1, databaseBytes: 6e6 },
      { revision: 1_001, compactRevision: -1, databaseBytes: 21e6 },
    ]);
    const report = await restored(repository, { restoreTo: { kind: 'revision', revision: 950 } });
    expect(report.database).toMatchObject({ compactRevision: -1, keptBy: 'all', dropped: { rows: 0, bytes: 0 } });
    await expectCompacted(report, busy);
  });

  test('drops more to leave space below the quota, and clears the alarms', async () => {
    const repository = new TestRepository(scratch.file());
    const path = scratch.file();
    writeModelStore(path, busy.slice(0, 300), { pageSize: 4_096 });
    {
      using writer = BoltWriter.open(path);
      // etcdserverpb.AlarmMember of member 9: NOSPACE and CORRUPT.
      const alarms = [1, 2].map((type) => ({ key: Buffer.from([0x08, 9, 0x10, type]), value: Buffer.alloc(0) }));
      writer.replaceBucket('alarm', alarms);
      writer.commit({ sync: false });
    }
    await repository.addFull(path, { member: { quotaBytes: 6e6 } });
    const report = await restored(repository);
    expect(report.databaseBytes).toBeLessThanOrEqual(5.4e6);
    expect(report.databaseBytes).toBeGreaterThan(4.8e6);
    expect(report.warnings.map(({ id, facts }) => [id, facts])).toMatchObject([
      ['historyCutToQuota', { revision: report.compactRevision }],
    ]);
    using file = BoltFile.open(report.path);
    expect(readStoreInfo(file).alarms).toEqual([]);
    await expectCompacted(report, busy);
  });
});

describe('without such facts', () => {
  test('keeps the newest history that fits the size of the full, and says what was dropped', async () => {
    const report = await restored(await repositoryOfRows(scratch, busy, BUSY));
    const { plainBytes } = report.plan.full.manifest;
    expect(report.databaseBytes).toBeLessThanOrEqual(plainBytes * 0.9);
    expect(report.databaseBytes).toBeGreaterThan(plainBytes * 0.8);
    const rows = busy.length - compacted(busy, report).length;
    expect(report.warnings.map(String)).toEqual([
      expect.stringContaining(`History before revision ${report.compactRevision} is left out (${rows} changes, 15 MB)`),
    ]);
    await expectCompacted(report, busy);
  });

  test('finds a compaction inside the full, although it first read all of that', async () => {
    const repository = await repositoryOfRows(scratch, busy, { fullRevision: 601 });
    const report = await restored(repository);
    const { plainBytes } = report.plan.full.manifest;
    expect(report.compactRevision).toBeLessThan(600);
    expect(report.databaseBytes).toBeLessThanOrEqual(plainBytes * 0.9);
    expect(report.databaseBytes).toBeGreaterThan(plainBytes * 0.8);
    await expectCompacted(report, busy);
  });

  test('a few changes do not lift a small database above its full, which may have been just below the quota', async () => {
    const repository = await repositoryOfRows(scratch, busy, BUSY);
    const report = await restored(repository, { restoreTo: { kind: 'revision', revision: 330 } });
    expect(report.databaseBytes).toBeLessThanOrEqual(report.plan.full.manifest.plainBytes * 0.9);
    expect(idsOf(report)).toEqual(['historyCutToSize']);
    await expectCompacted(report, busy);
  });

  test('live keys that outgrew the full bring no long history along', async () => {
    const rows = rewrites({ revisions: 500, keys: 350 });
    const report = await restored(await repositoryOfRows(scratch, rows, { fullRevision: 10 }));
    expect(report.database).toMatchObject({ compactRevision: 501, keptBy: 'size' });
    await expectCompacted(report, rows);
  });

  test.each([
    ['within a given quota', 301, 510, 20e6],
    ['of a hundredth of its size', 301, 303, undefined],
    ['of a tiny database', 11, 180, undefined],
  ])('appends a short chain %s to its full', async (_, fullRevision, revision, quotaBackendBytes) => {
    const repository = await repositoryOfRows(scratch, busy.slice(0, revision), { fullRevision });
    const report = await restored(repository, { restoreTo: { kind: 'revision', revision }, quotaBackendBytes });
    expect(report).toMatchObject({ compactRevision: -1, rowsAppended: revision - fullRevision, warnings: [] });
    const full = readFileSync(repository.store.localPath(report.full.key)!).subarray(8_192, -32);
    expect(
      readFileSync(report.path)
        .subarray(8_192, 8_192 + full.length)
        .equals(full),
    ).toBe(true);
  });

  test('keeps the history of a cluster that grew by new keys', async () => {
    const rows = rewrites({ revisions: 500, keys: 480 });
    const report = await restored(await repositoryOfRows(scratch, rows, { fullRevision: 10 }));
    expect(report).toMatchObject({ compactRevision: -1, warnings: [] });
    await expectCompacted(report, rows);
  });

  test.each([
    ['is left out', 5, 'size'],
    ['fits after all', 600, 'all'],
  ])('no ended lease comes back from a chain with many of them whose history %s', async (_, keys, keptBy) => {
    const rows = rowsOfHistory(
      Array.from({ length: 600 }, (__, at) => [{ key: `k${at % keys}`, valueBytes: 20_000, lease: BigInt(at + 1) }]),
    );
    const repository = await repositoryOfRows(scratch, rows, { fullRevision: 2, deltas: [] });
    for (let first = 1; first < rows.length; first += 50) {
      const part = rows.slice(first, first + 50);
      const leases = part.flatMap(({ main, lease }) =>
        Array.from({ length: 50 }, (__, other) => lease + BigInt(other * 1_000)).flatMap((id) => [
          { id, askedAtRevision: main, source: 'ttl' as const, grantedTtlSeconds: 9 },
          { id, askedAtRevision: main, source: 'gone' as const, grantedTtlSeconds: 0 },
        ]),
      );
      await repository.addDelta(part, { leases });
    }
    const report = await restored(repository);
    expect(report).toMatchObject({ database: { keptBy }, leases: { fromDeltas: 0, unknown: [] } });
    await expectCompacted(report, rows);
  });

  test('a revision before the full does not get the size of the full', async () => {
    const repository = await repositoryOfRows(scratch, busy, { fullRevision: 1_001 });
    const report = await restored(repository, { restoreTo: { kind: 'revision', revision: 30 } });
    expect(report.databaseBytes).toBeLessThan(700_000);
    await expectCompacted(report, busy);
  });

  test('the compaction does not depend on how the deltas were cut, packed or stored', async () => {
    const deltas = [
      [250, 620],
      [600, 640],
      [641, 1_001],
    ] as const;
    const restoreTo = { kind: 'revision', revision: 930 } as const;
    const merged = await repositoryOfRows(scratch, busy, { ...BUSY, deltas });
    const reports = [
      await restored(await repositoryOfRows(scratch, busy, { ...BUSY, codec: 'zstd' }), { restoreTo }),
      await restored(merged, { restoreTo }),
      await restored(merged, { restoreTo, store: remote(merged.store) }),
    ];
    for (const report of reports) expect(readFileSync(report.path).equals(readFileSync(reports[0]!.path))).toBe(true);
  });

  test('dropped rows are written nowhere', async () => {
    const repository = await repositoryOfRows(scratch, busy, { fullRevision: 51, deltas: [[52, 1_001]] });
    const parent = scratch.file();
    let bytesMax = 0;
    const measure = (): void => {
      const files = readdirSync(parent, { recursive: true, withFileTypes: true }).filter((one) => one.isFile());
      const bytes = files.reduce((sum, one) => sum + statSync(join(one.parentPath, one.name)).blocks * 512, 0);
      bytesMax = Math.max(bytesMax, bytes);
    };
    const dataDirs = [{ member: 'default', dataDir: join(parent, 'data') }];
    await restored(repository, { store: remote(repository.store), dataDirs, onProgress: measure });
    expect(bytesMax).toBeGreaterThan(3e6);
    expect(bytesMax).toBeLessThan(5.5e6);
  });

  test.each(['full', 'delta'])('damage in rows of a %s that would be dropped is reported', async (kind) => {
    const repository = await repositoryOfRows(scratch, busy, BUSY);
    const plan = planRestore(await repository.inventory(), { kind: 'latest' });
    const { key } = kind === 'full' ? plan.full : plan.deltas[0]!;
    const path = repository.store.localPath(key)!;
    const bytes = readFileSync(path);
    bytes[1_000_000]! ^= 1;
    writeFileSync(path, bytes);
    await expect(restored(repository)).rejects.toMatchObject({ objectKey: key });
  });
});

describe('on request', () => {
  test.each([
    [{ kind: 'all' }, -1],
    [{ kind: 'none' }, 1_001],
    [{ kind: 'revisions', count: 900 }, 101],
    [{ kind: 'revisions', count: 5_000 }, -1],
    [{ kind: 'duration', ms: 200_000 }, 801],
    [{ kind: 'duration', ms: 5_000_000 }, -1],
    [{ kind: 'needed', from: 555 }, 555],
  ] as const)('%j compacts at %i', async (keepHistory, compactRevision) => {
    const report = await restored(await repositoryOfRows(scratch, busy, BUSY), { keepHistory });
    expect(report).toMatchObject({ compactRevision, warnings: [] });
    await expectCompacted(report, busy);
  });

  test('history above the quota is restored with a warning, and live keys above it name the flag', async () => {
    const repository = await repositoryOfRows(scratch, busy, BUSY);
    const all = await restored(repository, { keepHistory: { kind: 'all' }, quotaBackendBytes: 10e6 });
    expect(all.warnings.map(String)).toEqual([expect.stringMatching(/exceeds the quota of 10 MB.*--keep-history/)]);
    const live = await restored(repository, { quotaBackendBytes: 800_000 });
    expect(live.database).toMatchObject({ overQuota: 'live-keys', compactRevision: 1_001 });
    expect(live.warnings.at(-1)!.text).toMatch(/live keys alone take 1 MB.*--quota-backend-bytes=2097152/);
  });

  test('last keys, as those of a mirror, follow a compaction at the restored revision', async () => {
    const lastKeys = () => [{ key: Buffer.from('mark'), value: Buffer.from('1') }];
    const repository = await repositoryOfRows(scratch, busy, BUSY);
    using file = BoltFile.open((await restored(repository, { keepHistory: { kind: 'none' }, lastKeys })).path);
    expect(readStoreInfo(file)).toMatchObject({ revision: 1_002, compactRevision: 1_001, lastRevisionRows: 1 });
    expect(scannedEntries(file.bucket('key')!)).toHaveLength(51);
  });

  test('a bump leaves no history for etcd to compact', async () => {
    const report = await restored(await repositoryOfRows(scratch, busy, BUSY), { bumpRevision: 1_000 });
    using file = BoltFile.open(report.path);
    expect(readStoreInfo(file)).toMatchObject({ revision: 2_001, scheduledCompact: 2_001, finishedCompact: 1_001 });
    expect(scannedEntries(file.bucket('key')!)).toHaveLength(51);
  });
});

test('the forecast counts a full that has to be unpacked beside the database', async () => {
  const repository = await repositoryOfRows(scratch, busy, BUSY);
  const inventory = await repository.inventory();
  const unpacked = async (store: ObjectStore, revision: number): Promise<number | undefined> => {
    const plan = planRestore(inventory, { kind: 'revision', revision });
    return (await forecastDatabase({ store, inventory, plan })).unpackedBytes;
  };
  expect(await unpacked(remote(repository.store), 1_001)).toBe(inventory.timelines[0]!.fulls[0]!.bytes);
  expect(await unpacked(remote(repository.store), 302)).toBeUndefined();
  expect(await unpacked(repository.store, 1_001)).toBeUndefined();
});

test('the forecast agrees with the restore', async () => {
  const repository = await repositoryOfRows(scratch, busy, { ...BUSY, codec: 'zstd' });
  const inventory = await repository.inventory();
  for (const [revision, quotaBackendBytes] of [[302], [400], [1_001], [1_001, 3e6], [1_001, 800_000]] as const) {
    const restoreTo = { kind: 'revision', revision } as const;
    const request = { store: repository.store, inventory, plan: planRestore(inventory, restoreTo), quotaBackendBytes };
    const report = await restored(repository, { restoreTo, quotaBackendBytes });
    const exact = await forecastDatabase({ ...request, exact: {} });
    const { bytes, liveBytes: _, ...decided } = report.database;
    expect(exact).toMatchObject(decided);
    expect(idsOf(exact)).toEqual(idsOf(report));
    expect(Math.abs(exact.bytes / bytes - 1)).toBeLessThan(0.05);
    if (decided.overQuota === undefined) {
      expect(Math.abs((await forecastDatabase(request)).bytes / bytes - 1)).toBeLessThan(0.15);
    }
  }
});
