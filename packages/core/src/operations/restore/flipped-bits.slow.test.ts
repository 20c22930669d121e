import { createHash } from 'node:crypto';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { Random } from '../../base/random.ts';
import { RunSummer } from '../../base/run-checksums.ts';
import type { RightEdge } from '../../formats/bolt/right-edge.ts';
import type { Codec } from '../../formats/codec/codec.ts';
import { DELTA_SHA256_BYTES } from '../../formats/delta/delta-format.ts';
import { SAMPLE_IDENTITY, sampleDelta } from '../../formats/delta/testing/delta-samples.ts';
import { sampleIdentities, sampleRecipients } from '../../formats/encryption/testing/encryption-samples.ts';
import type { DeltaEntry, FullEntry } from '../../repository/inventory.ts';
import { checksumFields, packFile, type Packing, type PlainFile } from '../../repository/packing.ts';
import { deltaEntry, fullEntry } from '../../repository/testing/repository-samples.ts';
import type { ObjectStore } from '../../storage/common/object-store.ts';
import { appendDeltas } from './append-deltas.ts';
import { DeltaMemory, fetchDeltas } from './fetch-deltas.ts';
import { fetchFull } from './fetch-full.ts';

const SEED = Number(process.env['ETCD_OPS_TEST_SEED'] ?? 20_261_226);
console.log(`seed ${SEED}`);
const random = new Random(SEED);
/** Total number of flipped bits; ETCD_OPS_TEST_LONG tries 2,000. */
const FLIPS = (process.env['ETCD_OPS_TEST_LONG'] ?? '') === '' ? 180 : 2_000;
const KINDS = 12;

const directory = mkdtempSync(join(tmpdir(), 'etcd-ops-flips-'));
afterAll(() => rmSync(directory, { recursive: true, force: true, maxRetries: 5 }));
const never = new AbortController().signal;
let plain: PlainFile;
let snapshot: Buffer;

beforeAll(() => {
  // A little more than two runs, half of it compressible, followed by etcd's SHA-256.
  const content = Buffer.alloc(2 * 2 ** 20 + 4096, 'compress me ');
  for (let at = 0; at < content.length; at += 8_192) random.bytes(2_048).copy(content, at);
  snapshot = Buffer.concat([content, createHash('sha256').update(content).digest()]);
  const runs = new RunSummer();
  runs.update(snapshot);
  const sha256 = createHash('sha256').update(snapshot).digest('hex');
  plain = { path: join(directory, 'snapshot'), bytes: snapshot.length, sha256, runs: runs.finish() };
  writeFileSync(plain.path, snapshot);
});

/** A store with one object; `isLocal`: as a file that is read in place. */
function storeOf(bytes: Buffer, isLocal: boolean): ObjectStore {
  const path = join(directory, 'object');
  if (isLocal) writeFileSync(path, bytes);
  return {
    get: async (_key: string, range: { offset?: number; length?: number } = {}) => {
      const { offset = 0, length = bytes.length } = range;
      return bytes.subarray(offset, offset + length);
    },
    async *stream() {
      for (let at = 0; at < bytes.length; at += 300_000) yield bytes.subarray(at, at + 300_000);
    },
    ...(isLocal ? { localPath: () => path } : {}),
  } as unknown as ObjectStore;
}

/** Flips one bit at a time; `read` must fail each time, and name the object. */
async function findEach(
  original: Buffer,
  name: string,
  read: (bytes: Buffer) => Promise<unknown>,
  flippedBytes = original.length,
): Promise<void> {
  await read(original);
  for (let flip = 0; flip < Math.ceil(FLIPS / KINDS); flip++) {
    const bytes = Buffer.from(original);
    const [at, bit] = [random.integer(0, flippedBytes - 1), random.integer(0, 7)];
    bytes[at]! ^= 1 << bit;
    const failure = await read(bytes).then(
      () => `bit ${bit} of byte ${at} was not found`,
      (error: unknown) => (error instanceof Error ? error.message : String(error)),
    );
    expect(failure).toContain(name);
  }
}

test.each<{ codec: Codec; isEncrypted?: boolean; isLocal?: boolean; sha256?: boolean }>([
  { codec: 'none', isLocal: true },
  { codec: 'none' },
  { codec: 'none', isLocal: true, sha256: true },
  { codec: 'zstd' },
  { codec: 'gzip' },
  { codec: 'zstd', isEncrypted: true },
])('in a full: %j', async ({ codec, isEncrypted = false, isLocal = false, sha256 = false }) => {
  const packing: Packing = { codec, ...(isEncrypted ? { recipients: await sampleRecipients(0) } : {}) };
  const target = join(directory, `packed-${codec}-${isEncrypted}`);
  const stored = await packFile(plain, { target, packing, signal: never });
  const encryption = isEncrypted ? { encryption: { format: 'age' as const, recipients: ['x'] } } : {};
  const entry = fullEntry({ revision: 5, codec });
  const full: FullEntry = {
    ...entry,
    manifest: { ...entry.manifest, ...encryption, ...checksumFields(plain, stored, packing) },
  };
  const identities = await sampleIdentities(0);
  const path = join(directory, 'restored');
  await findEach(readFileSync(stored.path), full.key, async (bytes) => {
    rmSync(path, { force: true });
    const checks = { verify: true, sha256, skipHashCheck: false };
    await fetchFull({ store: storeOf(bytes, isLocal), full, path, identities, ...checks });
    expect(readFileSync(path).equals(snapshot.subarray(0, -32))).toBe(true);
  });
});

/** Reads a delta like a restore of the revisions 150 to 250, and discards the rows. */
async function readDelta(bytes: Buffer, entry: DeltaEntry, isLocal: boolean): Promise<void> {
  const spoolDir = directory;
  const memory = isLocal ? new DeltaMemory(0) : undefined;
  await appendDeltas({
    deltas: fetchDeltas({
      store: storeOf(bytes, isLocal),
      deltas: [entry],
      spoolDir,
      fetchersMax: 1,
      memory,
      sha256: 'small',
    }),
    edge: { appendRows: () => undefined } as unknown as RightEdge,
    after: 149,
    upTo: 250,
    clusterId: SAMPLE_IDENTITY.clusterId,
    timeline: 1,
  });
}

test.each([
  { codec: 'none', valueBytes: 20, isLocal: false },
  { codec: 'none', valueBytes: 3_000, isLocal: true },
  { codec: 'zstd', valueBytes: 20, isLocal: true },
] as const)('in a delta: %j', async ({ codec, valueBytes, isLocal }) => {
  const bytes = sampleDelta({ codec, first: 101, last: 400, valueBytes });
  const entry = { ...deltaEntry({ first: 101, last: 400 }), bytes: bytes.length };
  // In a large delta, no CRC covers the SHA-256 at its end; it protects rows and contains none.
  const covered = bytes.length > 256 * 1024 ? bytes.length - DELTA_SHA256_BYTES : bytes.length;
  await findEach(bytes, entry.key, (changed) => readDelta(changed, entry, isLocal), covered);
});

test.each([
  { codec: 'none', isEncrypted: false },
  { codec: 'zstd', isEncrypted: false },
  { codec: 'none', isEncrypted: true },
] as const)('in a spool file before it is stored: %j', async ({ codec, isEncrypted }) => {
  const packing: Packing = { codec, ...(isEncrypted ? { recipients: await sampleRecipients(0) } : {}) };
  const path = join(directory, 'spooled');
  const target = join(directory, 'spooled.packed');
  await findEach(snapshot, `${path} changed after it was written`, async (bytes) => {
    writeFileSync(path, bytes);
    rmSync(target, { force: true });
    await packFile({ ...plain, path }, { target, packing, signal: never });
  });
});

test.each([2 ** 20, 2 ** 22, 1_000_000])('in a full that threads copy, with runs of %i bytes', async (runBytes) => {
  const content = Buffer.alloc(65 * 2 ** 20 + 512 + 32, snapshot.subarray(0, 1_000_003));
  const summer = new RunSummer(runBytes);
  summer.update(content);
  const entry = fullEntry({ revision: 5, codec: 'none' });
  const sizes = { plainBytes: content.length, storedBytes: content.length, plainCrc32: summer.finish() };
  const full: FullEntry = { ...entry, manifest: { ...entry.manifest, ...sizes } };
  const path = join(directory, 'restored');
  const fetch = async (): Promise<unknown> => {
    rmSync(path, { force: true });
    const store = storeOf(content, true);
    return await fetchFull({ store, full, path, verify: true, skipHashCheck: false, isDurable: false });
  };
  await fetch();
  expect(readFileSync(path).equals(content.subarray(0, -32))).toBe(true);
  for (const at of [random.integer(0, content.length - 1), content.length - 1]) {
    content[at]! ^= 4;
    await expect(fetch()).rejects.toThrow(new RegExp(`${full.key}.*bytes ${at - (at % runBytes)} to `));
    content[at]! ^= 4;
  }
});
