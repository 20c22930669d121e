import { createHash } from 'node:crypto';
import { promisify } from 'node:util';
import { gunzipSync, gzip } from 'node:zlib';
import {
  blaming,
  decryptBuffer,
  encryptBuffer,
  EtcdOpsError,
  lazily,
  summaryKey,
  type ObjectStore,
  type OpenDeltaOptions,
  type Recipients,
  type SummaryEntry,
} from '@etcd-ops/core';
import { z } from 'zod';
import { CREATION_BYTES, emptySummary, isEmptySummary, type ChangeSummary, type KeyEvent } from './change-summary.ts';

/** The first bytes of a stored summary. docs/internals/FORMAT.md describes the format under "Summary of deletions". */
const MAGIC = Buffer.from('\x89EOS\r\n\x1a\n', 'latin1');
const VERSION = 1;
/** The header has `MAGIC`, the version at offset 8, and the length of the gzipped JSON document at offset 12. */
const HEADER_BYTES = 16;
const SHA256_BYTES = 32;
/** The size limit for a stored summary, and for its JSON document after decompression. */
const BYTES_MAX = 256 * 1024 * 1024;

const documentSchema = lazily(() =>
  z.object({
    timeline: z.int(),
    first: z.int(),
    last: z.int(),
    registries: z.array(z.string()),
    tombstones: z.array(z.tuple([z.int(), z.array(z.string())])),
    writes: z.array(
      z.object({
        revision: z.int(),
        key: z.string(),
        created: z.int(),
        lease: z
          .string()
          .regex(/^-?\d{1,19}$/)
          .optional(),
        lifecycle: z
          .object({
            uid: z.string(),
            ownerUids: z.array(z.string()),
            hasController: z.boolean(),
            isBeingDeleted: z.boolean(),
            releaseName: z.string().optional(),
            isHook: z.boolean().optional(),
            isDisposable: z.boolean().optional(),
          })
          .optional(),
      }),
    ),
    times: z.array(z.tuple([z.int(), z.number(), z.number(), z.boolean()])),
  }),
);
type SummaryDocument = z.infer<ReturnType<typeof documentSchema>>;

export interface PutSummaryOptions {
  cluster: string;
  timeline: number;
  recipients?: Recipients | undefined;
  signal?: AbortSignal | undefined;
}

/**
 * Uploads a summary. The call also succeeds if the store already has a summary of the same range.
 * @throws EtcdOpsError STORE_..., CANCELLED.
 */
export async function putSummary(
  store: ObjectStore,
  summary: ChangeSummary,
  { cluster, timeline, recipients, signal }: PutSummaryOptions,
): Promise<SummaryEntry> {
  const plain = await encodeSummary(summary, timeline);
  const stored = recipients === undefined ? plain : await encryptBuffer(plain, recipients);
  const { first, last } = summary;
  const name = { timeline, first, last, isEmpty: isEmptySummary(summary), isEncrypted: recipients !== undefined };
  const key = summaryKey(cluster, name);
  await store.put(key, stored, { ifAbsent: true, ...(signal && { signal }) });
  return { ...name, key, bytes: stored.length };
}

/**
 * Reads, decrypts and decodes a stored summary of deletions.
 * @throws DamagedObjectError; EtcdOpsError IDENTITY_MISSING, STORE_..., CANCELLED.
 */
export async function readSummary(
  store: ObjectStore,
  entry: SummaryEntry,
  { identities, signal }: OpenDeltaOptions,
): Promise<ChangeSummary> {
  // The object's name already says that it is empty, so it is not downloaded.
  if (entry.isEmpty) return emptySummary(entry.first, entry.last);
  // `blaming` attributes any damage to this object.
  return await blaming(entry.key, async () => {
    const stored = await store.get(entry.key, { bytesMax: BYTES_MAX, ...(signal && { signal }) });
    return decodeSummary(entry.isEncrypted ? await decryptBuffer(entry.key, stored, identities) : stored, entry);
  });
}

async function encodeSummary(summary: ChangeSummary, timeline: number): Promise<Buffer> {
  const { first, last, events, times, creations, registries } = summary;
  const tombstones = new Map<number, string[]>();
  for (const { revision, key, write } of events) {
    // Groups the tombstones by revision. `push` is skipped, and yields undefined, if the revision has no list yet.
    if (write === undefined && tombstones.get(revision)?.push(key) === undefined) tombstones.set(revision, [key]);
  }
  const document: SummaryDocument = {
    timeline,
    first,
    last,
    registries,
    tombstones: [...tombstones],
    writes: events.flatMap(({ revision, key, write }) =>
      write === undefined
        ? []
        : [{ revision, key, ...write, lease: write.lease === 0n ? undefined : String(write.lease) }],
    ),
    times: [...times].map(([revision, { ms, earliestMs = 0, isClose }]) => [revision, ms, earliestMs, isClose]),
  };
  const packed = await promisify(gzip)(JSON.stringify(document), { level: 1 });
  const header = Buffer.alloc(HEADER_BYTES);
  MAGIC.copy(header);
  header.writeUInt32LE(VERSION, 8);
  header.writeUInt32LE(packed.length, 12);
  const sha256 = createHash('sha256').update(header).update(packed).update(creations).digest();
  return Buffer.concat([header, packed, creations, sha256]);
}

function decodeSummary(bytes: Buffer, name: SummaryEntry): ChangeSummary {
  const body = bytes.subarray(0, -SHA256_BYTES);
  if (body.length < HEADER_BYTES || !body.subarray(0, MAGIC.length).equals(MAGIC)) {
    throw damaged('it is not a summary of deletions');
  }
  if (!createHash('sha256').update(body).digest().equals(bytes.subarray(-SHA256_BYTES))) {
    throw damaged('its SHA-256 checksum does not match');
  }
  if (body.readUInt32LE(8) !== VERSION) throw damaged(`its version ${body.readUInt32LE(8)} is unknown`);
  const documentEnd = HEADER_BYTES + body.readUInt32LE(12);
  if (documentEnd > body.length || (body.length - documentEnd) % CREATION_BYTES !== 0) {
    throw damaged('the lengths in its header do not match its size');
  }
  const { timeline, first, last, registries, tombstones, writes, times } = parseDocument(
    body.subarray(HEADER_BYTES, documentEnd),
  );
  if (timeline !== name.timeline || first !== name.first || last !== name.last) {
    throw damaged('its content belongs to another object name');
  }
  const events: KeyEvent[] = [
    ...writes.map(({ revision, key, created, lease = '0', lifecycle }) => ({
      revision,
      key,
      write: { created, lease: BigInt(lease), lifecycle },
    })),
    ...tombstones.flatMap(([revision, keys]) => keys.map((key) => ({ revision, key }))),
  ];
  return {
    first,
    last,
    events,
    times: new Map(times.map(([revision, ms, earliestMs, isClose]) => [revision, { ms, earliestMs, isClose }])),
    creations: body.subarray(documentEnd),
    registries,
  };
}

function parseDocument(packed: Buffer): SummaryDocument {
  try {
    return documentSchema().parse(JSON.parse(gunzipSync(packed, { maxOutputLength: BYTES_MAX }).toString()));
  } catch {
    throw damaged('its document cannot be read');
  }
}

function damaged(message: string): EtcdOpsError {
  return new EtcdOpsError('OBJECT_DAMAGED', { message });
}
