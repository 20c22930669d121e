import { z } from 'zod';
import { encodeDocument, recordKind } from '../../base/checked-json.ts';
import { countField, textField } from '../../base/document-fields.ts';
import { lazily } from '../../base/lazily.ts';
import type { ObjectStore } from '../../storage/common/object-store.ts';
import { readSideRecords, type StoredRecord } from './read-side-records.ts';
import { processField, standbyKeyOf } from './writer-record.ts';

/** The record by which a standby tells the others that it is about to take over. It exists only until that daemon holds the lease. */
const candidateSchema = lazily(() =>
  z.object({
    version: z.literal(1),
    kind: z.literal('candidate'),
    host: textField(),
    process: processField(),
    /** The record expires this long after the store last wrote it. */
    ttlMs: countField(),
  }),
);
export type CandidateRecord = z.infer<ReturnType<typeof candidateSchema>>;

const KIND = recordKind('candidate record', candidateSchema);

/** Returns the key for one attempt to take over. It has the form of a standby's key, so that earlier versions of etcd-ops skip it. */
export function candidateKey(cluster: string, attemptId: string): string {
  return standbyKeyOf(cluster, `candidate ${attemptId}`);
}

export async function putCandidate(
  store: ObjectStore,
  key: string,
  record: CandidateRecord,
  signal: AbortSignal,
): Promise<void> {
  await store.put(key, encodeDocument(KIND, record), { signal });
}

export async function readCandidates(
  store: ObjectStore,
  cluster: string,
  signal: AbortSignal,
): Promise<StoredRecord<CandidateRecord>[]> {
  return await readSideRecords(store, cluster, KIND, { signal });
}
