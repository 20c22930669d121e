import { EtcdOpsError } from '../../base/errors.ts';
import { Yielder } from '../../base/yielding.ts';
import { BoltFile } from '../../formats/bolt/bolt-file.ts';
import { hashKV } from '../../formats/mvcc/hash-kv.ts';
import { readStoreRevisions, ROW_BUCKET } from '../../formats/mvcc/store-info.ts';
import { markSupersededRows } from '../../formats/mvcc/superseded-rows.ts';
import type { ProofComparison } from '../../repository/proofs/proof-record.ts';

/** A HashKV result that a database restored from a chain must reproduce. */
export interface ExpectedHash {
  /** The source of the hash: a later `full`, the running `cluster`, or a `witness`. */
  with: ProofComparison['with'];
  /** The key of the full snapshot or of the witness. */
  key?: string;
  revision: number;
  compactRevision: number;
  hash: number;
}

/**
 * Checks whether a HashKV result can be compared with a backup chain. The chain must reach the revision of the hash. The chain's compact
 * revision must not be higher than that of the hashed database.
 * @returns the reason why they cannot be compared, or undefined if they can.
 */
export function unusableReason(
  expected: Pick<ExpectedHash, 'revision' | 'compactRevision'>,
  chain: { compactRevision: number; to: number },
): string | undefined {
  if (expected.revision > chain.to) return `the chain ends at revision ${chain.to}`;
  if (expected.compactRevision < chain.compactRevision) {
    return `it was computed by a store compacted at ${expected.compactRevision}, and the chain begins with one compacted at ${chain.compactRevision}`;
  }
  return undefined;
}

/**
 * Compares an expected HashKV result with the hash of a restored database. If the two cannot be compared, the outcome is `unusable`, which
 * does not mean that the database is wrong. formats/mvcc/superseded-rows.ts explains how etcd hashes a database without keys.
 */
export async function compareHash(
  file: BoltFile,
  expected: ExpectedHash,
  signal?: AbortSignal,
): Promise<ProofComparison> {
  const { revision, compactRevision } = expected;
  const common: Omit<ProofComparison, 'outcome'> = {
    with: expected.with,
    ...(expected.key === undefined ? {} : { key: expected.key }),
    revision,
    compactRevision,
    expected: expected.hash,
  };
  const revisions = readStoreRevisions(file);
  const reason = unusableReason(expected, { compactRevision: revisions.compactRevision, to: revisions.revision });
  if (reason !== undefined) return { ...common, outcome: 'unusable', reason };
  const { hash: found } = await hashKV(file, { revision, compactRevision, signal });
  if (found === expected.hash) return { ...common, found, outcome: 'equal' };
  if (!(await hasLiveKeys(file, revision, signal))) {
    const why = 'no key existed at its revision, so the hash of etcd depends on what its compaction left';
    return { ...common, found, outcome: 'unusable', reason: why };
  }
  const rule = `HashKV is ${found}, and must be ${expected.hash}`;
  return { ...common, found, outcome: 'different', reason: rule };
}

/**
 * Computes the HashKV of a full snapshot at its last revision, for comparison with a restore from the backups before that snapshot.
 * `compactRevision` must not be below the snapshot's own compact revision.
 */
export async function hashOfFull(
  path: string,
  key: string,
  options: { compactRevision: number; signal?: AbortSignal | undefined },
): Promise<ExpectedHash> {
  using file = BoltFile.open(path);
  const { hash, revision, compactRevision } = await hashKV(file, options);
  return { with: 'full', key, revision, compactRevision, hash };
}

async function hasLiveKeys(file: BoltFile, revision: number, signal: AbortSignal | undefined): Promise<boolean> {
  const bucket = file.bucket(ROW_BUCKET);
  if (bucket === undefined) throw new EtcdOpsError('MVCC_DAMAGED', { message: `${file.path} has no bucket of rows` });
  // Simulate a compaction at `revision`. Any row that it would not remove belongs to a live key.
  const range = { compactRevision: revision, revision };
  const { superseded } = await markSupersededRows(bucket, range, new Yielder({ signal }));
  return !superseded.allMarked;
}
