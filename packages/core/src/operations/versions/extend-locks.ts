import { describeError, EtcdOpsError, isEtcdOpsError } from '../../base/errors.ts';
import { fetchAll } from '../../base/prefetch.ts';
import type { Inventory } from '../../repository/inventory.ts';
import { clusterRecordKey, timelineRecordKey } from '../../repository/keys/object-key.ts';
import { planRestore, type RestorePlan } from '../../repository/planning/plan-restore.ts';
import { plannedLeases } from '../../repository/planning/planned-leases.ts';
import type { BucketFacts, LockExtension, ObjectLock, ObjectStore } from '../../storage/common/object-store.ts';
import { observeDefaultLock } from './default-lock.ts';
import {
  chainParts,
  endOf,
  keysOfPart,
  meantUntilMs,
  readObjectLocks,
  type ChainPart,
  type LockEnds,
} from './locked-points.ts';

const DAY_MS = 86_400_000;
const WRITES_PARALLEL = 8;

export interface LockChange extends LockExtension {
  key: string;
  /** The time at which the object's current lock expires. It is absent if the object has no lock. */
  beforeMs?: number;
}

export interface LockPlan {
  changes: LockChange[];
  /** The number of needed objects that are already locked for long enough. */
  sufficient: number;
  /** The error to report if the default lock period is unknown, so that the newest and the pinned backups cannot be locked for longer. */
  incomplete?: EtcdOpsError;
}

export interface LockPlanOptions {
  nowMs: number;
  /**
   * Locks exactly this point in time until `untilMs`. Without this option, the two rules of `planLocks` apply to every restorable point.
   */
  point?: { plan: RestorePlan; untilMs: number | undefined } | undefined;
  /** The lock mode for objects that have no lock yet. The default is the bucket's default mode, or else the mode of the other objects. */
  mode?: LockExtension['mode'] | undefined;
  signal?: AbortSignal | undefined;
}

/** Maps each object to two times. Its lock must last until `neededMs`. If the lock expires earlier, it is extended to `setMs`. */
type RequiredLocks = Map<string, { neededMs: number; setMs: number }>;

/**
 * Plans which object locks to extend. A lock runs from the time of the upload, so the lock of a full snapshot expires before the locks of
 * the deltas that need it. Without the option `point`, two rules apply:
 *
 * - All objects that are needed to restore a revision stay locked as long as the newest of them.
 * - The objects for the newest state, and for each pinned state, stay locked for the bucket's default period from now. This is needed
 *   because an idle cluster uploads no new backups that would get a fresh lock.
 *
 * The locks are rounded up to the next midnight (UTC), so that each object is updated once a day, not with every delta.
 * @throws EtcdOpsError STORE_REFUSED if the bucket cannot lock single objects; USAGE; STORE_..., CANCELLED.
 */
export async function planLocks(store: ObjectStore, inventory: Inventory, options: LockPlanOptions): Promise<LockPlan> {
  const { nowMs, point, signal } = options;
  // 1. Find the bucket's default period. If it is needed but not reported, infer it from the lock of a new object.
  const reportedLock = (await store.bucketFacts?.(signal === undefined ? {} : { signal }))?.objectLock;
  if (store.extendLock === undefined || reportedLock?.enabled === false) throw notLockable(store);
  const mustInferDefault =
    point?.untilMs === undefined && (reportedLock === undefined || reportedLock.isDefaultUnknown === true);
  const observed = mustInferDefault ? await observeDefaultLock(store, inventory, nowMs) : undefined;
  const bucket = observed === undefined ? reportedLock : { enabled: true, ...observed };
  const isDefaultUnknown = mustInferDefault && observed === undefined;
  // 2. Determine how long each object must be locked.
  const parts = point === undefined ? chainParts(inventory) : [];
  const locks = await readObjectLocks(store, parts.flatMap(keysOfPart), signal);
  const requiredLocks: RequiredLocks = new Map();
  const defaultMs = bucket?.defaultDays === undefined ? undefined : nowMs + bucket.defaultDays * DAY_MS;
  if (point === undefined) {
    const ends = { of: (key: string) => endOf(locks.get(key), nowMs), days: bucket?.defaultDays, nowMs };
    for (const part of parts) requireChainLocks(requiredLocks, inventory, part, ends);
    if (defaultMs !== undefined) requireKeptPointLocks(requiredLocks, inventory, { nowMs, defaultMs });
  } else {
    const untilMs = point.untilMs ?? defaultMs;
    if (untilMs === undefined) throw noLockPeriod(store, isDefaultUnknown);
    // The date that is set is rounded up to a whole second.
    const setMs = Math.ceil(untilMs / 1000) * 1000;
    for (const key of keysOfPlan(inventory, point.plan)) requiredLocks.set(key, { neededMs: untilMs, setMs });
  }
  // A repository that was imported or partly copied may have no cluster record.
  const record = clusterRecordKey(inventory.cluster);
  if (requiredLocks.has(record) && (await store.stat(record)) === undefined) requiredLocks.delete(record);
  // 3. Compare that with the current locks.
  const unread = [...requiredLocks.keys()].filter((key) => !locks.has(key));
  for (const [key, lock] of await readObjectLocks(store, unread, signal)) locks.set(key, lock);
  const plan = planChanges(requiredLocks, locks, { ...options, store, bucket });
  return isDefaultUnknown ? { ...plan, incomplete: unknownPeriod(store) } : plan;
}

/** Raises the required lock of these objects to `neededMs`. A longer requirement stays. */
function requireLock(requiredLocks: RequiredLocks, keys: readonly string[], neededMs: number): void {
  for (const key of keys) {
    if (neededMs <= (requiredLocks.get(key)?.neededMs ?? 0)) continue;
    requiredLocks.set(key, { neededMs, setMs: Math.ceil(neededMs / DAY_MS) * DAY_MS });
  }
}

/** Goes from the newest delta back to the full snapshot, so that each object is locked as long as everything that depends on it. */
function requireChainLocks(requiredLocks: RequiredLocks, inventory: Inventory, part: ChainPart, ends: LockEnds): void {
  const { timeline, full, deltas, to } = part;
  let neededMs = 0;
  for (const delta of deltas.toReversed()) {
    // `meantUntilMs` is the time until which the delta's own revisions should stay protected.
    neededMs = Math.max(neededMs, meantUntilMs(part, delta, ends));
    requireLock(requiredLocks, [delta.key], neededMs);
  }
  const leases = plannedLeases(timeline, { from: full.revision, to, deltas });
  requireLock(
    requiredLocks,
    keysOfPlan(inventory, { full, deltas: [], leases }),
    Math.max(neededMs, ends.of(full.key)),
  );
}

/** Requires locks for the newest state and for each pin. A pin needs none beyond its own expiry. */
function requireKeptPointLocks(
  requiredLocks: RequiredLocks,
  inventory: Inventory,
  { nowMs, defaultMs }: { nowMs: number; defaultMs: number },
): void {
  requireLock(
    requiredLocks,
    keysOfPlan(inventory, planRestore(inventory, { kind: 'latest' }, { allowOlder: true })),
    defaultMs,
  );
  for (const { key, record } of inventory.retention?.pins ?? []) {
    const neededMs = Math.min(defaultMs, record.until === undefined ? Infinity : Date.parse(record.until));
    if (neededMs <= nowMs) continue;
    try {
      const plan = planRestore(inventory, { kind: 'revision', revision: record.revision, timeline: record.timeline });
      requireLock(requiredLocks, [key, ...keysOfPlan(inventory, plan)], neededMs);
    } catch (error) {
      // A pinned revision may no longer be restorable. Ignore that error, so that the other backups still get their locks. `verify` reports
      // the lost revision.
      if (!isEtcdOpsError(error)) throw error;
    }
  }
}

function keysOfPlan(inventory: Inventory, plan: Pick<RestorePlan, 'full' | 'deltas' | 'leases'>): string[] {
  const { cluster, timelines } = inventory;
  const { timeline, hostFiles = [] } = plan.full;
  const hasRecord = timelines.some((found) => found.timeline === timeline && found.record !== undefined);
  return [
    ...keysOfPart(plan),
    ...[...hostFiles, ...(plan.leases ?? [])].map(({ key }) => key),
    ...(hasRecord ? [timelineRecordKey(cluster, timeline)] : []),
    clusterRecordKey(cluster),
  ];
}

function planChanges(
  requiredLocks: RequiredLocks,
  locks: ReadonlyMap<string, ObjectLock | undefined>,
  context: LockPlanOptions & { store: ObjectStore; bucket: BucketFacts['objectLock'] },
): LockPlan {
  const { nowMs, store, bucket } = context;
  const defaultMode =
    context.mode ?? bucket?.defaultMode ?? [...locks.values()].find((lock) => lock?.mode !== undefined)?.mode;
  const changes = [...requiredLocks].flatMap(([key, { neededMs, setMs }]): LockChange[] => {
    const lock = locks.get(key);
    // 0 means that the object has no active lock.
    const beforeMs = endOf(lock, nowMs);
    if (beforeMs >= neededMs) return [];
    if (lock?.ofBucket === true) throw lockedByBucket(store);
    // An active lock keeps its mode (governance or compliance). Changing the mode either needs the permission to bypass locks, or is
    // impossible.
    const mode = (beforeMs > 0 ? lock?.mode : undefined) ?? defaultMode;
    if (mode === undefined) throw noMode(store);
    return [{ key, retainUntilMs: setMs, mode, ...(beforeMs === 0 ? {} : { beforeMs }) }];
  });
  return {
    changes: changes.toSorted((a, b) => (a.key < b.key ? -1 : 1)),
    sufficient: requiredLocks.size - changes.length,
  };
}

export interface LockReport {
  /** The locks that were extended and then confirmed by reading them back. */
  extended: LockChange[];
  failed: { key: string; error: EtcdOpsError }[];
  /** The number of locks that were not attempted, because the store had already refused several. */
  untried: number;
  /** See `LockPlan`. */
  incomplete?: EtcdOpsError;
}

/** The number of failures after which the run stops. If a permission is missing, every request fails, and a few are enough to show that. */
const FAILURES_MAX = 20;

/** Extends the locks of a plan, and reads each of them back. A single failure does not stop the others. */
export async function extendLocks(
  store: ObjectStore,
  { changes, incomplete }: LockPlan,
  { signal, onProgress }: { signal?: AbortSignal | undefined; onProgress?: ((done: number) => void) | undefined } = {},
): Promise<LockReport> {
  const report: LockReport = { extended: [], failed: [], untried: 0, ...(incomplete && { incomplete }) };
  const extend = async (change: LockChange): Promise<void> => {
    if (report.failed.length >= FAILURES_MAX) return void report.untried++;
    const error = await extendOne(store, change);
    if (error === undefined) report.extended.push(change);
    else report.failed.push({ key: change.key, error });
    onProgress?.(report.extended.length + report.failed.length);
  };
  await fetchAll(changes, extend, { readsAhead: WRITES_PARALLEL, signal });
  return report;
}

/** Extends a lock and reads it back. A refusal counts as success if another process has already locked the object for longer. */
async function extendOne(
  store: ObjectStore,
  { key, retainUntilMs, mode }: LockChange,
): Promise<EtcdOpsError | undefined> {
  const refusal = await store.extendLock!(key, { retainUntilMs, mode }).then(() => undefined, asFailure);
  const lock = await store.objectLock!(key).catch(asFailure);
  if (lock instanceof EtcdOpsError) return refusal ?? lock;
  if ((lock?.retainUntilMs ?? 0) >= retainUntilMs) return undefined;
  const message = `${store.description} accepted the extension of the lock on ${key}, but does not report the new date`;
  return (
    refusal ??
    new EtcdOpsError('STORE_REFUSED', {
      message,
      remedy: { en: 'Give the credentials permission to read object locks.', zh: '请授予该凭证读取对象锁的权限。' },
    })
  );
}

/** Returns a store's error as a value. A cancellation or any other error is thrown. */
function asFailure(error: unknown): EtcdOpsError {
  if (isEtcdOpsError(error) && error.code !== 'CANCELLED') return error;
  throw error;
}

/** Summarises all failed lock extensions in one error. Returns undefined if there are none. */
export function lockFailure({ failed, untried, incomplete }: LockReport): EtcdOpsError | undefined {
  const [first] = failed;
  if (first === undefined) return incomplete;
  const count = failed.length + untried;
  return new EtcdOpsError(first.error.code, {
    message: {
      en: `The locks of ${count} objects were not extended: ${describeError(first.error)}`,
      zh: `有 ${count} 个对象的锁定未能延长，如 ${first.key}`,
    },
    remedy: {
      en: 'The credentials need permission to read and set object retention. Also check that no access policy limits the lock period to less than you requested.',
      zh: '凭证需要有读取和设置对象保留期的权限，且允许该时长。',
    },
    facts: { key: first.key },
  });
}

function notLockable({ description }: ObjectStore): EtcdOpsError {
  return new EtcdOpsError('STORE_REFUSED', {
    message: { en: `${description} does not have Object Lock enabled`, zh: `${description} 未开启对象锁定` },
    remedy: {
      en: 'Use a bucket with Object Lock. See docs/operations/locked-buckets.md.',
      zh: '请使用已开启对象锁定的 bucket，见 docs/zh/operations/locked-buckets.md。',
    },
  });
}

function lockedByBucket({ description }: ObjectStore): EtcdOpsError {
  return new EtcdOpsError('STORE_REFUSED', {
    message: {
      en: `${description} locks all objects with one bucket policy, so the lock of a single object cannot be extended`,
      zh: `${description} 用同一条策略锁定所有对象，无法单独延长`,
    },
    remedy: {
      en: "Extend the bucket's retention period instead. Lengthen that period by the interval between two full snapshots.",
      zh: '请将 bucket 的保留策略再延长两次全量备份的间隔。',
    },
  });
}

function unknownPeriod({ description }: ObjectStore): EtcdOpsError {
  return new EtcdOpsError('STORE_REFUSED', {
    message: {
      en: `The locks on the newest backups and the pinned backups were not extended, because the default lock period is unknown. ${description} does not report that period, and no lock is visible on a newly written object`,
      zh: `默认锁定时长未知，因此未延长最新备份和固定点的锁定：${description} 不显示该时长，新对象上也看不到锁定`,
    },
    remedy: {
      en: 'Set a default lock period on the bucket, and give the credentials permission to write objects and read their locks. `protect --until` works without a default period.',
      zh: '请为 bucket 设置默认锁定时长，并允许凭证写入对象和读取其锁定。`protect --until` 不需要默认值。',
    },
  });
}

function noLockPeriod({ description }: ObjectStore, isUnknown: boolean): EtcdOpsError {
  return new EtcdOpsError('USAGE', {
    message: isUnknown
      ? { en: `${description} does not report a default lock period`, zh: `${description} 不显示默认的锁定时长` }
      : { en: `${description} has no default lock period`, zh: `${description} 没有默认的锁定时长` },
    remedy: { en: 'Specify --until.', zh: '请指定 --until。' },
  });
}

function noMode({ description }: ObjectStore): EtcdOpsError {
  return new EtcdOpsError('USAGE', {
    message: { en: `${description} has no default lock mode`, zh: `${description} 没有默认的锁定模式` },
    remedy: {
      en: 'Specify --lock-mode compliance or governance.',
      zh: '请指定 --lock-mode compliance 或 governance。',
    },
  });
}
