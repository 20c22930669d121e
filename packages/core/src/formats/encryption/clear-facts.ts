import { z } from 'zod';
import { decodeDocument, encodeDocument, type DocumentKind } from '../../base/checked-json.ts';
import { countField, idField, revisionField, timelineField } from '../../base/document-fields.ts';
import { FINGERPRINT, RECIPIENTS_MAX } from './recipients.ts';
import { SEALED_DIGEST } from './sealed-digest.ts';
import { lazily } from '../../base/lazily.ts';

/** A sealed digest can be compared with a known digest, but guessing the content from it costs one run of scrypt for each guess. */
const sealedField = lazily(() => z.string().regex(SEALED_DIGEST));

/**
 * The unencrypted metadata of an encrypted delta. It lets a daemon without the private key resume capturing changes after that delta, and
 * contains nothing more.
 */
const deltaFactsSchema = lazily(() =>
  z.object({
    clusterId: idField(),
    timeline: timelineField(),
    firstRevision: revisionField(),
    lastRevision: revisionField(),
    /** Size of the delta before encryption. */
    plainBytes: countField(),
    /**
     * The hash of the delta's content (`deltaContentSha256`), hashed again with salted scrypt. An uploader compares it to find out whether
     * a delta that another uploader stored has the same content as its own.
     */
    content: sealedField(),
    /**
     * The digest of the rows in `lastRevision`, sealed. Comparing it with etcd's changes at that revision shows whether the cluster's
     * history continues from this delta.
     */
    lastRevisionDigest: sealedField(),
  }),
);

/**
 * The unencrypted metadata of an encrypted object. It is stored in the age header as a custom stanza, which every age implementation
 * ignores. A reader with the private key can authenticate the metadata through the header's MAC. Other readers can still detect damage
 * through the metadata's own checksum.
 */
export const clearFactsSchema = lazily(() =>
  z.object({
    version: z.literal(1),
    /** Fingerprints of the recipients to which the object was encrypted. */
    recipients: z.array(z.string().regex(FINGERPRINT)).min(1).max(RECIPIENTS_MAX),
    delta: deltaFactsSchema().exactOptional(),
  }),
);

export type ClearFacts = z.infer<ReturnType<typeof clearFactsSchema>>;
export type ClearDeltaFacts = NonNullable<ClearFacts['delta']>;

const KIND: DocumentKind<ClearFacts> = {
  name: 'clear part of an encrypted object',
  version: 1,
  schema: clearFactsSchema,
  damage: 'OBJECT_DAMAGED',
};

export function encodeClearFacts(facts: ClearFacts): Buffer {
  return encodeDocument(KIND, facts);
}

/** @throws EtcdOpsError OBJECT_DAMAGED with the failed check. */
export function decodeClearFacts(bytes: Uint8Array): ClearFacts {
  return decodeDocument(KIND, bytes);
}
