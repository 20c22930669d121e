import { z } from 'zod';
import { decodeDocument, encodeDocument, type DocumentKind } from '../../base/checked-json.ts';
import { countField, idField, revisionField, timelineField } from '../../base/document-fields.ts';
import { FINGERPRINT, RECIPIENTS_MAX } from './recipients.ts';
import { SEALED_DIGEST } from './sealed-digest.ts';
import { lazily } from '../../base/lazily.ts';

/**
 * The schema of a "sealed" digest, which is a salted scrypt hash of a digest. It can be compared with a known digest, but makes guessing
 * the encrypted content expensive.
 */
const sealedField = lazily(() => z.string().regex(SEALED_DIGEST));

/**
 * The unencrypted metadata of a delta. It contains only what a daemon needs to resume capturing after that delta without having the private
 * key.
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
     * The hash of the delta's content (`deltaContentSha256`), sealed with scrypt. It shows whether a delta from another uploader has the
     * same content.
     */
    content: sealedField(),
    /**
     * The RevisionDigest of the rows of `lastRevision`, sealed with scrypt. It shows whether the cluster's history continues from this
     * delta.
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
