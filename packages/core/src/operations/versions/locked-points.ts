import { isEtcdOpsError } from '../../base/errors.ts';
import { fetchAll } from '../../base/prefetch.ts';
import { chooseDeltas } from '../../repository/planning/choose-deltas.ts';
import { chains } from '../../repository/planning/coverage.ts';
import type { DeltaEntry, FullEntry, Inventory, TimelineInventory } from '../../repository/inventory.ts';
import { manifestKey } from '../../repository/keys/object-key.ts';
import type { ObjectLock, ObjectStore } from '../../storage/common/object-store.ts';

const READS_PARALLEL = 16;

/**
 * The objects that restore the revisions `from` to `to`: a full snapshot, and the deltas that follow it. The deltas end at the next full
 * snapshot, or where no further delta follows without a gap.
 */
export interface ChainPart {
  timeline: TimelineInventory;
  full: FullEntry;
  from: number;
  to: number;
  deltas: DeltaEntry[];
}

/**
 * Splits a repository into `ChainPart`s, oldest first. Each is a full snapshot with the deltas that a restore would apply to it. Small
 * deltas that were merged into a larger delta belong to no part.
 */
export function chainParts({ timelines }: Inventory): ChainPart[] {
  return timelines.flatMap((timeline) =>
    // There is one chain for each full snapshot, so `at + 1` is the next snapshot. A part includes at least its own snapshot's revision.
    chains(timeline).map(({ full, from, to: end }, at): ChainPart => {
      const to = Math.max(full.revision, Math.min(end, (timeline.fulls[at + 1]?.revision ?? Infinity) - 1));
      return { timeline, full, from, to, deltas: chooseDeltas(timeline.deltas, full.revision, to) ?? [] };
    }),
  );
}

export function keysOfPart({ full, deltas }: Pick<ChainPart, 'full' | 'deltas'>): string[] {
  return [full.key, manifestKey(full.key), ...deltas.map(({ key }) => key)];
}

/** Reads the locks of objects; an object without one maps to undefined. */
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
  /** The earliest lock expiry among the objects that these revisions need. It is absent if one of the objects can be deleted now. */
  untilMs?: number;
  /**
   * The time until which these revisions could be protected by extending the locks of their older objects. It is the lock expiry of the
   * newest object that they need, and is set only if it is later than `untilMs`.
   */
  couldBeMs?: number;
}

export type Protection =
  | { kind: 'unlocked' }
  | { kind: 'unknown'; reason: string }
  | {
      kind: 'read';
      /** In ascending order. If `isPartial` is set, older revisions were left out, because reading their locks would take too long. */
      ranges: ProtectedRange[];
      isPartial: boolean;
      /** True if any lock is in governance mode, which a user with the bypass permission can remove. */
      isLiftable: boolean;
    };

/** The maximum number of locks to read, because each takes a request. With merged deltas, this covers years of backups. */
const LOCKS_READ_MAX = 3000;

/** Finds until when object locks protect each restorable revision. A legal hold does not count, because it can be removed at any time. */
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
    const newestKey = keysOfPart(parts.at(-1)!).at(-1)!;
    // Credentials without permission to read the bucket's settings may still have permission to read locks.
    if (objectLock === undefined && (await store.objectLock(newestKey)) === undefined) {
      return { kind: 'unknown', reason: "the credentials have no permission to read the bucket's Object Lock setting" };
    }
    // Take the newest parts up to the limit, and always at least one. Each has a lock for every delta, the snapshot and its manifest.
    let lockCount = 0;
    const newestParts = parts
      .toReversed()
      .filter((part, at) => (lockCount += part.deltas.length + 2) <= LOCKS_READ_MAX || at === 0);
    const locks = await readObjectLocks(store, newestParts.flatMap(keysOfPart), signal);
    // If the bucket has a default lock period but no object shows a lock, the protection is unknown. Without the permission to read locks,
    // S3 omits them from its responses and reports no error.
    if (objectLock?.defaultDays !== undefined && [...locks.values()].every((lock) => lock === undefined)) {
      return {
        kind: 'unknown',
        reason:
          'no lock is visible on any backup: the backups were written before locking was turned on, or the credentials have no permission to read locks',
      };
    }
    const isLiftable = [...locks.values()].some((lock) => lock?.mode === 'governance' && endOf(lock, nowMs) > 0);
    const ranges = protectedRanges(newestParts, {
      of: (key) => endOf(locks.get(key), nowMs),
      days: objectLock?.defaultDays,
      nowMs,
    });
    return { kind: 'read', ranges, isPartial: newestParts.length < parts.length, isLiftable };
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

/** The expiry times of the locks in a repository. An object without a lock has 0. */
export interface LockEnds {
  of: (key: string) => number;
  /** The bucket's default lock period. */
  days: number | undefined;
  nowMs: number;
}

/**
 * Returns the time until which a delta's revisions should be protected. Normally that is the expiry of the delta's object lock.
 *
 * The exception is a merged delta that extends past the next full snapshot. Restores from that next snapshot need it too, so its lock may
 * have been extended for them. For such a delta, the expiry of its original lock is returned. Otherwise the locks on newer backups would
 * keep extending the locks on older backups, and no lock would ever expire.
 */
export function meantUntilMs({ to }: ChainPart, { key, last, modifiedAtMs }: DeltaEntry, ends: LockEnds): number {
  if (last <= to) return ends.of(key);
  const uploadedUntilMs = ends.days === undefined ? 0 : modifiedAtMs + ends.days * 86_400_000;
  return uploadedUntilMs > ends.nowMs ? Math.min(ends.of(key), uploadedUntilMs) : 0;
}

/** A `ProtectedRange` within one timeline. 0 stands for an absent time. */
interface LockedSpan {
  from: number;
  to: number;
  untilMs: number;
  couldBeMs: number;
}

/** Computes the protected ranges. If several full snapshots can restore a revision, the one with the longest protection counts. */
function protectedRanges(parts: readonly ChainPart[], ends: LockEnds): ProtectedRange[] {
  const byTimeline = [...Map.groupBy(parts, ({ timeline }) => timeline)];
  return byTimeline
    .toSorted(([left], [right]) => left.timeline - right.timeline)
    .flatMap(([timeline, timelineParts]) => {
      const spans = timelineParts.flatMap((part) => lockedSpansOf(part, ends));
      return mergeSpans(spans).map(({ from, to, untilMs, couldBeMs }) => ({
        timeline: timeline.timeline,
        from,
        to,
        ...(untilMs === 0 ? {} : { untilMs }),
        ...(couldBeMs > untilMs ? { couldBeMs } : {}),
      }));
    });
}

/** Returns one span for the full snapshot and one for each delta. A span is protected only as long as everything before it in the part. */
function lockedSpansOf(part: ChainPart, ends: LockEnds): LockedSpan[] {
  const { full, from, to, deltas } = part;
  let untilMs = Math.min(ends.of(full.key), ends.of(manifestKey(full.key)));
  const spans = [{ from, to: full.revision, untilMs, couldBeMs: untilMs }];
  for (const delta of deltas) {
    untilMs = Math.min(untilMs, ends.of(delta.key));
    spans.push({
      from: spans.at(-1)!.to + 1,
      to: Math.min(delta.last, to),
      untilMs,
      couldBeMs: meantUntilMs(part, delta, ends),
    });
  }
  return spans;
}

/** Combines overlapping spans, of which the longest protection applies. Adjacent spans with the same expiry are joined. */
function mergeSpans(spans: readonly LockedSpan[]): LockedSpan[] {
  // Cut the revisions at every boundary, and take the best protection for each piece.
  const starts = [...new Set(spans.flatMap(({ from, to }) => [from, to + 1]))].toSorted((a, b) => a - b);
  const joined: LockedSpan[] = [];
  for (const [at, from] of starts.slice(0, -1).entries()) {
    const covering = spans.filter((span) => span.from <= from && from <= span.to);
    if (covering.length === 0) continue;
    const untilMs = Math.max(...covering.map((span) => span.untilMs));
    const couldBeMs = Math.max(...covering.map((span) => span.couldBeMs));
    const [last, to] = [joined.at(-1), starts[at + 1]! - 1];
    if (last?.untilMs !== untilMs || last.to + 1 !== from) joined.push({ from, to, untilMs, couldBeMs });
    else Object.assign(last, { to, couldBeMs: Math.max(last.couldBeMs, couldBeMs) });
  }
  return joined;
}
