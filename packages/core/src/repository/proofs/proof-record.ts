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

/** `edge`: compares the rows of a full with those of the deltas before it. `chain`: rebuilds a chain and hashes it as etcd does. */
export const PROOF_KINDS = ['edge', 'chain'] as const;
export type ProofKind = (typeof PROOF_KINDS)[number];

/** `open`: found no contradiction, but could not prove anything either; `problem` says what was missing. */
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
    /** Key of the object on the other side; absent for the cluster itself. */
    key: keyField().exactOptional(),
    revision: revisionField(),
    compactRevision: compactField(),
    /** HashKV of the other side. */
    expected: hashField(),
    /** HashKV of the rebuilt chain; absent when it was not computed. */
    found: hashField().exactOptional(),
    outcome: z.enum(['equal', 'different', 'unusable']),
    reason: reasonField().exactOptional(),
  }),
);
export type ProofComparison = z.infer<ReturnType<typeof comparisonField>>;

/** The first difference between a full and the deltas before it. */
const differenceField = lazily(() =>
  z.object({
    revision: revisionField(),
    rule: reasonField(),
    /** The delta that contains the revision. */
    delta: keyField().exactOptional(),
    /** RevisionDigest of the revision's rows in the full and in the delta; null where there are none. */
    fullDigest: sha256Field().nullable(),
    deltaDigest: sha256Field().nullable(),
  }),
);
export type ProofDifference = z.infer<ReturnType<typeof differenceField>>;

/** What a restore with default options gives, and whether a cluster can start from it. */
const outcomeField = lazily(() =>
  z.object({
    revision: revisionField(),
    databaseBytes: countField(),
    /** The backend quota. It is absent if the quota is switched off. */
    quotaBytes: countField().exactOptional(),
    /** The backups record no quota, so this is etcd's default. */
    isQuotaAssumed: z.literal(true).exactOptional(),
    /** An etcd started from the database and took a write. */
    recovery: z
      .object({
        etcdVersion: textField(),
        restoreMs: countField(),
        /** From the start of the restore until the first write succeeded. */
        recoveryMs: countField(),
        /** The operator's own check passed. */
        isChecked: z.literal(true).exactOptional(),
      })
      .exactOptional(),
    /** Why no etcd was started, although one is installed. */
    notRehearsed: reasonField().exactOptional(),
    failure: z.object({ step: z.enum(['quota', 'boot', 'write', 'check']), problem: reasonField() }).exactOptional(),
  }),
);
export type ProofOutcome = z.infer<ReturnType<typeof outcomeField>>;

/** The result of one proof. Written once, in a separate object, because manifests never change. */
export const proofRecordSchema = lazily(() =>
  z.object({
    version: z.literal(1),
    kind: z.literal('proof'),
    proof: z.enum(PROOF_KINDS),
    verdict: z.enum(PROOF_VERDICTS),
    cluster: z.string().min(1).max(200),
    timeline: timelineField(),
    /** The full whose edge was compared, or with which the chain begins. */
    full: keyField(),
    /** The compared revisions, both inclusive; for a chain, those that it restores. `to` below `from`: none. */
    from: countField(),
    to: countField(),
    provedAt: timeField(),
    durationMs: countField(),
    deltas: countField(),
    rows: countField(),
    rowBytes: countField(),
    /** For a chain: duration of the restore until its database was durable, and the bytes that it fetched and wrote. */
    restoreMs: countField().exactOptional(),
    bytesFetched: countField().exactOptional(),
    databaseBytes: countField().exactOptional(),
    /** The hash comparisons of a chain proof. */
    comparisons: z.array(comparisonField()).max(1_000).exactOptional(),
    /** For a chain that is `ok`: the highest revision that the cluster confirmed. Absent in older records. */
    provenTo: revisionField().exactOptional(),
    /** For the chain of the last state that was verified. Its failure fails the proof. */
    outcome: outcomeField().exactOptional(),
    /** For an open proof: its objects could not be read here, such as without a key. */
    isUnreadable: z.literal(true).exactOptional(),
    /** For a failed chain: the object that could not be read, and its size then. */
    damaged: z.object({ key: keyField(), bytes: countField() }).exactOptional(),
    /** The first difference that a failed edge proof found. */
    difference: differenceField().exactOptional(),
    /** For a failed edge: the deltas that were compared. */
    deltaKeys: z.array(keyField()).max(10_000).exactOptional(),
    /** Number of leases whose TTL differs between the deltas and the full: worth a check, but no row is wrong. */
    leasesDiffering: countField().exactOptional(),
    /** Why it failed or is open. */
    problem: reasonField().exactOptional(),
    /** The worker that made the proof. */
    worker: textField().exactOptional(),
  }),
);
export type ProofRecord = z.infer<ReturnType<typeof proofRecordSchema>>;

const KIND = recordKind('proof record', proofRecordSchema);

/** Encodes a proof deterministically. Throws (a programming error) when a field is missing, invalid or unknown. */
export function encodeProofRecord(record: ProofRecord): Buffer {
  return encodeDocument(KIND, record);
}

/** @throws EtcdOpsError MANIFEST_DAMAGED naming the rule. */
export function decodeProofRecord(bytes: Uint8Array): ProofRecord {
  return decodeDocument(KIND, bytes);
}

export interface StoredProof {
  key: string;
  record: ProofRecord;
}
