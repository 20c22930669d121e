// Decides when a shorter retention policy takes effect. A shorter policy deletes backups, so it must be intentional. It applies at once if
// it is an edit of the current settings, which means that it comes from the same NATS installation as the settings that are recorded in the
// repository.
//
// Any other shorter policy may come from an outdated file. It becomes a pending retention change, and the recorded policy stays in force
// until the user confirms the change. Two kinds of edit are also left pending. One cuts a duration to less than a day, because the user has
// often just typed the wrong unit. The other brings in a preset or a default, whose values the user has not typed.
import { isDeepStrictEqual } from 'node:util';
import { clusterSpecSchema, hasChosenRules, type ClusterSpec } from '@etcd-ops/bus';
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
import { RECOMMENDED, SPEC_DEFAULTS } from '@etcd-ops/texts/parse';
import { isSameRetention, isShorter } from './compare-retentions.ts';
import { parseRecordedSpec, schedulesOf } from './weakened-settings.ts';

type Retention = ClusterSpec['retention'];
export type RetainedStore = Pick<ClusterSpec, 'store' | 'retention' | 'managedBy'> & {
  destination?: string;
  replica?: boolean;
};
type PendingChange = Omit<PendingRetention, 'destination'>;

const DAY_MS = 86_400_000;
/** The `until` of a pending change. A host that runs 0.11 applies the change at that time, and so waits for the confirmation too. */
export const NEVER = '9999-12-31T23:59:59.000Z';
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
  /** The policy before a change that is pending, or was pending until it was confirmed. */
  earlier: Retention | undefined;
  /** The policy that applies now. It is the recorded policy, combined with the earlier policy if a retention change is still pending. */
  inForce: Retention;
  /** Whether the new settings are an edit of the recorded settings, which means that both come from the same NATS installation. */
  isEdit: boolean;
  /** Whether the new point-in-time window may replace the default number of full snapshots (see `windowCoversDefault`). */
  replacesDefault: boolean;
}

/**
 * When new settings arrive, the first matching rule decides whether a pending retention change begins, stays as it is, or is removed from
 * the record (`none`).
 */
const CASES: Record<string, { applies: (change: Change) => boolean; effect: 'begins' | 'stays' | 'none' }> = {
  unchanged: {
    applies: ({ arriving, recorded }) => isSameRetention(arriving, recorded),
    effect: 'stays',
  },
  shorterUnconfirmed: {
    applies: (change) => !change.isEdit && shortens(change, change.inForce),
    effect: 'begins',
  },
  cutBelowDay: {
    applies: (change) => cutsBelowDay(change) && shortens(change, change.recorded),
    effect: 'begins',
  },
  shorterByPreset: {
    applies: (change) => bringsPresetOrDefault(change) && shortens(change, change.recorded),
    effect: 'begins',
  },
  keepsAllOfEarlier: {
    applies: ({ arriving, earlier }) =>
      earlier === undefined || !isShorter(arriving, earlier, { windowReplacesCount: false }),
    effect: 'none',
  },
  // A further edit is no confirmation, because the user may not have seen what the earlier policy keeps.
  editedAgain: {
    applies: () => true,
    effect: 'stays',
  },
};

function shortens({ arriving, replacesDefault }: Change, earlier: Retention): boolean {
  return isShorter(arriving, earlier, {
    windowReplacesCount: replacesDefault && !hasChosenRules({ retention: earlier }),
  });
}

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
  const stores = storesOf(spec);
  const changes = stores.flatMap((retainedStore) => {
    const { destination } = retainedStore;
    const pending = findPendingChange(record, retainedStore, spec, arrival);
    if (destination === undefined) return pending ?? [];
    // The primary store's record does not show the destination's earlier policy if it was recreated, or has only the default for it.
    const needsCopy = copied !== undefined && (copied.createdAt !== record.createdAt || !hasChosenRules(retainedStore));
    const found = pending ?? (needsCopy ? findPendingChange(copied, retainedStore, spec, arrival) : undefined);
    return found === undefined ? [] : { ...found, destination };
  });
  // A change stays pending while its destination is left out of the settings, as by a one-off backup.
  const names = stores.flatMap((store) => [store.destination, findRecorded(record, store)?.destination]);
  return [...changes, ...standingRetentions(record).filter(({ destination }) => !names.includes(destination))];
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
    inForce: retentionInForce(record, recorded),
    isEdit: continuesRecord(record, source),
    replacesDefault: windowCoversDefault(store.retention, record, spec, atMs),
  };
  switch (Object.values(CASES).find(({ applies }) => applies(change))!.effect) {
    case 'begins':
      return {
        retention: change.inForce,
        host,
        at: new Date(atMs).toISOString(),
        until: NEVER,
        ...(change.isEdit && cutsBelowDay(change) && { isEdit: true }),
      };
    case 'stays':
      return pending === undefined || pending.until === pending.at ? pending : { ...pending, until: NEVER };
    case 'none':
      return undefined;
  }
}

function withoutDestination(pending: PendingRetention): PendingChange {
  const { destination: _, ...rest } = pending;
  return rest;
}

/**
 * Returns whether the new policy shortens a retention period to less than a day. A period that was unset counts as unlimited. Snapshot
 * counts are ignored, because they have no unit that a user could get wrong.
 */
function cutsBelowDay({ arriving, recorded }: Change): boolean {
  return (['keepWithinMs', 'pointInTimeWindowMs'] as const).some((key) => {
    const ms = arriving[key] ?? 0;
    return ms > 0 && ms < Math.min(recorded[key] || Infinity, DAY_MS);
  });
}

/**
 * Returns whether an edit brings in the window or the count of the preset `recommended`, or the default count. A spec does
 * not say where its values came from, and other settings may override a part of the preset, so each value is recognised on its own.
 */
function bringsPresetOrDefault({ arriving, recorded }: Change): boolean {
  const windowMs = arriving.pointInTimeWindowMs ?? 0;
  if (windowMs === RECOMMENDED.pointInTimeWindowDays * DAY_MS && windowMs !== recorded.pointInTimeWindowMs) return true;
  if (policyNameOf(arriving) !== 'LimitBased') return false;
  if (policyNameOf(recorded) === 'LimitBased' && recorded.maxBackups === arriving.maxBackups) return false;
  const isDefaultCount = arriving.maxBackups === SPEC_DEFAULTS['retention.maxBackups'];
  return isDefaultCount || (windowMs > 0 && arriving.maxBackups === RECOMMENDED.maxBackups);
}

/**
 * Returns the retention policy in force for the primary store or a copy destination. This is the configured policy, combined with the
 * earlier policy if a retention change is still pending.
 */
export function retentionInForce(
  record: ClusterRecord,
  { retention, destination }: { retention: Retention; destination?: string | undefined },
): Retention {
  const pending = standingRetentions(record).find((one) => one.destination === destination);
  return pending === undefined ? retention : combineRetentions(retention, parseRetention(pending.retention));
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
export function storesOf({ store, retention, managedBy, destinations = [] }: ClusterSpec): RetainedStore[] {
  return [
    { store, retention, ...(managedBy && { managedBy }) },
    ...destinations.map((one) => ({ ...one, destination: one.name })),
  ];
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
export function findRecorded(record: ClusterRecord, { store, destination }: RetainedStore): RetainedStore | undefined {
  const spec = parseRecordedSpec(record.spec);
  const stores = spec === undefined ? [] : storesOf(spec);
  return (
    stores.find((one) => storeLocationKey(one.store) === storeLocationKey(store)) ??
    stores.find((one) => one.destination === destination)
  );
}

/**
 * Returns whether a policy's point-in-time window reaches at least as far back as the default number of full snapshots does. One-off backups
 * do not follow the recorded schedule, so for them the window must cover the whole life of the repository.
 */
function windowCoversDefault(retention: Retention, record: ClusterRecord, spec: ClusterSpec, atMs: number): boolean {
  const before = parseRecordedSpec(record.spec);
  if (before === undefined || record.specSource?.isScheduled !== true) {
    return atMs - Date.parse(record.createdAt) < (retention.pointInTimeWindowMs ?? 0);
  }
  const comparison = { schedules: schedulesOf(spec, before), windowReplacesCount: false, ignoresCount: true };
  return !isShorter(retention, clusterSpecSchema.shape.retention.parse({}), comparison);
}

/** Parses a recorded policy. Rules that this version cannot read are assumed to keep everything. */
export function parseRetention(recorded: unknown): Retention {
  const schema = clusterSpecSchema.shape.retention;
  return schema.safeParse(recorded).data ?? schema.parse({ policy: 'KeepAlways' });
}

/** Returns a policy that keeps every backup that either policy keeps. */
export function combineRetentions(own: Retention, earlier: Retention): Retention {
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
