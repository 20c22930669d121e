import { decodeDocument, DOCUMENT_BYTES_MAX, type DocumentKind } from '../../base/checked-json.ts';
import { isEtcdOpsError } from '../../base/errors.ts';
import { fetchAll } from '../../base/prefetch.ts';
import type { ObjectInfo, ObjectStore } from '../../storage/common/object-store.ts';
import { isEndedRecord } from '../end-record.ts';
import { isNoRecord } from '../unusable-record.ts';
import { isStandbyKey, writerPrefix } from './writer-record.ts';

export type StoredRecord<Content> = ObjectInfo & { record: Content };

/**
 * Reads the records of one kind among those that lie beside the writer records. Their names do not show the kind, so a record of another
 * kind is skipped like a damaged one.
 * @throws EtcdOpsError STORE_..., CANCELLED.
 */
export async function readSideRecords<Content>(
  store: ObjectStore,
  cluster: string,
  kind: DocumentKind<Content>,
  { listed, signal }: { listed?: readonly ObjectInfo[]; signal?: AbortSignal | undefined },
): Promise<StoredRecord<Content>[]> {
  const list = () => Array.fromAsync(store.list(writerPrefix(cluster), signal && { signal }));
  let isOutdated = false;
  const read = async (info: ObjectInfo, cancel: AbortSignal): Promise<StoredRecord<Content>[]> => {
    if (!isStandbyKey(info.key) || isEndedRecord(info)) return [];
    try {
      const bytes = await store.get(info.key, { bytesMax: DOCUMENT_BYTES_MAX, signal: cancel });
      isOutdated ||= isEndedRecord({ bytes: bytes.length });
      return [{ ...info, record: decodeDocument(kind, bytes) }];
    } catch (error) {
      isOutdated ||= isEtcdOpsError(error, 'STORE_NOT_FOUND');
      if (isNoRecord(error)) return [];
      throw error;
    }
  };
  const records = await fetchAll(listed ?? (await list()), read, { signal });
  // A record that is gone may have moved since the listing.
  return (isOutdated ? await fetchAll(await list(), read, { signal }) : records).flat();
}
