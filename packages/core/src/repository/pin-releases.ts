// Propagates the removal of a pin to secondary stores. A copy cannot simply delete every pin that the primary store does not have, because
// the primary store may have lost the pin by accident. Instead, `unpin` writes a small record (a "release note") for each secondary store.
// The next copy removes the pin there, and deletes the note. The notes are stored in the folder `receipt`, with the records of completed
// copies. In that folder, older versions of etcd-ops neither delete them nor report them as unknown objects.
import { z } from 'zod';
import { describeError, EtcdOpsError, isEtcdOpsError } from '../base/errors.ts';
import type { ObjectStore } from '../storage/common/object-store.ts';
import { readReplicaReceipt, receiptKey } from './copy-receipt.ts';
import { ENDED_RECORD, endRecord } from './end-record.ts';
import { clusterPrefix } from './keys/object-key.ts';
import { retentionRecordKey } from './keys/retention-key.ts';
import { readClusterRecord } from './repository-records.ts';
import { isDamagedRecord } from './unusable-record.ts';

/** Matches a copy receipt, `<cluster>/receipt/sent-<destination>[.<generation>].json`, or a release note, which has `_<pin id>`. */
const SENT = /^[^/]+\/receipt\/sent-([\w-]+?)(?:_(\d{13}-[0-9a-f]{8})|\.\d+)?\.json$/;

export interface PinRelease {
  noteKey: string;
  pinKey: string;
  destination: string;
}

/**
 * Removes a pin from a store, and writes a release note for each replica. The pin is deleted first, so that this works even if the store
 * is out of space. After an interruption in between, the replicas merely keep more backups than needed.
 */
export async function releasePin(store: ObjectStore, cluster: string, id: string): Promise<void> {
  const replicas = await replicasOf(store, cluster);
  await endRecord(store, retentionRecordKey({ kind: 'pin', cluster, id }));
  for (const destination of replicas) {
    // Only the name of a note matters, so its content is a placeholder.
    await store.put(receiptKey(cluster, `${destination}_${id}`), ENDED_RECORD).catch((error: unknown) => {
      throw isEtcdOpsError(error) ? noteFailedError(error, id, destination) : error;
    });
  }
}

/** Given the object keys of a repository, returns the pin removals that have not yet been copied to the secondary stores. */
export function pendingReleases(cluster: string, keys: Iterable<string>): PinRelease[] {
  return [...keys].flatMap((noteKey) => {
    const [, destination, id] = SENT.exec(noteKey) ?? [];
    if (destination === undefined || id === undefined) return [];
    return { noteKey, destination, pinKey: retentionRecordKey({ kind: 'pin', cluster, id }) };
  });
}

/**
 * Returns the names of the secondary stores. They come from the copy receipts, and from the cluster's recorded settings. The settings are
 * needed because a primary store that was rebuilt from a copy has no receipts yet.
 */
async function replicasOf(store: ObjectStore, cluster: string): Promise<Set<string>> {
  const [receipts, replicaReceipt, record] = await Promise.all([
    Array.fromAsync(store.list(`${clusterPrefix(cluster)}receipt/`)),
    readReplicaReceipt(store, cluster),
    readClusterRecord(store, cluster).catch((error: unknown) => {
      if (!isDamagedRecord(error)) throw error;
      return undefined;
    }),
  ]);
  const schema = z.array(z.object({ name: z.string().regex(/^[\w-]+$/), replica: z.boolean().optional() }));
  // The cluster record in a secondary store describes the primary store, so its destinations do not apply here.
  const recorded = replicaReceipt === undefined ? (schema.safeParse(record?.spec?.['destinations']).data ?? []) : [];
  return new Set([
    ...receipts.flatMap(({ key }) => SENT.exec(key)?.[1] ?? []),
    ...recorded.filter(({ replica }) => replica).map(({ name }) => name),
  ]);
}

function noteFailedError(cause: EtcdOpsError, id: string, destination: string): EtcdOpsError {
  return new EtcdOpsError('STORE_FAILED', {
    message: {
      en: `The pin ${id} was removed from this store, but remains in ${destination}: ${describeError(cause)}`,
      zh: `固定点 ${id} 已在本存储中解除，但仍保留在 ${destination} 中：${describeError(cause)}`,
    },
    remedy: (say) => ({
      en: `Remove the pin from that copy destination with ${say.command('unpin', id, '--destination', destination)}.`,
      zh: `请用 ${say.command('unpin', id, '--destination', destination)} 在那里解除。`,
    }),
    cause,
  });
}
