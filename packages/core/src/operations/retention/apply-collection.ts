import { randomBytes } from 'node:crypto';
import { describeError, EtcdOpsError, isEtcdOpsError, orError } from '../../base/errors.ts';
import { endRecord, isLockedNow } from '../../repository/end-record.ts';
import { clusterPrefix } from '../../repository/keys/object-key.ts';
import { writePromise } from '../../repository/promise-record.ts';
import { lostSpans } from '../../repository/planning/promised.ts';
import { markedKeys, readRetentionRecords, type RetentionRecords } from '../../repository/read-retention-records.ts';
import { retentionRecordId, retentionRecordKey } from '../../repository/keys/retention-key.ts';
import { encodeMark, MARK_KEYS_MAX, type MarkRecord } from '../../repository/retention-records.ts';
import type { ObjectStore } from '../../storage/common/object-store.ts';
import { livePins, recordsOf, type Collection, type CollectionOptions } from './collect.ts';
import { nextPromise } from './next-promise.ts';
import type { RetentionDecision } from './retention-decision.ts';
import { removeObjects, type RefusedRemoval, type RemovedObjects } from './remove-objects.ts';
import { liveHolds, stageRemoval } from './stage-removal.ts';

/** Each time it has deleted this many objects, garbage collection checks for new holds and pins. */
const REMOVALS_BETWEEN_CHECKS = 200;
/**
 * Garbage collection also deletes its own expired pins, holds and marks, but gives up after the store has refused this many of those
 * deletions. The usual cause is an object lock. The oldest records are deleted first, and their locks expire first, so the remaining
 * records would be locked too.
 */
const REFUSED_RECORDS_MAX = 5;
/**
 * Matches the errors of a store that is out of space. There is no common error code: MinIO and Ceph mention a quota, and file systems
 * return ENOSPC or EDQUOT.
 */
const OUT_OF_SPACE = /quota|storage ?full|insufficient ?(storage|capacity)|ENOSPC|EDQUOT/i;

export interface CollectionReport {
  marked: RetentionDecision[];
  removed: RetentionDecision[];
  refused: RefusedRemoval[];
  /** Removals not attempted, because the store had refused several in a row. */
  untried: number;
  /** True if a backup was pinned during this garbage collection. The run then stops, and the next run respects the new pin. */
  pinnedMeanwhile: boolean;
  /** The number of deleted leftovers of killed processes: temporary files and incomplete uploads. */
  swept: number;
  /** The number of removed records that had stopped protecting backups: expired or released pins, and expired holds. */
  recordsRemoved: number;
  /** The pins, holds and marks that the store refused to change for a reason other than an object lock. The next run retries them. */
  recordsRefused: { key: string; problem: string }[];
}

export interface ApplyCollectionOptions extends CollectionOptions {
  /** Called when all objects that one `RetentionDecision` covers have been deleted. */
  onRemoved?: (decision: RetentionDecision) => void;
  /** Deletes the temporary files and incomplete uploads of killed processes, and counts them. The default is the store's own cleanup. */
  sweep?: () => Promise<number>;
}

/**
 * Runs garbage collection. Three kinds of records take part: marks, holds and pins.
 *
 * An object is deleted in two phases. One run marks it, and a later run deletes it if the grace period has passed, the policy still does
 * not keep it, and no reader holds it. Garbage collection writes its marks before it reads the holds, and a reader writes its hold before
 * it reads the marks, so at least one of them sees the other (docs/internals/DESIGN.md#removal-in-two-phases).
 *
 * A run can be interrupted at any time, and can run concurrently with another one, because each run makes a new plan.
 * @throws EtcdOpsError STORE_..., MANIFEST_DAMAGED, CANCELLED. The changes made before the error are not undone.
 */
export async function applyCollection(
  collection: Collection,
  options: ApplyCollectionOptions,
): Promise<CollectionReport> {
  const { store, cluster, signal } = options;
  const report: CollectionReport = {
    marked: collection.stage.mark,
    removed: [],
    refused: [],
    untried: 0,
    pinnedMeanwhile: false,
    swept: 0,
    recordsRemoved: 0,
    recordsRefused: [],
  };
  // 1. Write the new marks and the promise. A full store does not stop the run, because the deletions may free space.
  const outOfSpaceError = await catchOutOfSpace(async () => {
    await writeMarks(store, cluster, collection.stage.mark, options.now());
    await recordPromise(collection, options);
  });
  // 2. Delete the objects that are due. Without a grace period, that includes those that this run has just chosen to mark.
  if (collection.stage.remove.length > 0 || (options.graceMs === 0 && report.marked.length > 0)) {
    await removeDue(
      collection,
      { ...options, needsNoMark: outOfSpaceError !== undefined && options.graceMs === 0 },
      report,
    );
  }
  if (outOfSpaceError !== undefined) await finishInFullStore(outOfSpaceError, collection, options, report);
  // 3. Clean up the records and leftovers. Read the clock before the pins and holds. If it were read later, a record that was renewed in
  // the meantime could appear to have expired.
  const nowMs = options.now();
  const records = await readRetentionRecords(store, cluster, { signal });
  await tidyMarks(collection, records, options, report);
  for (const key of expiredRecords(records, { nowMs, released: collection.releasedPins })) {
    if (await tryChangeRecord(key, () => endRecord(store, key), options, report)) report.recordsRemoved++;
  }
  await deleteEndedRecords(records, options, report);
  report.swept = await (options.sweep ?? (async () => await sweepStore(options)))();
  signal?.throwIfAborted();
  return report;
}

async function recordPromise({ inventory, losses, promise }: Collection, options: CollectionOptions): Promise<void> {
  // Do not write a promise if nothing is restorable. The directory may be empty only because its disk is not mounted.
  if (losses.left.length === 0) return;
  const nowMs = options.now();
  await writePromise(
    options.store,
    inventory,
    promise ?? nextPromise(inventory, losses.left, { ...options, nowMs }),
    nowMs,
  );
}

/** Runs a write, and returns its error if the store is out of space. Any other error is thrown. */
async function catchOutOfSpace(write: () => Promise<void>): Promise<EtcdOpsError | undefined> {
  const outcome = await orError(write);
  if (!isEtcdOpsError(outcome)) return undefined;
  if (OUT_OF_SPACE.test(describeError(outcome))) return outcome;
  throw outcome;
}

/** Tries again to record the promise, because the deletions may have freed space. Throws if some requested work could not be done. */
async function finishInFullStore(
  outOfSpaceError: EtcdOpsError,
  collection: Collection,
  options: CollectionOptions,
  { marked, removed }: CollectionReport,
): Promise<void> {
  const { inventory } = collection;
  // This write can still fail, because a store may take minutes to notice the freed space.
  if ((await catchOutOfSpace(() => recordPromise(collection, options))) !== undefined) {
    // Losses can be accepted only by writing the promise.
    if (options.acceptsLosses === true) throw outOfSpaceError;
    // The old promise would report the backups that were just deleted as a gap. Delete it, unless it also shows a real loss.
    const isObsolete = removed.length > 0 && lostSpans(inventory).length === 0;
    if (isObsolete && inventory.promise?.record !== undefined) await options.store.delete(inventory.promise.keys);
  }
  // With a grace period, the backups cannot be deleted without the marks that could not be written.
  if (options.graceMs === 0 || marked.length === 0) return;
  throw EtcdOpsError.relayed(outOfSpaceError.code, {
    message: describeError(outOfSpaceError),
    facts: outOfSpaceError.facts,
    remedy: {
      en: 'The store is full, so the backups could not be marked for deletion. Make sure that no restore is running, then run `etcd-ops gc apply` with the same retention rules and --garbage-collection-grace 0s. That flag deletes the expired backups immediately, without marking them first.',
      zh: '存储已满，无法为备份写入删除标记。请确认没有恢复任务在运行，再用相同的规则执行 `etcd-ops gc apply` 并加上 --garbage-collection-grace 0s，该参数会立即删除过期的备份，不再先做标记。',
    },
  });
}

async function writeMarks(
  store: ObjectStore,
  cluster: string,
  decisions: readonly RetentionDecision[],
  nowMs: number,
): Promise<void> {
  const prefix = clusterPrefix(cluster);
  const keys = decisions.flatMap((decision) => decision.keys.map((key) => key.slice(prefix.length)));
  for (let start = 0; start < keys.length; start += MARK_KEYS_MAX) {
    await putMark(store, newMarkKey(cluster, nowMs), {
      version: 1,
      kind: 'mark',
      cluster,
      markedAt: new Date(nowMs).toISOString(),
      keys: keys.slice(start, start + MARK_KEYS_MAX),
    });
  }
}

function newMarkKey(cluster: string, nowMs: number): string {
  return retentionRecordKey({
    kind: 'mark',
    cluster,
    id: retentionRecordId(nowMs, randomBytes(4).toString('hex')),
  });
}

async function putMark(store: ObjectStore, key: string, record: MarkRecord): Promise<void> {
  await store.put(key, encodeMark(record));
}

/** Deletes the due objects in batches, and reads the holds and pins again before each batch. It adds its results to `report`. */
async function removeDue(
  { inventory, plan }: Collection,
  options: ApplyCollectionOptions & { needsNoMark: boolean },
  report: CollectionReport,
): Promise<void> {
  const { store, cluster, graceMs, needsNoMark, signal, onRemoved } = options;
  const knownPins = new Set(recordsOf(inventory).pins.map(({ key }) => key));
  const attempted = new Set<RetentionDecision>();
  for (;;) {
    const records = await readRetentionRecords(store, cluster, { signal });
    const nowMs = options.now();
    if (livePins(records, nowMs).some(({ key }) => !knownPins.has(key))) {
      report.pinnedMeanwhile = true;
      return;
    }
    const due = stageRemoval(plan, records, { nowMs, graceMs, needsNoMark }).remove.filter(
      (decision) => !attempted.has(decision),
    );
    const batch = due.slice(0, REMOVALS_BETWEEN_CHECKS);
    if (batch.length === 0) return;
    for (const decision of batch) attempted.add(decision);
    const result: RemovedObjects = await removeObjects(store, batch, { signal, onRemoved });
    report.removed.push(...result.removed);
    report.refused.push(...result.refused);
    // `removeObjects` gave up after several refusals in a row, so the later batches are not tried either.
    if (result.untried.length > 0) {
      report.untried = result.untried.length + due.length - batch.length;
      return;
    }
  }
}

/**
 * Updates the marks to match the retention plan. An object is unmarked if it was deleted, or if the policy now keeps it. Deletions that the
 * store refused are recorded.
 */
async function tidyMarks(
  { plan }: Collection,
  records: RetentionRecords,
  options: ApplyCollectionOptions,
  report: CollectionReport,
): Promise<void> {
  const { store, cluster } = options;
  const gone = new Set(report.removed);
  const keysToRemove = new Set(plan.remove.filter((decision) => !gone.has(decision)).flatMap(({ keys }) => keys));
  const keptKeys = new Set(plan.keep.flatMap(({ keys }) => keys));
  const refusedKeys = new Set(report.refused.flatMap(({ decision }) => decision.keys));
  const at = new Date(options.now()).toISOString();
  const prefix = clusterPrefix(cluster);
  for (const mark of records.marks) {
    const keys = markedKeys(mark);
    const stillMarked = keys.filter((key) => keysToRemove.has(key));
    if (stillMarked.length === 0) {
      await tryChangeRecord(mark.key, () => endRecord(store, mark.key), options, report);
      continue;
    }
    const refused = stillMarked.filter((key) => refusedKeys.has(key));
    // Rewrite a mark only if it lists an object that is now being kept. It is harmless if a mark lists objects that were already deleted,
    // because readers see from the store's listing that those are gone.
    const isStale = keys.some((key) => keptKeys.has(key));
    if (refused.length === 0 && !isStale) continue;
    // Keys in a mark are relative to the cluster's prefix. Count the new refusals, and keep only those of objects still to be deleted.
    const refusalsByKey = new Map((mark.record.refused ?? []).map((refusal) => [prefix + refusal.key, refusal]));
    for (const key of refused) {
      refusalsByKey.set(key, { key: key.slice(prefix.length), at, times: (refusalsByKey.get(key)?.times ?? 0) + 1 });
    }
    const refusals = [...refusalsByKey].filter(([key]) => keysToRemove.has(key)).map(([, refusal]) => refusal);
    const record = {
      ...mark.record,
      keys: stillMarked.map((key) => key.slice(prefix.length)),
      ...(refusals.length === 0 ? {} : { refused: refusals }),
    };
    await tryChangeRecord(mark.key, () => putMark(store, mark.key, record), options, report);
  }
  // Remove damaged marks. A mark that a later release wrote only looks damaged to this one.
  for (const { key, kind, isOfLaterFormat } of records.damaged) {
    if (kind === 'mark' && !isOfLaterFormat) await tryChangeRecord(key, () => endRecord(store, key), options, report);
  }
}

/**
 * Returns the records that have stopped protecting backups: expired holds, and expired or removed pins. The records must be freshly read,
 * because a hold may have been renewed while garbage collection was deleting objects.
 */
function expiredRecords(
  records: RetentionRecords,
  { nowMs, released }: { nowMs: number; released: readonly string[] },
): string[] {
  const pins = new Set(livePins(records, nowMs));
  const holds = new Set(liveHolds(records, nowMs));
  return [
    ...records.pins.filter((pin) => !pins.has(pin) || released.includes(pin.key)),
    ...records.holds.filter(({ record }) => !holds.has(record)),
  ].map(({ key }) => key);
}

/** Tries again to delete records that `endRecord` could only declare ended, because the store refused to delete them. */
async function deleteEndedRecords(
  { ended = [] }: RetentionRecords,
  options: ApplyCollectionOptions,
  report: CollectionReport,
): Promise<void> {
  let refusals = 0;
  for (const { key } of ended.toSorted((left, right) => left.modifiedAtMs - right.modifiedAtMs)) {
    options.signal?.throwIfAborted();
    const isGone = await tryChangeRecord(key, () => options.store.delete([key]), options, report);
    if (!isGone && ++refusals === REFUSED_RECORDS_MAX) return;
  }
}

/** Writes or deletes one pin, hold or mark, and returns whether the store accepted the change. A refusal does not stop the run. */
async function tryChangeRecord(
  key: string,
  change: () => Promise<void>,
  { store, now }: ApplyCollectionOptions,
  report: CollectionReport,
): Promise<boolean> {
  try {
    await change();
    return true;
  } catch (error) {
    if (!isEtcdOpsError(error, 'STORE_DENIED') && !isEtcdOpsError(error, 'STORE_REFUSED')) throw error;
    if (!(await isLockedNow(store, key, now()))) report.recordsRefused.push({ key, problem: describeError(error) });
    return false;
  }
}

/** Deletes temporary files and incomplete uploads from the store. If the store does not permit that, garbage collection continues. */
async function sweepStore({ store, cluster, orphanGraceMs, now, signal }: ApplyCollectionOptions): Promise<number> {
  if (store.sweepAbandoned === undefined) return 0;
  try {
    return await store.sweepAbandoned(clusterPrefix(cluster), {
      olderThanMs: orphanGraceMs,
      nowMs: now(),
      ...(signal === undefined ? {} : { signal }),
    });
  } catch (error) {
    if (isEtcdOpsError(error, 'CANCELLED')) throw error;
    return 0;
  }
}
