import { createHash } from 'node:crypto';
import { z } from 'zod';
import { decodeDocument, DOCUMENT_BYTES_MAX, encodeDocument, recordKind } from '../../base/checked-json.ts';
import { idField, textField, timeField } from '../../base/document-fields.ts';
import { lazily } from '../../base/lazily.ts';
import type { ObjectStore } from '../../storage/common/object-store.ts';
import { ENDED_RECORD } from '../end-record.ts';
import { isNoRecord } from '../unusable-record.ts';
import { STANDBY_ID_PREFIX, writerKey } from './writer-record.ts';

/**
 * `fence`: a writer has seen another history alive in this repository, so for it the other's claim does not expire.
 * The services of a fleet share no disk, so the record lies in the store.
 */
const fenceSchema = lazily(() =>
  z.object({
    version: z.literal(1),
    kind: z.literal('fence'),
    /** An order names it, so that an old order lifts no later fence. */
    id: textField(),
    at: timeField(),
    /** The id of the fenced writer's etcd. */
    clusterId: idField(),
    /** That etcd was backed up here before the other one. */
    wasDisplaced: z.boolean(),
  }),
);
export type FenceRecord = z.infer<ReturnType<typeof fenceSchema>>;

const KIND = recordKind('fence record', fenceSchema);

interface FencedWriter {
  cluster: string;
  writer: string;
  signal?: AbortSignal | undefined;
}

/** Earlier versions skip an unknown record with the name of a standby. */
function fenceKey({ cluster, writer }: FencedWriter): string {
  const digest = createHash('sha256').update(`fence ${writer}`).digest('hex');
  return writerKey({ cluster, writer: STANDBY_ID_PREFIX + digest.slice(0, 8) });
}

/** @throws EtcdOpsError STORE_..., CANCELLED. */
export async function readFence(store: ObjectStore, of: FencedWriter): Promise<FenceRecord | undefined> {
  const options = { bytesMax: DOCUMENT_BYTES_MAX, ...(of.signal && { signal: of.signal }) };
  try {
    return decodeDocument(KIND, await store.get(fenceKey(of), options));
  } catch (error) {
    if (isNoRecord(error)) return undefined;
    throw error;
  }
}

/** @throws EtcdOpsError STORE_..., CANCELLED. */
export async function saveFence(store: ObjectStore, of: FencedWriter, fence: FenceRecord): Promise<void> {
  await store.put(fenceKey(of), encodeDocument(KIND, fence), of.signal && { signal: of.signal });
}

/**
 * Overwrites the record first, because the credentials of a writer may not allow a deletion.
 * @throws EtcdOpsError STORE_..., CANCELLED.
 */
export async function liftFence(store: ObjectStore, of: FencedWriter): Promise<void> {
  await store.put(fenceKey(of), ENDED_RECORD, of.signal && { signal: of.signal });
  await store.delete([fenceKey(of)]).catch(() => undefined);
}
