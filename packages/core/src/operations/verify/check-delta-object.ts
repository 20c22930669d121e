import { digestFits } from '../../formats/encryption/sealed-digest.ts';
import type { Identities } from '../../formats/encryption/identities.ts';
import type { DeltaEntry } from '../../repository/inventory.ts';
import { blaming, DamagedObjectError } from '../../base/damaged-object.ts';
import { fetchDeltas, type DeltaMemory } from '../restore/fetch-deltas.ts';
import type { ObjectStore } from '../../storage/common/object-store.ts';
import { digestOfRevisionIn, digestOfSpan } from '../../formats/delta/delta-digest.ts';
import type { RevisionSpan } from './edge-span.ts';

export interface CheckDeltaOptions {
  store: ObjectStore;
  entry: DeltaEntry;
  /** Keys to decrypt objects; without them, encrypted objects are not read. */
  identities?: Identities | undefined;
  /** Directory for a delta that is too large for memory; must exist. */
  spoolDir: string;
  /** The digests that other objects recorded for revisions in this delta. */
  claims: readonly DigestClaim[];
  /** The revisions of this delta that other deltas also contain. */
  shared?: Iterable<RevisionSpan> | undefined;
  /**
   * The SHA-256 that was computed when the delta was written, if the caller knows it. If the checksum at the end of the stored delta equals
   * this value, the SHA-256 is not recomputed. Verifying the CRCs is then enough, because they cover every byte except that checksum.
   */
  writtenSha256?: string | undefined;
  /** Buffers that consecutive checks share. */
  memory?: DeltaMemory | undefined;
  signal?: AbortSignal | undefined;
}

/** The digest of one revision's rows, as recorded by another backup object. */
export interface DigestClaim {
  revision: number;
  /** The recorded digest. If the object that recorded it is encrypted, the digest is sealed. `digestFits` can compare both forms. */
  digest: string;
  /** The key of the backup object that recorded the digest. */
  key: string;
}

export interface CheckedDelta {
  lastRevisionDigest: string;
  clusterId: bigint;
  /** The digests that other objects recorded, and that do not match this delta's changes. */
  contradicted: DigestClaim[];
  /** The digests of this delta's changes in the revision ranges that other deltas also contain. */
  shared: { span: RevisionSpan; digest: string }[];
}

/**
 * Reads and verifies a whole delta: its checksums, every block, the order of its revisions, and its totals, leases and times. It also
 * computes the digests of the revisions that the delta shares with other deltas.
 * @throws DamagedObjectError naming the delta.
 */
export async function checkDeltaObject(options: CheckDeltaOptions): Promise<CheckedDelta> {
  const { store, entry, spoolDir, identities, claims, shared = [], writtenSha256, memory, signal } = options;
  for await (const { reader } of fetchDeltas({
    store,
    deltas: [entry],
    spoolDir,
    fetchersMax: 1,
    identities,
    memory,
    sha256: writtenSha256 === undefined ? 'all' : 'none',
    signal,
  })) {
    return await blaming(entry.key, async () => {
      const { timeline, clusterId, lastRevisionDigest } = reader.facts;
      if (timeline !== entry.timeline) {
        throw new DamagedObjectError('DELTA_DAMAGED', entry.key, { rule: 'it belongs to another timeline' });
      }
      const isSha256Verified = writtenSha256 === undefined || writtenSha256 === reader.facts.sha256;
      await reader.verify({ hash: !isSha256Verified, signal });
      const contradicted: DigestClaim[] = [];
      for (const claim of claims) {
        const digest = await digestOfRevisionIn(reader, claim.revision, signal);
        if (!digestFits(claim.digest, digest.hex())) contradicted.push(claim);
      }
      const digests: CheckedDelta['shared'] = [];
      for (const span of shared) digests.push({ span, digest: await digestOfSpan(reader, span, signal) });
      return { lastRevisionDigest, clusterId, contradicted, shared: digests };
    });
  }
  throw new DamagedObjectError('STORE_NOT_FOUND', entry.key, { rule: 'it does not exist' });
}
