// Garbage collection applies the retention policy: it decides which backups are kept, and deletes the others. This file reads the
// repository and starts the planning.
//
// 1. wanted-fulls.ts and window.ts compute what the policy requires. kept-chains.ts adds the pins, and selects the full snapshots to keep.
// 2. decide-deltas.ts and decide-leases.ts keep what those snapshots need. plan-retention.ts combines these steps, which have no side
//    effects.
// 3. apply-collection.ts deletes in two phases: it marks an object, and deletes it after a grace period (stage-removal.ts). Before that, it
//    records which revisions remain restorable (next-promise.ts), so that no reader mistakes a deleted backup for a lost one.
//
// Guarantees (tested in retention-properties.test.ts and removal-rules.test.ts):
// - The newest state, each pin and each revision in the point-in-time window stay restorable.
// - A reader writes its hold before it reads the marks, and garbage collection writes its marks before it reads the holds. So at least one
//   of them sees the other.
// - A run can be interrupted at any time, or run concurrently with another one, because each run makes a new plan.
import { EtcdOpsError } from '../../base/errors.ts';
import type { Inventory } from '../../repository/inventory.ts';
import type { PromiseRecord } from '../../repository/promise-record.ts';
import { readInventory } from '../../repository/read-inventory.ts';
import { readProofs } from '../../repository/proofs/read-proofs.ts';
import type { RetentionRecords, StoredRecord } from '../../repository/read-retention-records.ts';
import type { PinRecord } from '../../repository/retention-records.ts';
import { unknownSpans } from '../../repository/planning/unavailable-fulls.ts';
import type { ObjectStore } from '../../storage/common/object-store.ts';
import { lossesOf, type RetentionLosses } from './losses.ts';
import { keepLockedObjects, planRetention } from './plan-retention.ts';
import type { RetentionPlan } from './retention-decision.ts';
import type { RetentionPolicy } from './policy.ts';
import { readLocks } from './read-locks.ts';
import { stageRemoval, type RemovalStage } from './stage-removal.ts';
import { supersededPins } from './superseded-pins.ts';
import { isLivePin } from '../../repository/find-pin.ts';

export interface CollectionOptions {
  store: ObjectStore;
  cluster: string;
  policy: RetentionPolicy;
  /** The grace period for incomplete and unusable objects. See `RetentionOptions`. */
  orphanGraceMs: number;
  /** Time between marking an object and removing it. */
  graceMs: number;
  /** If true, the existing gaps are accepted as permanent: the lost revisions are removed from the recorded restorable range. */
  acceptsLosses?: boolean | undefined;
  /** Milliseconds since the epoch. */
  now: () => number;
  signal?: AbortSignal | undefined;
}

/** The plan for one run of garbage collection: which backups are kept, and how far the deletion of each other backup has progressed. */
export interface Collection {
  inventory: Inventory;
  plan: RetentionPlan;
  stage: RemovalStage;
  /** What becomes unrestorable once the whole plan is executed. */
  losses: RetentionLosses;
  /** The object keys of the pins that this garbage collection removes. The next retention plan is made without these pins. */
  releasedPins: string[];
  /** The record of restorable revisions to write after garbage collection. By default, it is derived from the retention policy. */
  promise?: PromiseRecord;
}

/**
 * Reads a repository and plans its garbage collection, taking pins, verification results and object locks into account.
 * @throws EtcdOpsError MANIFEST_DAMAGED if a pin cannot be read, because it is then unknown what the pin keeps. STORE_..., CANCELLED.
 */
export async function planCollection(options: CollectionOptions): Promise<Collection> {
  const { store, cluster, policy, orphanGraceMs, graceMs, signal } = options;
  const inventory = await readInventory(store, cluster, { signal });
  const records = recordsOf(inventory);
  const { provenChains } = await readProofs(store, cluster, { signal });
  const nowMs = options.now();
  const planned = planRetention(inventory, policy, {
    nowMs,
    orphanGraceMs,
    proven: provenChains,
    locked: neededByUnavailable(inventory),
    pins: livePins(records, nowMs).map(({ record }) => record),
  });
  const plan = keepLockedObjects(planned, await readLocks(store, planned.remove, { nowMs, signal }));
  const stage = stageRemoval(plan, records, { nowMs, graceMs });
  const releasedPins = supersededPins(inventory);
  return { inventory, plan, stage, losses: lossesOf(inventory, plan.remove), releasedPins };
}

/**
 * Returns the objects that must be kept because a full snapshot's manifest is temporarily unreadable. That snapshot may need these objects
 * once its manifest is readable again. A lifecycle rule that archives manifests can therefore keep expired backups from being deleted.
 */
function neededByUnavailable(inventory: Inventory): Map<string, string> {
  const needed = unknownSpans(inventory).flatMap(({ timeline, from, to }) => {
    const { deltas = [], leases = [] } = inventory.timelines.find((one) => one.timeline === timeline) ?? {};
    return [
      ...deltas.filter(({ first, last }) => first <= to && last >= from),
      ...leases.filter(({ revision }) => from <= revision && revision <= to),
    ];
  });
  return new Map(needed.map(({ key }) => [key, 'a full that cannot be read now may need it']));
}

/**
 * Returns the pins that have not expired.
 * @throws EtcdOpsError MANIFEST_DAMAGED if a pin cannot be read.
 */
export function livePins(records: RetentionRecords, nowMs: number): StoredRecord<PinRecord>[] {
  const unreadable = records.damaged.find(({ kind }) => kind === 'pin');
  if (unreadable !== undefined) {
    throw new EtcdOpsError('MANIFEST_DAMAGED', {
      message: {
        en: `The pin ${unreadable.key} cannot be read, so it is unknown which backups it protects from deletion: ${unreadable.reason}`,
        zh: `无法读取固定点 ${unreadable.key}，因此不知道它保护的是什么`,
      },
      remedy: {
        en: 'No backups are deleted while this unreadable pin exists. Remove the pin by its ID with `etcd-ops unpin`, and create a new pin with `pin`.',
        zh: '只要该固定点存在，就不会删除任何备份。请用 `etcd-ops unpin` 按 ID 解除它，再用 `pin` 重新固定。',
      },
    });
  }
  return records.pins.filter(({ record }) => isLivePin(record, nowMs));
}

export function recordsOf({ retention }: Inventory): RetentionRecords {
  return retention ?? { pins: [], holds: [], marks: [], damaged: [] };
}
