import { z } from 'zod';
import { decodeDocument, encodeDocument, recordKind } from '../../base/checked-json.ts';
import { countField, idField, revisionField, textField, timeField, timelineField } from '../../base/document-fields.ts';
import { lazily } from '../../base/lazily.ts';

/**
 * A witness is a stored HashKV result of the live cluster: the hash up to `revision` on a member compacted at `compactRevision`.
 * Verification computes the same hash from the backups and compares the two. If the backups lack the history to compute it, the witness is
 * unusable, which does not mean that they are damaged.
 */
export const witnessRecordSchema = lazily(() =>
  z
    .object({
      version: z.literal(1),
      kind: z.literal('witness'),
      cluster: z.string().min(1).max(200),
      timeline: timelineField(),
      clusterId: idField(),
      memberId: idField(),
      etcdVersion: textField(),
      revision: revisionField(),
      /** -1: the member was never compacted. */
      compactRevision: z.union([z.literal(-1), countField()]),
      hash: z.int().min(0).max(0xffff_ffff),
      /** `compaction`: etcd had computed it during a compaction, so the request cost nothing; `scan`: etcd read all rows for it. */
      source: z.enum(['compaction', 'scan']),
      askedAt: timeField(),
    })
    .refine((witness) => witness.compactRevision <= witness.revision, 'compactRevision is above revision'),
);
export type WitnessRecord = z.infer<ReturnType<typeof witnessRecordSchema>>;

const KIND = recordKind('witness', witnessRecordSchema);

/** Encodes a witness deterministically. Throws (a programming error) when a field is missing, invalid or unknown. */
export function encodeWitness(witness: WitnessRecord): Buffer {
  return encodeDocument(KIND, witness);
}

/** @throws EtcdOpsError MANIFEST_DAMAGED naming the rule. */
export function decodeWitness(bytes: Uint8Array): WitnessRecord {
  return decodeDocument(KIND, bytes);
}
