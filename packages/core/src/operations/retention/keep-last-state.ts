import { createHash } from 'node:crypto';
import type { ErrorCode } from '../../base/error-codes.ts';
import { isEtcdOpsError } from '../../base/errors.ts';
import { restorableRanges } from '../../repository/planning/coverage.ts';
import { readInventory } from '../../repository/read-inventory.ts';
import { retentionRecordId, retentionRecordKey } from '../../repository/keys/retention-key.ts';
import type { PinRecord } from '../../repository/retention-records.ts';
import type { ObjectStore } from '../../storage/common/object-store.ts';
import { createPin, type PinOptions } from './pin.ts';
import { FORK_PIN_AGE_MS_MIN } from './superseded-pins.ts';

export interface LastStateOptions {
  cluster: string;
  /** The number of the new timeline. The last restorable state before this timeline is pinned. */
  timeline: number;
  /**
   * The time at which the cluster's new timeline began. The ID of the pin on the old state is derived from this time, so that a repeated
   * task creates the same pin.
   */
  beganMs: number;
  signal?: AbortSignal | undefined;
}

/** The errors that mean that there is no restorable state to pin. */
const NOT_RESTORABLE_CODES: readonly ErrorCode[] = [
  'NO_BACKUP',
  'REVISION_NOT_RESTORABLE',
  'NEWEST_NOT_RESTORABLE',
  'DELTA_DAMAGED',
  'OBJECT_DAMAGED',
  'MANIFEST_DAMAGED',
  'PROOF_FAILED',
];

/**
 * Pins the last restorable state before a new timeline. A new timeline begins, for example, when a failed cluster is recreated empty.
 * Without the pin, the retention policy would keep the empty cluster's backups and delete the last useful ones. It is an ordinary pin:
 * every version of etcd-ops respects it, and `unpin` removes it.
 *
 * @returns undefined if there is nothing to pin, or the pin already exists.
 * @throws EtcdOpsError STORE_..., CANCELLED.
 */
export async function keepLastState(store: ObjectStore, options: LastStateOptions): Promise<PinRecord | undefined> {
  const { cluster, timeline, beganMs, signal } = options;
  const tag = tagOf(`${cluster}/${timeline}`);
  const id = retentionRecordId(beganMs, tag);
  if ((await store.stat(retentionRecordKey({ kind: 'pin', cluster, id }))) !== undefined) return undefined;
  const inventory = await readInventory(store, cluster, { signal });
  const last = restorableRanges(inventory).findLast((range) => range.timeline < timeline);
  if (last === undefined) return undefined;
  return await pinIfRestorable(store, {
    cluster,
    target: { kind: 'revision', timeline: last.timeline, revision: last.to },
    reason: `Last state before timeline ${timeline}: the cluster was replaced or restored`,
    nowMs: beganMs,
    tag,
    endedBy: timeline,
    signal,
  });
}

/**
 * Pins the last restorable state before a restore that bumped the revision. After such a restore, the revisions keep increasing, so the
 * backups continue in the same timeline. Unlike in `keepLastState`, the pin gets an expiry time instead of the field `endedBy`. A pin with
 * `endedBy` would be reported as a sign that the cluster has lost its data.
 *
 * @returns undefined if there is nothing to pin, or the pin already exists.
 * @throws EtcdOpsError STORE_..., CANCELLED.
 */
export async function keepStateBeforeRaise(
  store: ObjectStore,
  {
    cluster,
    timeline,
    raisedTo,
    nowMs,
    signal,
  }: Pick<PinOptions, 'cluster' | 'nowMs' | 'signal'> & { timeline: number; raisedTo: number },
): Promise<PinRecord | undefined> {
  const tag = tagOf(`${cluster}/${timeline}/${raisedTo}`);
  const inventory = await readInventory(store, cluster, { signal });
  const last = restorableRanges(inventory).findLast((range) => range.timeline === timeline && range.from < raisedTo);
  if (last === undefined || inventory.retention?.pins.some(({ record }) => record.id.endsWith(tag))) return undefined;
  return await pinIfRestorable(store, {
    cluster,
    inventory,
    target: { kind: 'revision', timeline, revision: Math.min(last.to, raisedTo - 1) },
    reason: `Last state before revision ${raisedTo}: the cluster was restored`,
    nowMs,
    untilMs: nowMs + FORK_PIN_AGE_MS_MIN,
    tag,
    signal,
  });
}

function tagOf(occasion: string): string {
  return createHash('sha256').update(occasion).digest('hex').slice(0, 8);
}

async function pinIfRestorable(store: ObjectStore, options: PinOptions): Promise<PinRecord | undefined> {
  try {
    return (await createPin(store, options)).record;
  } catch (error) {
    if (NOT_RESTORABLE_CODES.some((code) => isEtcdOpsError(error, code))) return undefined;
    throw error;
  }
}
