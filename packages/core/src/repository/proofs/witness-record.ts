import { z } from 'zod';
import { decodeDocument, encodeDocument, recordKind } from '../../base/checked-json.ts';
import { countField, idField, revisionField, textField, timeField, timelineField } from '../../base/document-fields.ts';
import { lazily } from '../../base/lazily.ts';

/**
 * A `witness` record is a HashKV result from the live cluster: the hash up to `revision` on a member that was compacted at
 * `compactRevision`. A test restore computes the same hash from the backups, and compares the two. If the backups do not have enough
 * history to compute the hash, the record is unusable, which does not mean that the backups are damaged.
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
      /**
       * How etcd obtained the hash. With `compaction`, it reused the hash from a compaction, at no extra cost. With `scan`, it read all
       * rows.
       */
      source: z.enum(['compaction', 'scan']),
      askedAt: timeField(),
    })
    .refine((witness) => witness.compactRevision <= witness.revision, 'compactRevision is above revision'),
);
export type WitnessRecord = z.infer<ReturnType<typeof witnessRecordSchema>>;

const KIND = recordKind('witness', witnessRecordSchema);

/** Encodes a witness deterministically. A missing, invalid or unknown field is a programming error, and throws. */
export function encodeWitness(witness: WitnessRecord): Buffer {
  return encodeDocument(KIND, witness);
}

/** @throws EtcdOpsError MANIFEST_DAMAGED, which names the failed check. */
export function decodeWitness(bytes: Uint8Array): WitnessRecord {
  return decodeDocument(KIND, bytes);
}
