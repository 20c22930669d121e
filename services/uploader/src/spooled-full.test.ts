import { readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { gunzipSync } from 'node:zlib';
import { clusterSpecSchema, type FullTask } from '@etcd-ops/bus';
import { Identities, STORED_PLAIN, WAL_FILE_BYTES } from '@etcd-ops/core';
import {
  fakeDisk,
  faultyStore,
  ManualClock,
  rowsOfHistory,
  TestRepository,
  writeModelStore,
} from '@etcd-ops/core/testing';
import { tempDir } from '@etcd-ops/test-kit';
import { packingOf } from '@etcd-ops/service-kit';
import { expect, onTestFinished, test, vi } from 'vitest';
import type { HistoryAnchor } from './anchor.ts';
import { KeptFulls } from './kept-fulls.ts';
import { Spool } from './spool.ts';
import { spoolFull, uploadFull, type SpooledFull, type SpoolFullOptions } from './spooled-full.ts';
import { fullTask } from './testing/run-full.ts';
import { logger } from './testing/uploader-fixture.ts';

const MIB = 2 ** 20;
const FIRST: FullTask = { ...fullTask(), id: 'first', cause: 'schedule' };
const ANCHOR = { timeline: 1, revision: 1, digest: null, clusterId: 1n } as HistoryAnchor;

/** The first snapshot of its etcd has revision 2, and each further one the next. Its store is not on this disk. */
async function openUploader(deltaPeriodMs = 1_000): Promise<SpoolFullOptions> {
  const dir = tempDir();
  const [spool, kept] = [await Spool.open(dir.file('spool')), new KeptFulls<SpooledFull>()];
  onTestFinished(async () => {
    await kept.trim(0);
    await spool[Symbol.asyncDispose]();
    await dir.remove();
  });
  const repository = new TestRepository(dir.file('store'));
  const history: { key: string }[][] = [];
  const endpoint = 'http://127.0.0.1:1';
  const chooseForSnapshot = async () => {
    const path = dir.file(`db${history.push([{ key: 'a' }])}`);
    writeModelStore(path, rowsOfHistory(history));
    const bytes = await repository.store.get(await repository.addFull(path));
    const member = {
      endpoint,
      countKeys: async () => 1,
      leases: async () => [],
      snapshot: () => Readable.from([bytes]),
    };
    const status = { clusterId: 1n, memberId: 1n, version: '3.5.16', dbBytes: bytes.length };
    return { member, status, headRevision: history.length + 1, stale: false };
  };
  const store = faultyStore(repository.store);
  delete store.localPath;
  const spec = clusterSpecSchema.parse({
    version: 1,
    name: 'prod',
    endpoints: [endpoint],
    store: { provider: 'Local', bucket: dir.file('store') },
    snapshots: { deltaPeriodMs, allowStale: true },
  });
  const context = { signal: new AbortController().signal, progress: () => undefined };
  const etcd = { chooseForSnapshot, access: {} } as never;
  return {
    spec,
    etcd,
    store,
    spool,
    kept,
    context,
    logger,
    packing: STORED_PLAIN,
    spoolBytesMax: MIB,
    clock: new ManualClock(),
  };
}

async function keepFirst(options: SpoolFullOptions): Promise<SpooledFull> {
  const full = await spoolFull(FIRST, ANCHOR, options);
  await options.kept.keep('prod', full);
  return full;
}

test.for<[string, FullTask['cause'], number, string | undefined, string]>([
  ['first', 'request', 0, undefined, 'the kept'],
  ['next', 'schedule', 1_000, 'first', 'the kept'],
  ['next', 'schedule', 0, 'first', 'a new'],
  ['next', 'schedule', 1_000, 'another', 'a new'],
  ['next', 'schedule', 1_000, undefined, 'a new'],
  ['next', 'request', 1_000, 'first', 'a new'],
  ['next', 'catch-up', 1_000, 'first', 'a new'],
  ['next', 'gap', 1_000, 'first', 'a new'],
])(
  'the %s task (%s, delta period %i, last done: %s) gets %s snapshot',
  async ([id, cause, periodMs, taskId, expected]) => {
    const options = await openUploader(periodMs);
    await keepFirst(options);
    Object.assign(options.context, taskId && { lastDone: { taskId } });
    await using full = await spoolFull({ ...FIRST, id, cause }, ANCHOR, options);
    expect([full.taskId, full.checked.info.revision]).toEqual([id, expected === 'the kept' ? 2 : 3]);
    expect(readdirSync(options.spool.directory)).toHaveLength(1);
  },
);

test.for(['the timeline', 'the settings', 'the keys', 'the packed file'])(
  'a change of %s ends the use of a kept snapshot',
  async (what) => {
    const options = await openUploader();
    const newPacking = async () => ({
      ...(await packingOf(options.store, {
        ...options.spec,
        encryption: { recipients: [...(await Identities.generate()).recipients] },
      })),
      codec: 'gzip' as const,
    });
    options.packing = await newPacking();
    const first = await keepFirst(options);
    if (what === 'the settings') options.spec.snapshots.deltaPeriodMs++;
    if (what === 'the keys') options.packing = await newPacking();
    if (what === 'the packed file') rmSync(first.packed!.path);
    await using full = await spoolFull(FIRST, { ...ANCHOR, timeline: what === 'the timeline' ? 2 : 1 }, options);
    expect(full.checked.info.revision).toBe(3);
  },
);

test('a kept snapshot stays with its own time and history while the capture goes on', async () => {
  const options = await openUploader();
  const first = await keepFirst(options);
  expect(await spoolFull(FIRST, { ...ANCHOR, revision: 3 }, { ...options, clock: new ManualClock(9) })).toEqual(first);
});

test('an upload is repeated unless the store has all of it from this snapshot', async () => {
  const options = await openUploader();
  const { store } = options;
  const full = await keepFirst(options);
  const bytes = readFileSync(full.spooled.path);
  const putFile = vi.spyOn(store, 'putFile');
  const uploadsAfter = async (change?: Promise<unknown>): Promise<number> => {
    await change;
    expect(await uploadFull('full', full, options)).toMatchObject({ bytes: bytes.length });
    expect(bytes.equals(await store.get('full'))).toBe(true);
    return putFile.mock.calls.length;
  };
  expect(await uploadsAfter(store.put('full', Buffer.alloc(bytes.length)))).toBe(1);
  expect(await uploadsAfter()).toBe(1);
  expect(await uploadsAfter(store.put('full', bytes.subarray(1)))).toBe(2);
  expect(await uploadsAfter(store.delete(['full']))).toBe(3);
});

test('on a small disk, a snapshot leaves etcd the space for one file of its log', async () => {
  const options = await openUploader();
  let freeBytes = WAL_FILE_BYTES + 1;
  using _disk = fakeDisk(() => freeBytes, { sizeBytes: 600 * MIB });
  await expect(keepFirst(options)).rejects.toMatchObject({ code: 'SPOOL_FULL' });
  expect(readdirSync(options.spool.directory)).toEqual([]);
  freeBytes = 65 * MIB;
  await keepFirst(options);
});

test.for([
  [999, true],
  [1_031, true],
  [1_032, false],
] as const)('with %i MiB free and 1,000 reserved, kept snapshots give way: %s', async ([freeMib, expected]) => {
  const { spool } = await openUploader();
  using _disk = fakeDisk(() => freeMib * MIB, { reserveBytes: 1_000 * MIB });
  expect(await spool.isSpaceLow()).toBe(expected);
});

test('inside the default reserve, a small snapshot is taken and kept', async () => {
  const options = await openUploader();
  using _disk = fakeDisk(() => 900 * MIB);
  await keepFirst(options);
  expect(await options.spool.isSpaceLow()).toBe(false);
});

test('a snapshot without a packed copy is packed during its upload', async () => {
  const options = await openUploader();
  const full = { ...(await keepFirst(options)), packed: undefined };
  const { bytes } = await uploadFull('full', full, { ...options, packing: { codec: 'gzip' } });
  const stored = await options.store.get('full');
  expect([stored.length, gunzipSync(stored).equals(readFileSync(full.spooled.path))]).toEqual([bytes, true]);
});

test('a plain snapshot that changes in the spool is refused', async () => {
  const options = await openUploader();
  const { directory } = options.spool;
  options.context.progress = ({ phase }) => {
    if (phase !== 'check') return;
    const path = join(directory, readdirSync(directory)[0]!);
    // No check of the structure reads this byte of the first page.
    writeFileSync(path, readFileSync(path).fill(1, 2_000, 2_001));
  };
  await expect(keepFirst(options)).rejects.toMatchObject({ code: 'SPOOL_DAMAGED' });
});
