import { createHash } from 'node:crypto';
import { appendFileSync, mkdirSync, readFileSync } from 'node:fs';
import { copyFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { RunSummer } from '../../../base/run-checksums.ts';
import { BoltFile } from '../../../formats/bolt/bolt-file.ts';
import type { Codec } from '../../../formats/codec/codec.ts';
import { DeltaEncoder } from '../../../formats/delta/delta-encoder.ts';
import type { LeaseRecord } from '../../../formats/mvcc/lease-record.ts';
import { RowBlock, RowBlockBuilder } from '../../../formats/rows/row-block.ts';
import { readStoreInfo } from '../../../formats/mvcc/store-info.ts';
import { encodeFacts, type FactSample } from '../../../repository/facts-record.ts';
import { encodeManifest, type FullManifest } from '../../../repository/full-manifest.ts';
import type { Inventory } from '../../../repository/inventory.ts';
import { readInventory } from '../../../repository/read-inventory.ts';
import { deltaKey, fullKey, manifestKey } from '../../../repository/keys/object-key.ts';
import { encodeWriter, writerKey, type WriterRecord } from '../../../repository/writers/writer-record.ts';
import { LocalStore } from '../../../storage/local/local-store.ts';

const CLUSTER = 'test';
export const CREATED_MS = Date.UTC(2026, 10, 20);
const EPOCH = '0'.repeat(31) + '1';

export interface TestRow {
  main: number;
  sub: number;
  tombstone: boolean;
  value: Buffer;
}

/** A repository in a directory, built object by object. */
export class TestRepository {
  readonly store: LocalStore;
  readonly #directory: string;

  constructor(directory: string) {
    this.#directory = directory;
    this.store = new LocalStore(directory);
  }

  /** Stores a snapshot file, or a bare database, which gets its trailing hash. */
  async addFull(
    path: string,
    options: {
      timeline?: number;
      etcdVersion?: string;
      createdAtMs?: number;
      cause?: string;
      /** Record the CRC-32 of runs of this size, too. */
      runBytes?: number;
      /** Marks the full snapshot as written by a version of etcd-ops that stores `facts` records. */
      member?: FullManifest['member'];
      /** Further fields of its manifest. */
      manifest?: Partial<FullManifest>;
    } = {},
  ): Promise<string> {
    const { timeline = 1, etcdVersion = '3.5.16', createdAtMs = CREATED_MS, cause = 'test' } = options;
    using file = BoltFile.open(path);
    const info = readStoreInfo(file);
    const key = fullKey({ cluster: CLUSTER, timeline, revision: info.revision, createdAtMs, codec: 'none' });
    const target = join(this.#directory, key);
    mkdirSync(dirname(target), { recursive: true });
    await copyFile(path, target);
    if (file.trailerBytes === 0) appendFileSync(target, createHash('sha256').update(readFileSync(target)).digest());
    const bytes = readFileSync(target);
    const sha256 = createHash('sha256').update(bytes).digest('hex');
    const at = new Date(createdAtMs).toISOString();
    const { revision, compactRevision, lastRevisionDigest, lastRevisionRows } = info;
    const sums = options.runBytes === undefined ? undefined : new RunSummer(options.runBytes);
    sums?.update(bytes);
    const manifest = encodeManifest({
      ...(sums === undefined ? {} : { plainCrc32: sums.finish() }),
      ...(options.member === undefined ? {} : { member: options.member }),
      version: 1,
      kind: 'full',
      cluster: CLUSTER,
      timeline,
      revision,
      compactRevision,
      lastRevisionDigest,
      lastRevisionRows,
      clusterId: '1',
      memberId: '1',
      etcdVersion,
      createdAt: at,
      finishedAt: at,
      codec: 'none',
      cause,
      plainBytes: bytes.length,
      plainSha256: sha256,
      storedBytes: bytes.length,
      storedSha256: sha256,
      ...options.manifest,
    });
    await this.store.put(manifestKey(key), manifest);
    return key;
  }

  /** Stores complete, contiguous revisions. */
  async addDelta(
    rows: readonly TestRow[],
    options: { timeline?: number; leases?: LeaseRecord[]; lastObservedMs?: number; codec?: Codec; epoch?: string } = {},
  ): Promise<string> {
    const { timeline = 1, codec = 'none', leases = [], lastObservedMs = CREATED_MS + 10_000, epoch = EPOCH } = options;
    const encoder = new DeltaEncoder({ clusterId: 1n, timeline, epoch, codec });
    const builder = new RowBlockBuilder();
    for (const { main, sub, tombstone, value } of rows) builder.append(main, sub, tombstone, value);
    encoder.addRows(RowBlock.parse(builder.take()));
    encoder.addLeases(leases);
    encoder.addTime(encoder.lastRevision, lastObservedMs);
    const { bytes, facts } = encoder.finish();
    const key = deltaKey({
      cluster: CLUSTER,
      timeline,
      lastObservedMs,
      first: facts.firstRevision,
      last: facts.lastRevision,
    });
    await this.store.put(key, bytes);
    return key;
  }

  /** Records what the cluster was like at some revisions of the first timeline. */
  async addFacts(samples: readonly Omit<FactSample, 'at'>[], quotaBytes?: number): Promise<void> {
    const { key, body } = encodeFacts({
      version: 1,
      kind: 'facts',
      cluster: CLUSTER,
      timeline: 1,
      memberId: '1',
      ...(quotaBytes === undefined ? {} : { quotaBytes }),
      samples: samples.map((sample) => ({ ...sample, at: new Date(CREATED_MS + sample.revision).toISOString() })),
    });
    await this.store.put(key, body);
  }

  /** Records a daemon that backs up the first timeline now. */
  async addWriter(fields: Pick<WriterRecord, 'host' | 'endpoints'> & Partial<WriterRecord>): Promise<void> {
    const now = new Date().toISOString();
    const record: WriterRecord = {
      version: 1,
      kind: 'writer',
      cluster: CLUSTER,
      writer: '0'.repeat(16),
      state: 'writes',
      clusterId: '1',
      timeline: 1,
      since: now,
      seenAt: now,
      ttlMs: 86_400_000,
      ...fields,
    };
    await this.store.put(writerKey(record), encodeWriter(record));
  }

  async inventory(): Promise<Inventory> {
    return await readInventory(this.store, CLUSTER);
  }
}
