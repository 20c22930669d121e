import {
  BoltFile,
  DeltaEncoder,
  deltaKey,
  encryptionOfPacking,
  PauseRecords,
  putDelta,
  readLeases,
  readStoreInfo,
  rowsAbove,
  Yielder,
  type Capture,
  type ObjectStore,
  type Packing,
  type Revision,
  type RowBlock,
} from '@etcd-ops/core';
import { randomBytes } from 'node:crypto';
import type { GuardedReview } from './guarded-review.ts';

export interface FileDeltasOptions {
  /** The verified database file. It must not be compacted beyond the revision `after`, so that it contains every later change. */
  path: string;
  /**
   * The file's hash in lower-case hex. Each delta records an id for the source of its changes, and this hash provides that id. For deltas
   * from the event stream, the watcher service provides its epoch.
   */
  fileSha256: string;
  cluster: string;
  timeline: number;
  clusterId: bigint;
  /** The last captured revision. */
  after: Revision;
  /** The start time of the snapshot. Every change in the file was made at or before this time. */
  beganMs: number;
  /** The pause that these deltas end, if the watcher has described it. */
  capture?: Capture | undefined;
  deltaObjectBytesMax: number;
  packing: Packing;
  store: ObjectStore;
  review?: GuardedReview | undefined;
  signal: AbortSignal;
}

export interface StoredFileDeltas {
  keys: string[];
  bytes: number;
  /** The snapshot's revision, or `after` if the file contains no later revision. */
  revision: Revision;
}

/**
 * Extracts the revisions that the watcher service has missed from a full snapshot's database file, and uploads them as ordinary deltas.
 * These deltas have the same changes that a watch would have delivered, but cause no further load on etcd. The file contains no timestamps,
 * so all revisions get the snapshot's start time.
 */
export async function storeFileDeltas(options: FileDeltasOptions): Promise<StoredFileDeltas> {
  const { path, after, store, review, signal } = options;
  const stored: StoredFileDeltas = { keys: [], bytes: 0, revision: after };
  const yielder = new Yielder({ signal });
  using file = BoltFile.open(path);
  const put = async (encoder: DeltaEncoder): Promise<void> => {
    encoder.addTime(encoder.lastRevision, options.beganMs);
    if (options.capture !== undefined) {
      const pauses = new PauseRecords();
      pauses.add(stored.revision + 1, { revision: encoder.lastRevision, observedMs: options.beganMs }, options.capture);
      encoder.addLeases(pauses.take());
    }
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
  // The epoch is derived from the file's hash, so that a retry writes the same objects. Encrypted deltas need an epoch that cannot be
  // guessed. They get a random epoch, because the manifest shows the file's hash unencrypted.
  const epoch = isEncrypted ? randomBytes(16).toString('hex') : options.fileSha256.slice(0, 32);
  let encoder = newEncoder({ ...options, epoch });
  for (const block of rowsAbove(file, after)) {
    await yielder.tick(block.bytes.length);
    let from = 0;
    if (encoder.lastRevision > 0 && encoder.byteLength + block.bytes.length > options.deltaObjectBytesMax) {
      // A revision is never split between deltas, so the remaining changes of the last revision go into the same delta.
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

/** Returns the leases in the snapshot, so that a restore to an earlier revision also finds their TTLs. */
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
