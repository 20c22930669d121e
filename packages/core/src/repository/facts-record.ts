import { z } from 'zod';
import { decodeDocument, encodeDocument, recordKind } from '../base/checked-json.ts';
import { countField, idField, revisionField, timeField, timelineField } from '../base/document-fields.ts';
import { lazily } from '../base/lazily.ts';
import { decodeClusterName, encodeClusterName } from './keys/cluster-name.ts';
import { digits, REVISION_DIGITS, TIME_DIGITS, TIMELINE_DIGITS } from './keys/key-digits.ts';

/** The maximum number of samples in a record, which keeps it far below the size limit of stored JSON documents. */
export const FACT_SAMPLES_MAX = 2_000;

/** `--quota-backend-bytes` in effect; -1: the quota is switched off. */
export const quotaField = lazily(() => z.union([z.literal(-1), z.int().min(1).max(Number.MAX_SAFE_INTEGER)]));

/**
 * A facts record holds periodic samples of one member's compact revision and database size. These values cannot be derived from the
 * backed-up changes.
 */
export const factsRecordSchema = lazily(() =>
  z.object({
    version: z.literal(1),
    kind: z.literal('facts'),
    cluster: z.string().min(1).max(200),
    timeline: timelineField(),
    memberId: idField(),
    /** The backend quota, if the member reported it. */
    quotaBytes: quotaField().exactOptional(),
    /** The samples, oldest first. */
    samples: z
      .array(
        z
          .object({
            at: timeField(),
            revision: revisionField(),
            /** -1: the member was never compacted. */
            compactRevision: z.union([z.literal(-1), countField()]),
            databaseBytes: countField(),
          })
          .refine((sample) => sample.compactRevision <= sample.revision, 'compactRevision is above revision'),
      )
      .min(1)
      .max(FACT_SAMPLES_MAX),
  }),
);
export type FactsRecord = z.infer<ReturnType<typeof factsRecordSchema>>;
export type FactSample = FactsRecord['samples'][number];

const KIND = recordKind('record of facts', factsRecordSchema);

/** Returns the object key and the bytes for a facts record. The encoding is deterministic. */
export function encodeFacts(record: FactsRecord): { key: string; body: Buffer } {
  const body = encodeDocument(KIND, record);
  const [first, last] = [record.samples[0]!, record.samples.at(-1)!];
  const name = [
    digits(first.revision, REVISION_DIGITS),
    digits(last.revision, REVISION_DIGITS),
    digits(Date.parse(last.at), TIME_DIGITS),
  ].join('-');
  const folder = `${encodeClusterName(record.cluster)}/t${digits(record.timeline, TIMELINE_DIGITS)}/facts`;
  return { key: `${folder}/${name}.json`, body };
}

/** @throws EtcdOpsError MANIFEST_DAMAGED, which names the failed check. */
export function decodeFacts(bytes: Uint8Array): FactsRecord {
  return decodeDocument(KIND, bytes);
}

/** The information in the object name of a facts record. */
export interface FactsEntry {
  key: string;
  timeline: number;
  /** Revisions of the first and the last sample. */
  first: number;
  last: number;
}

export type ParsedFactsKey = { kind: 'facts'; cluster: string } & Omit<FactsEntry, 'key'>;

const FACTS = /^([^/]+)\/t(\d{8})\/facts\/(\d{20})-(\d{20})-\d{13}\.json$/;

/** Parses `<cluster>/t<timeline>/facts/<first>-<last>-<ms of the last sample>.json`; undefined for every other key. */
export function parseFactsKey(key: string): ParsedFactsKey | undefined {
  const found = FACTS.exec(key);
  if (found === null) return undefined;
  const cluster = decodeClusterName(found[1]!);
  const [timeline, first, last] = [Number(found[2]), Number(found[3]), Number(found[4])];
  const isPossible = timeline > 0 && first > 0 && first <= last && last <= Number.MAX_SAFE_INTEGER;
  return cluster === undefined || !isPossible ? undefined : { kind: 'facts', cluster, timeline, first, last };
}
