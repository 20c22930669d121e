import {
  BoltFile,
  DeltaEncoder,
  deltaKey,
  encryptionOfPacking,
  putDelta,
  readLeases,
  readStoreInfo,
  rowsAbove,
  Yielder,
  type ObjectStore,
  type Packing,
  type Revision,
  type RowBlock,
} from '@etcd-ops/core';
import { randomBytes } from 'node:crypto';
import type { DeletionReview } from './deletions/deletion-review.ts';

export interface FileDeltasOptions {
  /** The database file was checked, and is not compacted beyond `after`, so it has every later row. */
  path: string;
  /** Lower-case hex; it identifies the writer of the rows, as an epoch does for rows from the stream. */
  fileSha256: string;
  cluster: string;
  timeline: number;
  clusterId: bigint;
  /** This is the last captured revision. */
  after: Revision;
  /** Every row of the file is at least as old. */
  beganMs: number;
  deltaObjectBytesMax: number;
  packing: Packing;
  store: ObjectStore;
  review?: DeletionReview | undefined;
  signal: AbortSignal;
}

export interface StoredFileDeltas {
  keys: string[];
  bytes: number;
  /** This is the snapshot's revision, or `after` if the file contains no later one. */
  revision: Revision;
}

/**
 * Extracts the revisions that the watcher has missed from a full snapshot's database file, and stores them as ordinary deltas. They have
 * the rows that a watch would have delivered, without its load on etcd. The file has no times, so all get the snapshot's start time.
 */
export async function storeFileDeltas(options: FileDeltasOptions): Promise<StoredFileDeltas> {
  const { path, after, store, review, signal } = options;
  const stored: StoredFileDeltas = { keys: [], bytes: 0, revision: after };
  const yielder = new Yielder({ signal });
  using file = BoltFile.open(path);
  const put = async (encoder: DeltaEncoder): Promise<void> => {
    encoder.addTime(encoder.lastRevision, options.beganMs);
    const delta = encoder.finish();
    const { cluster, timeline, beganMs, packing } = options;
    const { firstRevision: first, lastRevision: last } = delta.facts;
    const range = { first, last, lastObservedMs: beganMs };
    const key = deltaKey({ cluster, timeline, ...range, ...encryptionOfPacking(packing) });
    const { storedBytes } = await putDelta(store, key, delta, { recipients: packing.recipients, signal });
    stored.keys.push(key);
    stored.bytes += storedBytes;
    stored.revision = last;
    await review?.review(delta.facts);
  };
  const add = (encoder: DeltaEncoder, block: RowBlock, from: number, to: number): void => {
    encoder.addRows(block, from, to);
    review?.addRows(block, { from, to }, { last: encoder.lastRevision, observedMs: options.beganMs });
  };
  const isEncrypted = options.packing.recipients !== undefined;
  // The epoch identifies a delta's writer. Deriving it from the file makes a retry write the same objects. Encrypted deltas get a random
  // one, because the manifest shows the file's hash unencrypted.
  const epoch = isEncrypted ? randomBytes(16).toString('hex') : options.fileSha256.slice(0, 32);
  let encoder = newEncoder({ ...options, epoch });
  for (const block of rowsAbove(file, after)) {
    await yielder.tick(block.bytes.length);
    let from = 0;
    if (encoder.lastRevision > 0 && encoder.byteLength + block.bytes.length > options.deltaObjectBytesMax) {
      // The rest of its last revision belongs to the same object.
      from = block.firstRowAbove(encoder.lastRevision);
      add(encoder, block, 0, from);
      if (from < block.rowCount) {
        await put(encoder);
        encoder = newEncoder({ ...options, epoch });
      }
    }
    add(encoder, block, from, block.rowCount);
  }
  if (encoder.lastRevision === 0) return stored;
  encoder.addLeases(leaseRecords(file));
  await put(encoder);
  return stored;
}

/** Returns the leases at the end of the file, so that a restore to an earlier revision finds their TTLs as well. */
function leaseRecords(file: BoltFile) {
  const { revision } = readStoreInfo(file);
  return [...readLeases(file)].map(([id, { ttlSeconds }]) => ({
    id,
    grantedTtlSeconds: ttlSeconds,
    askedAtRevision: revision,
    source: 'file' as const,
  }));
}

function newEncoder({ clusterId, timeline, epoch, packing }: FileDeltasOptions & { epoch: string }): DeltaEncoder {
  const { codec, compressionLevel } = packing;
  const level = compressionLevel === undefined ? {} : { compressionLevel };
  return new DeltaEncoder({ clusterId, timeline, epoch, codec, ...level });
}
