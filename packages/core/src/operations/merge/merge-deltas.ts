import { join } from 'node:path';
import { isSyncedBehind } from '../../file-io/sync-behind.ts';
import { EtcdOpsError } from '../../base/errors.ts';
import { firstFailure } from '../../base/first-failure.ts';
import { freeBuffer } from '../../base/free-buffer.ts';
import { Yielder } from '../../base/yielding.ts';
import type { Codec } from '../../formats/codec/codec.ts';
import { DeltaEncoder, type FinishedDelta } from '../../formats/delta/delta-encoder.ts';
import type { DeltaReader } from '../../formats/delta/delta-reader.ts';
import { encryptStage } from '../../formats/encryption/age-stream.ts';
import type { Identities } from '../../formats/encryption/identities.ts';
import type { Recipients } from '../../formats/encryption/recipients.ts';
import { sealDigest } from '../../formats/encryption/sealed-digest.ts';
import { packedBytesMax } from '../../repository/packing.ts';
import { findDivergence } from '../../repository/planning/diverged-deltas.ts';
import { foldsIn } from '../../repository/planning/planned-leases.ts';
import type { LeaseObject } from '../../formats/lease-object/lease-object.ts';
import { encodeLeaseRecords, type LeaseRecord } from '../../formats/mvcc/lease-record.ts';
import { readStoredLeases } from '../../repository/stored-leases.ts';
import type { DeltaEntry, LeaseEntry } from '../../repository/inventory.ts';
import { deltaKey } from '../../repository/keys/object-key.ts';
import { readFileAhead, WriteBehind } from '../../file-io/copy-with-hash.ts';
import { blaming, DamagedObjectError } from '../../base/damaged-object.ts';
import { fetchDeltas } from '../restore/fetch-deltas.ts';
import type { ObjectStore } from '../../storage/common/object-store.ts';
import { checkDeltaObject } from '../verify/check-delta-object.ts';
import type { MergeJob } from './plan-merges.ts';
import { makeScratch } from '../../disk/scratch-directory.ts';

export interface MergeOptions {
  store: ObjectStore;
  /** The parent of the temporary directory, which is deleted afterwards. It needs disk space for the merged delta. */
  scratchDir: string | undefined;
  /** Keys to decrypt deltas. */
  identities?: Identities | undefined;
  /** The recipients with which the result is encrypted. They are required if any input is encrypted. */
  recipients?: Recipients | undefined;
  /** Codec of the result; default: that of the first input. */
  codec?: Codec | undefined;
  /** Default: the codec's own level. */
  compressionLevel?: number | undefined;
  signal?: AbortSignal | undefined;
  onBytes?: (bytes: number) => void;
}

export interface MergedDelta {
  key: string;
  /** `exists` means that another process finished the same merge first. */
  outcome: 'created' | 'exists';
  inputs: number;
  inputBytes: number;
  bytes: number;
  rows: number;
  first: number;
  last: number;
}

/**
 * The number of buffers that are written together. This is enough for four blocks of a delta, because a block consists of three buffers:
 * header, content and padding. Writes are batched, because passing a write to another thread costs as much as hashing a block.
 */
const PARTS_PER_WRITE = 12;

/**
 * Merges several deltas into one delta with the same rows, lease records and observation times. The rows are streamed, and the result is
 * read back and verified. The input deltas are kept, and only garbage collection deletes them. After a crash at any point, the repository
 * is either unchanged or has one more delta.
 *
 * @throws DamagedObjectError naming an input, or the result; EtcdOpsError IDENTITY_MISSING, STORE_..., DISK_FAILED, CANCELLED, PROOF_FAILED
 * for deltas of diverged histories, and CONFIG_INVALID if encrypted deltas would be merged into an unencrypted one.
 */
export async function mergeDeltas(job: MergeJob, options: MergeOptions): Promise<MergedDelta> {
  const { recipients, scratchDir } = options;
  if (recipients === undefined && [...job.inputs, ...job.leases].some(({ encryption }) => encryption !== undefined)) {
    throw new EtcdOpsError('CONFIG_INVALID', {
      message: {
        en: `The deltas ${job.first} to ${job.last} of ${job.cluster} are encrypted, but no recipient (public key) is set to encrypt the merged delta`,
        zh: `${job.cluster} 的增量备份 ${job.first} 至 ${job.last} 已加密，但没有设置用于加密合并结果的接收者（公钥）`,
      },
      remedy: {
        en: 'Specify the same recipients (public keys) that the backups are encrypted with.',
        zh: '请指定与备份相同的接收者。',
      },
    });
  }
  const diverged = await findDivergence(options.store, job.overlaps ?? [], options);
  if (diverged !== undefined) {
    const { keys, revision } = diverged;
    throw new EtcdOpsError('PROOF_FAILED', {
      message: {
        en: `The deltas ${keys.join(' and ')} differ at revision ${revision}, so they are not merged`,
        zh: `${keys.join(' 与 ')} 在 revision ${revision} 处不一致，因此不予合并`,
      },
    });
  }
  await using scratch = await makeScratch(scratchDir);
  return await mergeIn(scratch.path, job, options);
}

/** Writes the merged delta into the temporary directory, uploads it unless an intact copy exists, and verifies the upload. */
async function mergeIn(scratch: string, job: MergeJob, options: MergeOptions): Promise<MergedDelta> {
  const { store, recipients, signal } = options;
  const path = join(scratch, 'merged.delta');
  const merged = await writeMerged(path, scratch, job, options);
  const { facts } = merged;
  const { firstRevision: first, lastRevision: last, lastObservedMs } = facts;
  const encryptionField = recipients === undefined ? {} : { encryption: 'age' as const };
  const name = { cluster: job.cluster, timeline: job.timeline, first, last, lastObservedMs, ...encryptionField };
  const key = deltaKey(name);
  const summary = { key, inputs: job.inputs.length, inputBytes: job.bytes, rows: facts.rowCount, first, last };
  const spoolDir = scratch;
  const existing = await statDelta(store, { ...name, key });
  if (existing !== undefined && (await isIntact(existing, { spoolDir, writtenSha256: facts.sha256 }, options))) {
    return { ...summary, outcome: 'exists', bytes: existing.bytes };
  }
  const signalOption = signal === undefined ? {} : { signal };
  if (recipients === undefined) await store.putFile(key, path, { move: true, ...signalOption });
  else {
    const encrypted = await encryptMerged(path, merged, recipients);
    await store.putStream(key, encrypted, { bytesMax: packedBytesMax(facts.bytes), ...signalOption });
  }
  // Read the merged delta back from the store and verify it. Garbage collection will delete the input deltas, so the stored copy must be
  // intact.
  const stored = (await statDelta(store, { ...name, key }))!;
  try {
    const known = { spoolDir, writtenSha256: facts.sha256 };
    await checkDeltaObject({ store, entry: stored, ...known, identities: options.identities, claims: [], signal });
  } catch (thrown) {
    const error = firstFailure(thrown);
    // Delete a damaged merged delta, because it would otherwise be used instead of its inputs. If an object lock prevents the deletion,
    // ignore that error and report the damage.
    if (error instanceof DamagedObjectError) await store.delete([key]).catch(() => undefined);
    throw error;
  }
  return { ...summary, outcome: 'created', bytes: stored.bytes };
}

/** Encrypts the merged delta with age, and adds the header fields that stay unencrypted. */
async function encryptMerged(
  path: string,
  { facts, contentSha256 }: FinishedDelta,
  recipients: Recipients,
): Promise<AsyncIterable<Buffer>> {
  const [content, lastRevisionDigest] = await Promise.all([
    sealDigest(contentSha256),
    sealDigest(facts.lastRevisionDigest),
  ]);
  const { clusterId, timeline, firstRevision, lastRevision, bytes: plainBytes } = facts;
  const position = { clusterId: clusterId.toString(16), timeline, firstRevision, lastRevision };
  return encryptStage(recipients, { ...position, plainBytes, content, lastRevisionDigest })(readFileAhead(path));
}

async function statDelta(
  store: ObjectStore,
  name: Omit<DeltaEntry, 'bytes' | 'modifiedAtMs'> & { cluster: string },
): Promise<DeltaEntry | undefined> {
  const found = await store.stat(name.key);
  return found === undefined ? undefined : { ...name, bytes: found.bytes, modifiedAtMs: found.modifiedAtMs };
}

/** Verifies a merged delta that is already in the store. Its writer may have been killed, or a bad disk may have damaged it. */
async function isIntact(
  entry: DeltaEntry,
  known: { spoolDir: string; writtenSha256: string },
  { store, identities, signal }: MergeOptions,
): Promise<boolean> {
  try {
    await checkDeltaObject({ store, entry, ...known, identities, claims: [], signal });
    return true;
  } catch (error) {
    if (error instanceof DamagedObjectError) return false;
    throw error;
  }
}

async function writeMerged(
  path: string,
  scratch: string,
  job: MergeJob,
  options: MergeOptions,
): Promise<FinishedDelta> {
  const { store, identities, signal } = options;
  const { inputs: deltas, first, last } = job;
  await using file = await WriteBehind.create(path, { syncBehind: isSyncedBehind(path, { isDurable: false }) });
  // The encoder pushes its output into `parts`. A batch is freed once `file.write` has accepted the next, because it is then written.
  const parts: Buffer[] = [];
  let inFlight: Buffer[] = [];
  const writeParts = async (): Promise<void> => {
    const written = inFlight;
    inFlight = parts.splice(0);
    await file.write(...inFlight);
    for (const part of written) freeBuffer(part);
  };
  const yielder = new Yielder({ signal });
  const leases = new MergedLeases();
  const leaseObjects = await readUnmergedLeases(job, options);
  let encoder: DeltaEncoder | undefined;
  let clusterId: bigint | undefined;
  const fetched = fetchDeltas({
    store,
    deltas,
    spoolDir: scratch,
    identities,
    signal,
    // The delta's SHA-256 need not be verified, because all data that is read from it is covered by the CRCs of its blocks.
    sha256: 'none',
    onBytes: (bytes) => options.onBytes?.(bytes),
  });
  for await (const { entry, reader } of fetched) {
    await blaming(entry.key, async () => {
      encoder ??= newEncoder(reader, options, parts);
      clusterId ??= reader.facts.clusterId;
      requireSameHistory(entry, reader, clusterId);
      // The inputs may overlap, so skip the revisions that are already merged.
      const mergedUpTo = Math.max(first - 1, encoder.lastRevision);
      for await (const block of reader.rowBlocks({ fromRevision: mergedUpTo + 1, toRevision: last, signal })) {
        encoder.addRows(block, block.firstRowAbove(mergedUpTo), block.firstRowAbove(last));
        if (parts.length >= PARTS_PER_WRITE) await writeParts();
        await yielder.tick(block.bytes.length);
      }
      leases.add(await reader.leases());
      // Add the lease objects up to this delta's end after its own records, which keeps the order of capture.
      while ((leaseObjects[0]?.revision ?? Infinity) <= reader.facts.lastRevision) {
        leases.add(leaseObjects.shift()!.records);
      }
      for (const { revision, observedMs } of await reader.times()) {
        if (revision >= first && revision <= last) encoder.addTime(revision, observedMs);
      }
    });
  }
  encoder!.addLeases(leases.records);
  const finished = encoder!.finish();
  const { facts } = finished;
  await writeParts();
  await file.finish(file.bytes);
  if (facts.firstRevision !== first || facts.lastRevision !== last) {
    throw new EtcdOpsError('DELTA_DAMAGED', {
      message: `The merged deltas have revisions ${facts.firstRevision} to ${facts.lastRevision} instead of ${first} to ${last}`,
    });
  }
  return finished;
}

/** Reads the job's lease objects in revision order, except those whose records an input already contains from an earlier merge. */
async function readUnmergedLeases({ leases, inputs }: MergeJob, options: MergeOptions): Promise<LeaseObject[]> {
  const isAlreadyMerged = (entry: LeaseEntry): boolean => inputs.some((input) => foldsIn(input, entry));
  const leaseObjects: LeaseObject[] = [];
  for (const entry of leases) {
    if (!isAlreadyMerged(entry)) leaseObjects.push(await readStoredLeases(options.store, entry, options));
  }
  return leaseObjects;
}

/**
 * Creates the encoder for the merged delta. The encoder takes its epoch from the first input. Merging in several steps therefore gives the
 * same bytes as merging the original deltas in one step.
 */
function newEncoder({ facts }: DeltaReader, options: MergeOptions, parts: Buffer[]): DeltaEncoder {
  const { clusterId, timeline, epoch } = facts;
  const { codec = facts.codec, compressionLevel } = options;
  const level = compressionLevel === undefined ? {} : { compressionLevel };
  const identity = { clusterId, timeline, epoch, codec, ...level };
  const hashesContent = options.recipients !== undefined;
  return new DeltaEncoder(identity, { sink: (part) => void parts.push(part), hashesContent });
}

function requireSameHistory(entry: DeltaEntry, { facts }: DeltaReader, clusterId: bigint): void {
  if (facts.timeline === entry.timeline && facts.clusterId === clusterId) return;
  throw new DamagedObjectError('DELTA_DAMAGED', entry.key, { rule: 'it belongs to another cluster or timeline' });
}

/** Collects lease records in the order in which they were captured. It removes duplicates, because overlapping deltas may share records. */
class MergedLeases {
  readonly records: LeaseRecord[] = [];
  readonly #seen = new Set<string>();

  add(records: readonly LeaseRecord[]): void {
    for (const record of records) {
      const bytes = encodeLeaseRecords([record]).toString('latin1');
      if (this.#seen.has(bytes)) continue;
      this.#seen.add(bytes);
      this.records.push(record);
    }
  }
}
