import { isDeepStrictEqual } from 'node:util';
import { DOCUMENT_BYTES_MAX } from '../../base/checked-json.ts';
import { clusterRecordKey } from '../../repository/keys/object-key.ts';
import { decodeClusterRecord, encodeClusterRecord, type ClusterRecord } from '../../repository/repository-records.ts';
import { isMissingOrDamaged } from '../../repository/unusable-record.ts';
import type { ObjectStore } from '../../storage/common/object-store.ts';
import type { CopySides } from './copy-plan.ts';

/** The fields of `cluster.json` that only `init` writes. */
const FIELDS_OF_INIT = ['hostSecrets', 'hostsNotify', 'filesRecipients'];

/**
 * Replaces the target's `cluster.json` if the source has a newer one. The file must be current, because a host that is set up from the copy
 * reads the public encryption keys from that file. The bytes are copied unchanged, so that the shared secrets in it still pass their
 * authentication check. Nothing is replaced if either record is unreadable.
 */
export async function renewClusterRecord(
  sides: CopySides,
  { source, target, signal }: { source: ObjectStore; target: ObjectStore; signal?: AbortSignal | undefined },
): Promise<void> {
  const { cluster, writers = [] } = sides.target.inventory;
  const key = clusterRecordKey(cluster);
  if (!sides.source.objects.has(key) || !sides.target.objects.has(key)) return;
  const [inSource, inTarget] = await Promise.all([source, target].map((store) => readRecord(store, key, signal)));
  if (inSource === undefined || inTarget === undefined || inSource.body.equals(inTarget.body)) return;
  // Do not overwrite a newer `cluster.json`. The target's file can be newer when backups are copied back to the primary store, because a
  // running daemon keeps that store's file up to date.
  const isSourceOutdated =
    inSource.changedMs < inTarget.changedMs || writers.some(({ modifiedAtMs }) => modifiedAtMs >= inSource.changedMs);
  if (!isSourceOutdated && !losesSecrets(inTarget.record, inSource.record)) {
    await target.put(key, inSource.body, signal && { signal });
  } else if (losesSecrets(inSource.record, inTarget.record)) {
    // The target's record was recreated from scratch, and has lost the fields that only `init` writes. Restore those fields from the
    // source.
    const initFields = Object.entries(inSource.record).filter(([field]) => FIELDS_OF_INIT.includes(field));
    await target.put(
      key,
      encodeClusterRecord({ ...Object.fromEntries(initFields), ...inTarget.record }),
      signal && { signal },
    );
  }
}

/**
 * Returns whether replacing the cluster record `before` with `after` would lose the shared secrets. A cluster record that was deleted and
 * recreated has no secrets, so `before` may contain their only copy.
 */
function losesSecrets(before: ClusterRecord, after: ClusterRecord): boolean {
  // The secrets count as lost only if the encryption settings are unchanged or absent in `after`.
  const hasSameKeys =
    after.spec === undefined || isDeepStrictEqual(before.spec?.['encryption'], after.spec['encryption']);
  return before.hostSecrets !== undefined && after.hostSecrets === undefined && hasSameKeys;
}

async function readRecord(
  store: ObjectStore,
  key: string,
  signal: AbortSignal | undefined,
): Promise<{ body: Buffer; record: ClusterRecord; changedMs: number } | undefined> {
  try {
    const body = await store.get(key, { bytesMax: DOCUMENT_BYTES_MAX, ...(signal && { signal }) });
    const record = decodeClusterRecord(body);
    return { body, record, changedMs: Date.parse(record.specAt ?? record.createdAt) };
  } catch (error) {
    if (isMissingOrDamaged(error)) return undefined;
    throw error;
  }
}
