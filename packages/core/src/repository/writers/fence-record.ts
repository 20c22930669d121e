import { z } from 'zod';
import { decodeDocument, DOCUMENT_BYTES_MAX, encodeDocument, recordKind } from '../../base/checked-json.ts';
import { idField, textField, timeField } from '../../base/document-fields.ts';
import { lazily } from '../../base/lazily.ts';
import type { ObjectStore } from '../../storage/common/object-store.ts';
import { ENDED_RECORD } from '../end-record.ts';
import { isNoRecord } from '../unusable-record.ts';
import { standbyKeyOf } from './writer-record.ts';

/**
 * Records that a daemon is fenced, because another daemon has backed up a diverged history to this repository. The fenced daemon treats the
 * other daemon as active, even after the other daemon's lease has expired. The record is kept in the store, because the services of a fleet
 * share no disk. A fleet that loses its NATS data gets a new writer id, and is not fenced until it has compared the histories again.
 */
const fenceSchema = lazily(() =>
  z.object({
    version: z.literal(1),
    kind: z.literal('fence'),
    /** The ID of this fence. A request to lift the fence must give it, so that an old request cannot lift a later fence. */
    id: textField(),
    at: timeField(),
    /** The cluster ID of the etcd that the fenced daemon backs up. */
    clusterId: idField(),
    /** True if the fenced daemon's etcd was being backed up to this repository before the other daemon took over. */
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

/**
 * Returns the object key of a fence record. The key has the same form as that of a standby's record, so that earlier versions of etcd-ops
 * skip it.
 */
function fenceKey({ cluster, writer }: FencedWriter): string {
  return standbyKeyOf(cluster, `fence ${writer}`);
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
 * Lifts a fence, so that the fenced daemon may write to the repository again. The fence record is first overwritten and then deleted.
 * Overwriting is enough to lift the fence, which matters because a daemon's credentials may not permit deletions.
 * @throws EtcdOpsError STORE_..., CANCELLED.
 */
export async function liftFence(store: ObjectStore, of: FencedWriter): Promise<void> {
  await store.put(fenceKey(of), ENDED_RECORD, of.signal && { signal: of.signal });
  await store.delete([fenceKey(of)]).catch(() => undefined);
}
