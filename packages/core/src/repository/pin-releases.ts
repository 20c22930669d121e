// A pin that is missing from a store may have been lost, so its absence tells a replica nothing. A release is therefore
// noted for each replica, and the note stays until a copy has delivered it. Notes lie among the receipts, where no
// version collects them or calls them foreign.
import { z } from 'zod';
import { collect } from '../base/collect.ts';
import { describeError, EtcdOpsError, isEtcdOpsError } from '../base/errors.ts';
import type { ObjectStore } from '../storage/common/object-store.ts';
import { readReplicaReceipt, receiptKey } from './copy-receipt.ts';
import { ENDED_RECORD, endRecord } from './end-record.ts';
import { clusterPrefix } from './keys/object-key.ts';
import { retentionRecordKey } from './keys/retention-key.ts';
import { readClusterRecord } from './repository-records.ts';
import { isDamagedRecord } from './unusable-record.ts';

/** Matches the receipt for a destination, and with the id of a pin the note of a release. */
const SENT = /^[^/]+\/receipt\/sent-([\w-]+?)(?:_(\d{13}-[0-9a-f]{8}))?\.json$/;

export interface PinRelease {
  noteKey: string;
  pinKey: string;
  destination: string;
}

/**
 * Ends a pin in a store and, with the next copy, in its replicas. The pin goes first, because a full store must be able
 * to release one, and an interruption then only keeps too much.
 * @throws EtcdOpsError STORE_...
 */
export async function releasePin(store: ObjectStore, cluster: string, id: string): Promise<void> {
  const replicas = await replicasOf(store, cluster);
  await endRecord(store, retentionRecordKey({ kind: 'pin', cluster, id }));
  for (const destination of replicas) {
    await store.put(receiptKey(cluster, `${destination}_${id}`), ENDED_RECORD).catch((error: unknown) => {
      throw isEtcdOpsError(error) ? notNoted(error, id, destination) : error;
    });
  }
}

/** Returns the releases that wait for a copy, given the keys of a repository. */
export function pendingReleases(cluster: string, keys: Iterable<string>): PinRelease[] {
  return [...keys].flatMap((noteKey) => {
    const [, destination, id] = SENT.exec(noteKey) ?? [];
    if (destination === undefined || id === undefined) return [];
    return { noteKey, destination, pinKey: retentionRecordKey({ kind: 'pin', cluster, id }) };
  });
}

/** A store that was copied back has no receipt yet, so the recorded settings count, too. */
async function replicasOf(store: ObjectStore, cluster: string): Promise<Set<string>> {
  const [receipts, asReplica, record] = await Promise.all([
    collect(store.list(`${clusterPrefix(cluster)}receipt/`)),
    readReplicaReceipt(store, cluster),
    readClusterRecord(store, cluster).catch((error: unknown) => {
      if (!isDamagedRecord(error)) throw error;
      return undefined;
    }),
  ]);
  const schema = z.array(z.object({ name: z.string().regex(/^[\w-]+$/), replica: z.boolean().optional() }));
  // The record in a replica describes its source.
  const recorded = asReplica === undefined ? (schema.safeParse(record?.spec?.['destinations']).data ?? []) : [];
  return new Set([
    ...receipts.flatMap(({ key }) => SENT.exec(key)?.[1] ?? []),
    ...recorded.filter(({ replica }) => replica).map(({ name }) => name),
  ]);
}

function notNoted(cause: EtcdOpsError, id: string, destination: string): EtcdOpsError {
  return new EtcdOpsError('STORE_FAILED', {
    message: {
      en: `The pin ${id} is released in this store, but stays in ${destination}: ${describeError(cause)}`,
      zh: `固定点 ${id} 已在本存储中解除，但仍保留在 ${destination} 中：${describeError(cause)}`,
    },
    remedy: (say) => ({
      en: `Release it there with ${say.command('unpin', id, '--destination', destination)}.`,
      zh: `请用 ${say.command('unpin', id, '--destination', destination)} 在那里解除。`,
    }),
    cause,
  });
}
