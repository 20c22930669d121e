// Decides when a shorter retention policy takes effect. A shorter policy deletes backups, so it must be intentional. The shorter policy
// applies at once if the user confirms it. It also applies at once if it is an edit of the current settings. A policy counts as an edit if
// it comes from the same NATS installation as the settings that are recorded in the repository.
//
// Any other shorter policy may come from an outdated file. It becomes a pending retention change, and the recorded policy stays in force
// for a week. An edit that cuts a duration to less than a day is also left pending, because the user has often just typed the
// wrong unit.
//
// The snapshot schedule does not affect this decision, because on-demand backups add full snapshots outside the schedule.
import { isDeepStrictEqual } from 'node:util';
import { clusterSpecSchema, type ClusterSpec } from '@etcd-ops/bus';
import {
  clusterRecordKey,
  encodeClusterRecord,
  policyNameOf,
  readClusterRecord,
  retentionPolicyOf,
  standingRetentions,
  standingWeakenings,
  storeLocationKey,
  type ClusterRecord,
  type ObjectStore,
  type PendingRetention,
} from '@etcd-ops/core';
import { isSameRetention, isShorter } from './compare-retentions.ts';
import { parseRecordedSpec, schedulesOf } from './weakened-settings.ts';

type Retention = ClusterSpec['retention'];
type RetainedStore = Pick<ClusterSpec, 'store' | 'retention'> & { destination?: string };
type PendingChange = Omit<PendingRetention, 'destination'>;

const DAY_MS = 86_400_000;
const PENDING_MS = 7 * DAY_MS;
const NUMERIC_RULES = [
  'keepLast',
  'keepHourly',
  'keepDaily',
  'keepWeekly',
  'keepMonthly',
  'keepYearly',
  'keepWithinMs',
  'pointInTimeWindowMs',
] as const;

export interface SpecArrival {
  atMs: number;
  host: string;
  source?: ClusterRecord['specSource'] | undefined;
  /**
   * The cluster record (`cluster.json`) in a copy destination. If the primary store has lost its cluster record, this copy still shows
   * which retention policy the destination had.
   */
  copied?: ClusterRecord | undefined;
}

/** The retention policies of one store, as they are when the cluster's settings are about to be replaced. */
interface Change {
  arriving: Retention;
  /** The policy in the settings that are being replaced. */
  recorded: Retention;
  /**
   * A change to a shorter retention policy can be left pending for a time. This is the earlier policy, which stays in force during that
   * time. That time may already have expired.
   */
  earlier: Retention | undefined;
  /** The policy that applies now. It is the recorded policy, combined with the earlier policy if a retention change is still pending. */
  inForce: Retention;
  /** Whether the new settings are an edit of the recorded settings, which means that both come from the same NATS installation. */
  isEdit: boolean;
}

/**
 * When new settings arrive, the first matching rule decides whether a pending retention change begins, stays or ends. `ends` keeps the
 * change in the record as ended, and `none` removes it.
 */
const CASES: Record<string, { applies: (change: Change) => boolean; effect: 'begins' | 'stays' | 'ends' | 'none' }> = {
  unchanged: {
    applies: ({ arriving, recorded }) => isSameRetention(arriving, recorded),
    effect: 'stays',
  },
  shorterUnconfirmed: {
    applies: ({ arriving, inForce, isEdit }) => !isEdit && isShorter(arriving, inForce),
    effect: 'begins',
  },
  cutBelowDay: {
    applies: ({ arriving, recorded }) => cutsBelowDay(arriving, recorded) && isShorter(arriving, recorded),
    effect: 'begins',
  },
  keepsAllOfEarlier: {
    applies: ({ arriving, earlier }) =>
      earlier === undefined || !isShorter(arriving, earlier, { windowReplacesCount: false }),
    effect: 'none',
  },
  // A shorter policy is pending, and the user has edited it again. If the new edit keeps more backups in any respect, leave the change
  // pending. The user may be trying to revert the shorter policy, so the edit must not count as a confirmation of that policy.
  keepsSomethingMore: {
    applies: ({ arriving, recorded }) => isShorter(recorded, arriving, { windowReplacesCount: false }),
    effect: 'stays',
  },
  shorterConfirmed: {
    applies: () => true,
    effect: 'ends',
  },
};

/**
 * Returns whether the new settings and the recorded settings come from the same NATS installation. It is false if that NATS has been
 * reverted to an earlier state.
 */
export function continuesRecord({ specSource }: ClusterRecord, source: SpecArrival['source']): boolean {
  return source !== undefined && source.fleet === specSource?.fleet && source.sequence >= specSource.sequence;
}

/** Returns the pending retention changes (`heldRetentions`) to save in `cluster.json` when `spec` replaces the settings in that file. */
export function findPendingRetentions(
  record: ClusterRecord,
  spec: ClusterSpec,
  arrival: SpecArrival,
): PendingRetention[] {
  const { copied } = arrival;
  // The primary store has lost its record and created a new one, which does not show the destination's earlier policy.
  const isRecordRecreated = copied !== undefined && copied.createdAt !== record.createdAt;
  return storesOf(spec).flatMap((retainedStore) => {
    const { destination } = retainedStore;
    const pending = findPendingChange(record, retainedStore, spec, arrival);
    if (destination === undefined) return pending ?? [];
    const found = pending ?? (isRecordRecreated ? findPendingChange(copied, retainedStore, spec, arrival) : undefined);
    return found === undefined ? [] : { ...found, destination };
  });
}

function findPendingChange(
  record: ClusterRecord,
  store: RetainedStore,
  spec: ClusterSpec,
  { atMs, host, source }: SpecArrival,
): PendingChange | undefined {
  // A store that is new has no recorded policy, and so counts as unchanged.
  const recorded = findRecorded(record, store) ?? store;
  const listed = record.heldRetentions?.find(({ destination }) => destination === recorded.destination);
  const pending = listed && withoutDestination(listed);
  const change: Change = {
    arriving: store.retention,
    recorded: recorded.retention,
    earlier: pending && parseRetention(pending.retention),
    inForce: retentionInForce(record, recorded, atMs),
    isEdit: continuesRecord(record, source),
  };
  switch (Object.values(CASES).find(({ applies }) => applies(change))!.effect) {
    case 'begins':
      return {
        retention: change.inForce,
        host,
        at: new Date(atMs).toISOString(),
        until: new Date(atMs + PENDING_MS).toISOString(),
        ...(change.isEdit && { isEdit: true }),
        ...(reachesAsFar(change, record, spec) && { isLonger: true }),
      };
    case 'stays':
      // A change that needed no warning gets one if the new edit shortens the retention.
      return pending?.isLonger === true && isShortened(change, record, spec) ? withWarning(pending) : pending;
    case 'ends':
      return pending && markEnded(pending);
    case 'none':
      return undefined;
  }
}

/** Removes `isLonger`, which suppresses the warning about a pending retention change (see `reachesAsFar`). */
function withWarning(pending: PendingChange): PendingChange {
  const { isLonger: _, ...rest } = pending;
  return rest;
}

function withoutDestination(pending: PendingRetention): PendingChange {
  const { destination: _, ...rest } = pending;
  return rest;
}

/**
 * Returns whether the new policy shortens a retention period to less than a day. A period that was unset counts as unlimited. Snapshot
 * counts are ignored, because they have no unit that a user could get wrong.
 */
function cutsBelowDay(arriving: Retention, recorded: Retention): boolean {
  return (['keepWithinMs', 'pointInTimeWindowMs'] as const).some((key) => {
    const ms = arriving[key] ?? 0;
    return ms > 0 && ms < Math.min(recorded[key] || Infinity, DAY_MS);
  });
}

/**
 * Returns the retention policy in force for the primary store or a copy destination. This is the configured policy, combined with the
 * earlier policy if a retention change is still pending.
 */
export function retentionInForce(
  record: ClusterRecord,
  { retention, destination }: { retention: Retention; destination?: string | undefined },
  nowMs: number,
): Retention {
  const pending = standingRetentions(record, nowMs).find((one) => one.destination === destination);
  return pending === undefined ? retention : combine(retention, parseRetention(pending.retention));
}

/**
 * Confirms the given pending retention changes. It ends them and their warnings in one write. A change that was recorded after
 * the caller read the list stays pending.
 *
 * With `allWarningsAtMs`, the function also ends other warnings about a shorter retention policy or a removed destination, if they are
 * active at that time. It returns whether it found any. Changes that are not in the list stay pending, and keep their own warnings.
 * @throws EtcdOpsError STORE_..., MANIFEST_DAMAGED
 */
export async function endPendingRetentions(
  store: ObjectStore,
  cluster: string,
  confirmed: readonly PendingRetention[],
  { allWarningsAtMs }: { allWarningsAtMs?: number | undefined } = {},
): Promise<boolean> {
  const stored = await readClusterRecord(store, cluster);
  if (stored === undefined) return false;
  const afterConfirming = withoutPendingChanges(stored, confirmed);
  const record =
    allWarningsAtMs === undefined ? afterConfirming : withoutRetentionWarnings(afterConfirming, allWarningsAtMs);
  if (record !== stored) await store.put(clusterRecordKey(cluster), encodeClusterRecord(record));
  // Both helpers return the same object if they change nothing.
  return record !== afterConfirming;
}

/** Returns the cluster record with the confirmed retention changes marked as ended, or the same object if there are none. */
function withoutPendingChanges(record: ClusterRecord, confirmed: readonly PendingRetention[]): ClusterRecord {
  if (record.heldRetentions === undefined || confirmed.length === 0) return record;
  const heldRetentions = record.heldRetentions.map((pending) =>
    confirmed.some((one) => isDeepStrictEqual(one, pending)) ? markEnded(pending) : pending,
  );
  // The warnings about these changes are of the kind `retention` for the primary store, and `destinations` for a secondary store.
  const kinds = new Set<string>(
    confirmed.map(({ destination }) => (destination === undefined ? 'retention' : 'destinations')),
  );
  const weakened = (record.weakened ?? []).filter(({ what }) => !kinds.has(what));
  return { ...record, heldRetentions, weakened };
}

/** Returns the record with its retention warnings ended, or the same object if none is active. */
function withoutRetentionWarnings(record: ClusterRecord, nowMs: number): ClusterRecord {
  const standing = standingWeakenings(record, nowMs);
  const weakened = standing.filter(({ what }) => what !== 'retention' && what !== 'destinations');
  return weakened.length === standing.length ? record : { ...record, weakened };
}

/** Returns the primary store of a cluster, followed by its copy destinations. */
export function storesOf({ store, retention, destinations = [] }: ClusterSpec): RetainedStore[] {
  return [{ store, retention }, ...destinations.map((one) => ({ ...one, destination: one.name }))];
}

/**
 * Marks a pending retention change as ended, but does not remove it from the cluster record (`cluster.json`). A secondary store
 * may have an outdated copy of that record. If the change were removed, it would be started again from that copy.
 */
function markEnded(pending: PendingRetention): PendingRetention {
  return { ...pending, until: pending.at };
}

/**
 * Finds a store in the recorded settings. The store is matched by its location first, because a copy destination may have been renamed or
 * have become the primary store. Otherwise it is matched by its name, because hosts may reach one store at different addresses.
 */
function findRecorded(record: ClusterRecord, { store, destination }: RetainedStore): RetainedStore | undefined {
  const spec = parseRecordedSpec(record.spec);
  const stores = spec === undefined ? [] : storesOf(spec);
  return (
    stores.find((one) => storeLocationKey(one.store) === storeLocationKey(store)) ??
    stores.find((one) => one.destination === destination)
  );
}

/**
 * Returns whether a pending retention change needs no warning. That is the case if, given the snapshot schedule, the new rules keep backups
 * at least as long as the old rules.
 *
 * The result is false whenever the recorded schedule is unreliable, which happens in two cases. If an earlier retention change is still
 * pending, the snapshots that it protects may have been taken on a different schedule. And a one-off backup records the default schedule,
 * however seldom the user really runs it.
 */
function reachesAsFar(change: Change, record: ClusterRecord, spec: ClusterSpec): boolean {
  const { schedule: defaultSchedule } = clusterSpecSchema.shape.snapshots.parse({});
  const hasDefaultSchedule = parseRecordedSpec(record.spec)?.snapshots.schedule === defaultSchedule;
  if (hasDefaultSchedule && record.specSource?.isScheduled !== true) return false;
  return isSameRetention(change.recorded, change.inForce) && !isShortened(change, record, spec);
}

/** Returns whether, given the snapshot schedule, the new rules may keep backups for less time than the recorded rules. */
function isShortened({ arriving, recorded }: Change, record: ClusterRecord, spec: ClusterSpec): boolean {
  const before = parseRecordedSpec(record.spec);
  if (before === undefined) return true;
  return isShorter(arriving, recorded, { schedules: schedulesOf(spec, before), ignoresCount: true });
}

/** Parses a recorded policy. Rules that this version cannot read are assumed to keep everything. */
export function parseRetention(recorded: unknown): Retention {
  const schema = clusterSpecSchema.shape.retention;
  return schema.safeParse(recorded).data ?? schema.parse({ policy: 'KeepAlways' });
}

/** Returns a policy that keeps every backup that either policy keeps. */
function combine(own: Retention, earlier: Retention): Retention {
  const both = [own, earlier];
  const combined: Retention = { ...own, policy: 'KeepRules' };
  for (const key of NUMERIC_RULES) combined[key] = Math.max(own[key] ?? 0, earlier[key] ?? 0);
  // A named policy is kept as well. `LimitBased` becomes a number of snapshots, and `KeepAlways` overrides every other name.
  for (const one of both) {
    const name = policyNameOf(one);
    if (name === 'LimitBased') combined.keepLast = Math.max(combined.keepLast ?? 0, one.maxBackups);
    else if (name !== 'KeepRules' && combined.policy !== 'KeepAlways') combined.policy = name;
  }
  if (both.some((one) => retentionPolicyOf(one).deltaRetention === 'with-base')) combined.deltaRetention = 'with-base';
  return combined;
}
