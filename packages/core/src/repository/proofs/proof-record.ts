import { z } from 'zod';
import { decodeDocument, encodeDocument, recordKind } from '../../base/checked-json.ts';
import {
  countField,
  revisionField,
  sha256Field,
  textField,
  timeField,
  timelineField,
} from '../../base/document-fields.ts';
import { lazily } from '../../base/lazily.ts';

/**
 * The two kinds of verification. `edge` is an edge proof, which compares the rows in a full snapshot with the deltas before it. `chain` is
 * a test restore, which rebuilds the database from a snapshot and its deltas, and hashes it as etcd does.
 */
export const PROOF_KINDS = ['edge', 'chain'] as const;
export type ProofKind = (typeof PROOF_KINDS)[number];

/** `open` means inconclusive: the verification found no error, but could not confirm the backup either. `problem` says what was missing. */
export const PROOF_VERDICTS = ['ok', 'failed', 'open'] as const;
export type ProofVerdict = (typeof PROOF_VERDICTS)[number];

const hashField = lazily(() => z.int().min(0).max(0xffff_ffff));
const compactField = lazily(() => z.union([z.literal(-1), countField()]));
const reasonField = lazily(() => z.string().min(1).max(2_000));
const keyField = lazily(() => z.string().min(1).max(1_000));

/** Two hashes that must be equal at the same revision, or the reason why they cannot be compared. */
const comparisonField = lazily(() =>
  z.object({
    with: z.enum(['full', 'witness', 'cluster']),
    /** The key of the backup object that the test restore was compared with. It is absent for a comparison with the running cluster. */
    key: keyField().exactOptional(),
    revision: revisionField(),
    compactRevision: compactField(),
    /** The expected HashKV, which comes from the object named by `key` or from the running cluster. */
    expected: hashField(),
    /** The HashKV of the database that the test restore built. It is absent if it was not computed. */
    found: hashField().exactOptional(),
    outcome: z.enum(['equal', 'different', 'unusable']),
    reason: reasonField().exactOptional(),
  }),
);
export type ProofComparison = z.infer<ReturnType<typeof comparisonField>>;

/** The first difference between a full snapshot and the deltas before it. */
const differenceField = lazily(() =>
  z.object({
    revision: revisionField(),
    rule: reasonField(),
    /** The delta that contains the revision. */
    delta: keyField().exactOptional(),
    /**
     * `fullDigest` is the digest of this revision's changes in the snapshot, and the next field is the same digest for the delta. A digest
     * is null if that object has no changes for the revision.
     */
    fullDigest: sha256Field().nullable(),
    deltaDigest: sha256Field().nullable(),
  }),
);
export type ProofDifference = z.infer<ReturnType<typeof differenceField>>;

/** The result of a restore with default options, and whether a cluster can start from it. */
export const proofOutcomeSchema = lazily(() =>
  z.object({
    revision: revisionField(),
    databaseBytes: countField(),
    /** The backend quota. It is absent if the quota is switched off. */
    quotaBytes: countField().exactOptional(),
    /** Set if the backups record no quota, so that etcd's default is assumed. */
    isQuotaAssumed: z.literal(true).exactOptional(),
    /** Set if an etcd started from the restored database and accepted a write. */
    recovery: z
      .object({
        etcdVersion: textField(),
        restoreMs: countField(),
        /** The time from the start of the restore until the first write succeeded. */
        recoveryMs: countField(),
        /** Set if the custom check that the operator configured has passed. */
        isChecked: z.literal(true).exactOptional(),
      })
      .exactOptional(),
    /** Why the test restore did not start etcd on the restored database, although an etcd binary is installed. */
    notRehearsed: reasonField().exactOptional(),
    failure: z.object({ step: z.enum(['quota', 'boot', 'write', 'check']), problem: reasonField() }).exactOptional(),
  }),
);
export type ProofOutcome = z.infer<ReturnType<typeof proofOutcomeSchema>>;

/** The result of one verification. It is written once, as a separate object, because manifests never change. */
export const proofRecordSchema = lazily(() =>
  z.object({
    version: z.literal(1),
    kind: z.literal('proof'),
    proof: z.enum(PROOF_KINDS),
    verdict: z.enum(PROOF_VERDICTS),
    cluster: z.string().min(1).max(200),
    timeline: timelineField(),
    /** The full snapshot that was checked for consistency, or from which the test restore started. */
    full: keyField(),
    /**
     * The range of revisions that was verified, including `from` and `to`. For a test restore, these are the revisions that the snapshot
     * and its deltas can restore. The range is empty if `to` is below `from`.
     */
    from: countField(),
    to: countField(),
    provedAt: timeField(),
    durationMs: countField(),
    deltas: countField(),
    rows: countField(),
    rowBytes: countField(),
    /** For a test restore: the time until its database was synced to disk, and the bytes that it downloaded and wrote. */
    restoreMs: countField().exactOptional(),
    bytesFetched: countField().exactOptional(),
    databaseBytes: countField().exactOptional(),
    /** The hash comparisons of a test restore. */
    comparisons: z.array(comparisonField()).max(1_000).exactOptional(),
    /**
     * For a test restore that passed: the highest revision that a hash from the cluster confirmed. Older versions of etcd-ops did not
     * record it.
     */
    provenTo: revisionField().exactOptional(),
    /**
     * The result of trying to recover a cluster from the backups. It is set only for the test restore with the newest verified state. If
     * the recovery fails, the test restore fails too.
     */
    outcome: proofOutcomeSchema().exactOptional(),
    /** For an inconclusive result: set if this process could not read the objects, for example because it had no decryption key. */
    isUnreadable: z.literal(true).exactOptional(),
    /** For a failed test restore: the object that could not be read, and its size at that time. */
    damaged: z.object({ key: keyField(), bytes: countField() }).exactOptional(),
    /** The first difference that a failed edge proof found. */
    difference: differenceField().exactOptional(),
    /** For a failed edge proof: the deltas that were compared. */
    deltaKeys: z.array(keyField()).max(10_000).exactOptional(),
    /**
     * The number of leases whose TTL differs between the deltas and the snapshot. A difference is worth investigating, but does not affect
     * keys or values.
     */
    leasesDiffering: countField().exactOptional(),
    /** Why the verification failed or was inconclusive. */
    problem: reasonField().exactOptional(),
    /** The worker that ran the verification. */
    worker: textField().exactOptional(),
  }),
);
export type ProofRecord = z.infer<ReturnType<typeof proofRecordSchema>>;

const KIND = recordKind('proof record', proofRecordSchema);

/** Encodes a verification result deterministically. A missing, invalid or unknown field is a programming error, and throws. */
export function encodeProofRecord(record: ProofRecord): Buffer {
  return encodeDocument(KIND, record);
}

/** @throws EtcdOpsError MANIFEST_DAMAGED, which names the failed check. */
export function decodeProofRecord(bytes: Uint8Array): ProofRecord {
  return decodeDocument(KIND, bytes);
}

export interface StoredProof {
  key: string;
  record: ProofRecord;
}
