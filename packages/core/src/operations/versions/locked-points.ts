import { isEtcdOpsError } from '../../base/errors.ts';
import { fetchAll } from '../../base/prefetch.ts';
import { chooseDeltas } from '../../repository/planning/choose-deltas.ts';
import { chains } from '../../repository/planning/coverage.ts';
import type { DeltaEntry, FullEntry, Inventory, TimelineInventory } from '../../repository/inventory.ts';
import { manifestKey } from '../../repository/keys/object-key.ts';
import type { ObjectLock, ObjectStore } from '../../storage/common/object-store.ts';

const READS_PARALLEL = 16;

/** A full with the deltas that lead from it to the next full, or to the end of its chain: what restores the revisions `from` to `to`. */
export interface ChainPart {
  timeline: TimelineInventory;
  full: FullEntry;
  from: number;
  to: number;
  deltas: DeltaEntry[];
}

/** Splits a repository into the parts that restores use, oldest first. Deltas that a merged one replaces are in none. */
export function chainParts({ timelines }: Inventory): ChainPart[] {
  return timelines.flatMap((timeline) =>
    chains(timeline).map(({ full, from, to: end }, at): ChainPart => {
      const to = Math.max(full.revision, Math.min(end, (timeline.fulls[at + 1]?.revision ?? Infinity) - 1));
      return { timeline, full, from, to, deltas: chooseDeltas(timeline.deltas, full.revision, to) ?? [] };
    }),
  );
}

/** The objects without which no revision of a part can be restored, and those for its later revisions. */
export function keysOfPart({ full, deltas }: Pick<ChainPart, 'full' | 'deltas'>): string[] {
  return [full.key, manifestKey(full.key), ...deltas.map(({ key }) => key)];
}

/**
 * Reads the locks of objects; an object without one maps to undefined.
 * @throws EtcdOpsError STORE_..., CANCELLED.
 */
export async function readObjectLocks(
  store: ObjectStore,
  keys: Iterable<string>,
  signal: AbortSignal | undefined,
): Promise<Map<string, ObjectLock | undefined>> {
  const read = async (key: string) => [key, await store.objectLock?.(key)] as const;
  return new Map(await fetchAll([...new Set(keys)], read, { readsAhead: READS_PARALLEL, signal }));
}

/** Revisions whose objects are all locked until the same time. */
export interface ProtectedRange {
  timeline: number;
  from: number;
  to: number;
  /** The earliest end of a lock among the objects that they need. Absent: one of them can be destroyed now. */
  untilMs?: number;
  /** The lock of their own newest object, if it lasts longer: extending the others would protect them until then. */
  couldBeMs?: number;
}

export type Protection =
  | { kind: 'unlocked' }
  | { kind: 'unknown'; reason: string }
  | {
      kind: 'read';
      /** Ascending. With `isPartial`, older revisions are missing, because reading all locks would take too long. */
      ranges: ProtectedRange[];
      isPartial: boolean;
      /** A lock in governance mode is among them: a special permission lifts it. */
      isLiftable: boolean;
    };

/** Each lock is a request of its own. With merged deltas, this covers years. */
const LOCKS_READ_MAX = 3000;

/**
 * Finds until when the store protects each restorable revision. A legal hold has no end that could be relied on, so it does not count.
 * @throws EtcdOpsError CANCELLED.
 */
export async function readProtection(
  store: ObjectStore,
  inventory: Inventory,
  { nowMs, signal }: { nowMs: number; signal?: AbortSignal | undefined },
): Promise<Protection> {
  const parts = chainParts(inventory);
  if (store.objectLock === undefined || parts.length === 0) return { kind: 'unlocked' };
  try {
    const { objectLock } = (await store.bucketFacts?.(signal === undefined ? {} : { signal })) ?? {};
    if (objectLock?.enabled === false) return { kind: 'unlocked' };
    const newest = keysOfPart(parts.at(-1)!).at(-1)!;
    // Credentials that may not read the bucket's settings may still read locks.
    if (objectLock === undefined && (await store.objectLock(newest)) === undefined) {
      return { kind: 'unknown', reason: "the credentials have no permission to read the bucket's Object Lock setting" };
    }
    let count = 0;
    const read = parts
      .toReversed()
      .filter((part, at) => (count += part.deltas.length + 2) <= LOCKS_READ_MAX || at === 0);
    const locks = await readObjectLocks(store, read.flatMap(keysOfPart), signal);
    // S3 leaves the lock out of its answer, without an error, when the permission to read it is missing.
    if (objectLock?.defaultDays !== undefined && [...locks.values()].every((lock) => lock === undefined)) {
      return {
        kind: 'unknown',
        reason: 'no backup shows a lock: the backups are older than the lock setting, or the credentials have no permission to read locks',
      };
    }
    const isLiftable = [...locks.values()].some((lock) => lock?.mode === 'governance' && endOf(lock, nowMs) > 0);
    const ranges = protectedRanges(read, {
      of: (key) => endOf(locks.get(key), nowMs),
      days: objectLock?.defaultDays,
      nowMs,
    });
    return { kind: 'read', ranges, isPartial: read.length < parts.length, isLiftable };
  } catch (error) {
    if (!isEtcdOpsError(error) || error.code === 'CANCELLED') throw error;
    return { kind: 'unknown', reason: error.message };
  }
}

/** Returns when a lock expires, or 0 if there is no active lock. */
export function endOf(lock: ObjectLock | undefined, nowMs: number): number {
  const untilMs = lock?.retainUntilMs ?? 0;
  return untilMs > nowMs ? untilMs : 0;
}

/** The ends of the locks of a repository; 0 where there is none. */
export interface LockEnds {
  of: (key: string) => number;
  /** The bucket's default time. */
  days: number | undefined;
  nowMs: number;
}

/**
 * Returns the time until which a delta's revisions should be protected, which is normally the end of its own lock. A merged delta may reach
 * into the next part, and have its lock extended for that part. Only its original lock counts then. Otherwise each chain would keep the
 * previous one locked, and no lock would ever expire.
 */
export function meantUntilMs({ to }: ChainPart, { key, last, modifiedAtMs }: DeltaEntry, ends: LockEnds): number {
  if (last <= to) return ends.of(key);
  const uploadedUntilMs = ends.days === undefined ? 0 : modifiedAtMs + ends.days * 86_400_000;
  return uploadedUntilMs > ends.nowMs ? Math.min(ends.of(key), uploadedUntilMs) : 0;
}

interface Stretch {
  from: number;
  to: number;
  untilMs: number;
  couldBeMs: number;
}

/** A revision that several parts restore is protected as long as the best of them. Pure. */
function protectedRanges(parts: readonly ChainPart[], ends: LockEnds): ProtectedRange[] {
  const byTimeline = [...Map.groupBy(parts, ({ timeline }) => timeline)];
  return byTimeline
    .toSorted(([left], [right]) => left.timeline - right.timeline)
    .flatMap(([timeline, own]) => {
      const stretches = own.flatMap((part) => stretchesOf(part, ends));
      return bestOf(stretches).map(({ from, to, untilMs, couldBeMs }) => ({
        timeline: timeline.timeline,
        from,
        to,
        ...(untilMs === 0 ? {} : { untilMs }),
        ...(couldBeMs > untilMs ? { couldBeMs } : {}),
      }));
    });
}

function stretchesOf(part: ChainPart, ends: LockEnds): Stretch[] {
  const { full, from, to, deltas } = part;
  let untilMs = Math.min(ends.of(full.key), ends.of(manifestKey(full.key)));
  const stretches = [{ from, to: full.revision, untilMs, couldBeMs: untilMs }];
  for (const delta of deltas) {
    untilMs = Math.min(untilMs, ends.of(delta.key));
    stretches.push({
      from: stretches.at(-1)!.to + 1,
      to: Math.min(delta.last, to),
      untilMs,
      couldBeMs: meantUntilMs(part, delta, ends),
    });
  }
  return stretches;
}

/** Cuts at every boundary, takes the longest protection of each piece, and joins neighbours that end together. */
function bestOf(stretches: readonly Stretch[]): Stretch[] {
  const starts = [...new Set(stretches.flatMap(({ from, to }) => [from, to + 1]))].toSorted((a, b) => a - b);
  const joined: Stretch[] = [];
  for (const [at, from] of starts.slice(0, -1).entries()) {
    const covering = stretches.filter((stretch) => stretch.from <= from && from <= stretch.to);
    if (covering.length === 0) continue;
    const untilMs = Math.max(...covering.map((stretch) => stretch.untilMs));
    const couldBeMs = Math.max(...covering.map((stretch) => stretch.couldBeMs));
    const [last, to] = [joined.at(-1), starts[at + 1]! - 1];
    if (last?.untilMs !== untilMs || last.to + 1 !== from) joined.push({ from, to, untilMs, couldBeMs });
    else Object.assign(last, { to, couldBeMs: Math.max(last.couldBeMs, couldBeMs) });
  }
  return joined;
}
