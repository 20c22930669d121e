import { createHash } from 'node:crypto';
import { createReadStream, createWriteStream } from 'node:fs';
import { appendFile, mkdir, readFile, stat } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { crc32 } from 'node:zlib';
import {
  BoltFile,
  BoltWriter,
  compressStream,
  DEFAULT_QUOTA_BYTES,
  deltaKey,
  DeltaEncoder,
  encodeFacts,
  encodeManifest,
  fullKey,
  LocalStore,
  manifestKey,
  Random,
  readStoreInfo,
  RowBlock,
  RowBlockBuilder,
  RunSummer,
  type FactSample,
  type RunChecksums,
} from '@etcd-ops/core';

/** Data for a benchmark. Rows are puts, one per revision; the same shape gives the same bytes. */
export interface Shape {
  name: string;
  /** The number of rows in the full snapshot. */
  fullRows: number;
  /** Size of a value, without the key and the other fields of the row. */
  valueBytes: number;
  /** Distinct user keys; the rest of the rows are overwrites. */
  keys: number;
  deltas: number;
  deltaRows: number;
  deltaValueBytes: number;
  /** Values differ in a few bytes, as Kubernetes objects do, and the repository is compressed with zstd. Otherwise they are noise. */
  isRepetitive?: boolean;
  /** How many bytes differ between values, for an uncompressed repository. By default, all bytes differ. */
  changingBytes?: number;
  /** Values are slices of this many random bytes. The default of 1 MiB fits into zstd's window, so zstd finds the repetitions. */
  noiseBytes?: number;
  /**
   * If set, the repository records that the cluster kept this many revisions in a database of the full snapshot's size. With `all`, it kept
   * every revision and the database grew. If unset, the repository has no such record.
   */
  keptRevisions?: number | 'all';
}

const base = { deltas: 0, deltaRows: 0, deltaValueBytes: 0 };
const busy = { fullRows: 90_000, valueBytes: 3000, keys: 20_000, deltaValueBytes: 3000, isRepetitive: true };
const peer = {
  fullRows: 250_000,
  valueBytes: 1000,
  keys: 100_000,
  deltas: 24,
  deltaRows: 131_812,
  deltaValueBytes: 1680,
};
const tiny = { fullRows: 3000, valueBytes: 1000, keys: 1000 };
export const SHAPES = {
  tiny: { ...base, ...tiny, name: '4 MB' },
  tinyChain: {
    ...tiny,
    name: '4 MB + 1,000 revisions',
    deltas: 24,
    deltaRows: 1000,
    deltaValueBytes: 1000,
    keptRevisions: 'all',
  },
  '100mb': { ...base, name: '100 MB', fullRows: 90_000, valueBytes: 1000, keys: 30_000 },
  '1gb': { ...base, name: '1 GB', fullRows: 900_000, valueBytes: 1000, keys: 300_000 },
  peer: { ...peer, name: '344 MB + 131,812 revisions / 232 MB', keptRevisions: 'all' },
  peerOld: { ...peer, name: '344 MB + 131,812 revisions / 232 MB without facts' },
  rows300: {
    name: '700,000 rows of 300 B',
    fullRows: 10_000,
    valueBytes: 1000,
    keys: 10_000,
    deltas: 20,
    deltaRows: 700_000,
    deltaValueBytes: 235,
    keptRevisions: 'all',
  },
  // A chain ends when the uncompressed size of its deltas reaches that of its full snapshot.
  busyWorst: { ...busy, name: 'busy, the end of a chain', deltas: 36, deltaRows: 120_000, keptRevisions: 70_000 },
  busy3gb: { ...busy, name: 'busy, 3 GB without facts', deltas: 300, deltaRows: 1_000_000 },
  busy30gb: { ...busy, name: 'busy, 30 GB without facts', deltas: 3000, deltaRows: 10_000_000 },
} as const satisfies Record<string, Shape>;

export type ShapeName = keyof typeof SHAPES;

export interface BenchData {
  shape: Shape;
  /** A repository for the command line: `--bucket` and `--cluster-name`. */
  bucket: string;
  cluster: string;
  /** The path of the full snapshot, in the format of `etcdctl snapshot save`. */
  fullPath: string;
  fullBytes: number;
  deltaBytes: number;
  revision: number;
}

const CLUSTER = 'bench';
const CREATED_MS = Date.UTC(2026, 10, 20);
const EPOCH = '0'.repeat(31) + '1';
const ROWS_PER_BLOCK = 500;
/** With this many changing bytes, zstd compresses a repetitive value to a fortieth, as it does the objects of a busy Kubernetes cluster. */
const CHANGING_BYTES = 48;

/** Writes the repository of a shape below `directory`. */
export async function makeData(directory: string, shape: Shape): Promise<BenchData> {
  const bucket = join(directory, shape.name.replaceAll(/[^a-z0-9]+/gi, '-').toLowerCase());
  await mkdir(bucket, { recursive: true });
  const store = new LocalStore(bucket);
  const rows = new RowSource(shape);
  const first = shape.fullRows + 1;
  const codec = shape.isRepetitive === true ? 'zstd' : 'none';
  const key = fullKey({ cluster: CLUSTER, timeline: 1, revision: first, createdAtMs: CREATED_MS, codec });
  const storedPath = join(bucket, key);
  const fullPath = codec === 'none' ? storedPath : join(bucket, 'snapshot.db');
  await mkdir(dirname(storedPath), { recursive: true });
  writeFull(fullPath, rows, shape);
  await appendFile(fullPath, Buffer.from((await checksumsOf(fullPath)).hash, 'hex'));
  if (codec === 'zstd') {
    await pipeline(createReadStream(fullPath), compressStream(codec), createWriteStream(storedPath));
  }
  await store.put(manifestKey(key), await manifestOf(fullPath, storedPath));
  let deltaBytes = 0;
  for (let delta = 0; delta < shape.deltas; delta++) {
    const count =
      Math.floor(((delta + 1) * shape.deltaRows) / shape.deltas) - Math.floor((delta * shape.deltaRows) / shape.deltas);
    const encoder = new DeltaEncoder({ clusterId: 1n, timeline: 1, epoch: EPOCH, codec });
    for (const block of rows.blocks(count, shape.deltaValueBytes)) encoder.addRows(block);
    const lastObservedMs = CREATED_MS + (delta + 1) * 10_000;
    encoder.addTime(encoder.lastRevision, lastObservedMs);
    const { bytes, facts } = encoder.finish();
    const { firstRevision, lastRevision } = facts;
    await store.put(
      deltaKey({ cluster: CLUSTER, timeline: 1, first: firstRevision, last: lastRevision, lastObservedMs }),
      bytes,
    );
    deltaBytes += bytes.length;
  }
  const { size: fullBytes } = await stat(fullPath);
  const { keptRevisions: kept } = shape;
  const { revision } = rows;
  if (kept === 'all') {
    await recordFacts(store, { revision, compactRevision: -1, databaseBytes: fullBytes + deltaBytes });
  } else if (kept !== undefined) {
    await recordFacts(store, { revision, compactRevision: revision - kept, databaseBytes: fullBytes });
  }
  return { shape, bucket, cluster: CLUSTER, fullPath, fullBytes, deltaBytes, revision };
}

async function recordFacts(store: LocalStore, sample: Omit<FactSample, 'at'>): Promise<void> {
  const at = new Date(CREATED_MS + 3_600_000).toISOString();
  const { key, body } = encodeFacts({
    version: 1,
    kind: 'facts',
    cluster: CLUSTER,
    timeline: 1,
    memberId: '1',
    quotaBytes: DEFAULT_QUOTA_BYTES,
    samples: [{ at, ...sample }],
  });
  await store.put(key, body);
}

/** Repeatedly puts the same keys, from revision 2 on. */
class RowSource {
  revision = 1;
  readonly #keys: number;
  readonly #changingBytes: number | undefined;
  readonly #versions: Uint32Array;
  readonly #created: Uint32Array;
  readonly #noise: Buffer;
  readonly #random = new Random(20_261_120);

  constructor(shape: Shape) {
    this.#keys = shape.keys;
    this.#changingBytes = shape.isRepetitive === true ? CHANGING_BYTES : shape.changingBytes;
    this.#versions = new Uint32Array(shape.keys);
    this.#created = new Uint32Array(shape.keys);
    this.#noise = Buffer.alloc(shape.noiseBytes ?? 1024 * 1024);
    for (let offset = 0; offset < this.#noise.length; offset += 4) {
      this.#noise.writeUInt32LE(this.#random.integer(0, 0xffff_ffff), offset);
    }
  }

  *blocks(count: number, valueBytes: number): Generator<RowBlock> {
    const builder = new RowBlockBuilder();
    for (let row = 0; row < count; row++) {
      this.revision++;
      builder.append(this.revision, 0, false, this.#keyValue(valueBytes));
      if (builder.rowCount === ROWS_PER_BLOCK) yield RowBlock.parse(builder.take());
    }
    if (builder.rowCount > 0) yield RowBlock.parse(builder.take());
  }

  #keyValue(valueBytes: number): Buffer {
    // First all keys in order, then keys at random.
    const number = this.revision - 2 < this.#keys ? this.revision - 2 : this.#random.integer(0, this.#keys - 1);
    const version = ++this.#versions[number]!;
    if (version === 1) this.#created[number] = this.revision;
    const key = Buffer.from(`/registry/bench/${number.toString().padStart(9, '0')}`);
    const start = this.#random.integer(0, this.#noise.length - valueBytes);
    const changing = this.#changingBytes ?? valueBytes;
    return Buffer.concat([
      Buffer.from([0x0a, ...varint(key.length)]),
      key,
      Buffer.from([0x10, ...varint(this.#created[number]!), 0x18, ...varint(this.revision), 0x20, ...varint(version)]),
      Buffer.from([0x2a, ...varint(valueBytes)]),
      this.#noise.subarray(0, valueBytes - changing),
      this.#noise.subarray(start, start + changing),
    ]);
  }
}

function writeFull(path: string, rows: RowSource, shape: Shape): void {
  using writer = BoltWriter.create(path);
  const edge = writer.rightEdge('key');
  for (const block of rows.blocks(shape.fullRows, shape.valueBytes)) edge.appendRows(block, 0, block.rowCount);
  edge.finish();
  for (const name of ['alarm', 'auth', 'authRoles', 'authUsers', 'lease', 'members', 'members_removed']) {
    writer.replaceBucket(name, []);
  }
  writer.replaceBucket('cluster', [{ key: Buffer.from('clusterVersion'), value: Buffer.from('3.5.0') }]);
  const index = Buffer.alloc(8);
  index.writeBigUInt64BE(BigInt(rows.revision + 10));
  const term = Buffer.alloc(8);
  term.writeBigUInt64BE(2n);
  writer.replaceBucket('meta', [
    { key: Buffer.from('consistent_index'), value: index },
    { key: Buffer.from('term'), value: term },
  ]);
  writer.commit();
}

async function manifestOf(path: string, storedPath: string): Promise<Buffer> {
  using file = BoltFile.open(path);
  const info = readStoreInfo(file);
  const bytes = file.fileBytes + file.trailerBytes;
  const { hash, runs } = await checksumsOf(path);
  const stored = storedPath === path ? undefined : await readFile(storedPath);
  const at = new Date(CREATED_MS).toISOString();
  return encodeManifest({
    version: 1,
    kind: 'full',
    cluster: CLUSTER,
    timeline: 1,
    revision: info.revision,
    compactRevision: info.compactRevision,
    lastRevisionDigest: info.lastRevisionDigest,
    lastRevisionRows: info.lastRevisionRows,
    clusterId: '1',
    memberId: '1',
    etcdVersion: '3.5.16',
    createdAt: at,
    finishedAt: at,
    codec: 'none',
    plainBytes: bytes,
    plainSha256: hash,
    storedBytes: bytes,
    storedSha256: hash,
    plainCrc32: runs,
    cause: 'bench',
    ...(stored && {
      codec: 'zstd',
      storedBytes: stored.length,
      storedSha256: createHash('sha256').update(stored).digest('hex'),
      storedCrc32: crc32(stored).toString(16).padStart(8, '0'),
    }),
  });
}

async function checksumsOf(path: string): Promise<{ hash: string; runs: RunChecksums }> {
  const hash = createHash('sha256');
  const runs = new RunSummer();
  const source: AsyncIterable<Buffer> = createReadStream(path, { highWaterMark: 1024 * 1024 });
  for await (const chunk of source) {
    hash.update(chunk);
    runs.update(chunk);
  }
  return { hash: hash.digest('hex'), runs: runs.finish() };
}

function varint(value: number): number[] {
  const bytes: number[] = [];
  let rest = value;
  for (; rest >= 0x80; rest = Math.floor(rest / 128)) bytes.push((rest & 0x7f) | 0x80);
  return [...bytes, rest];
}
