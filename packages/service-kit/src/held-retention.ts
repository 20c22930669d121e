// A shorter retention deletes backups, so it needs an order: an edit that shortens it in the NATS that supplied the recorded
// settings, or a confirmation. Any other one may come from an outdated file, so the recorded retention is held for a week.
// So it is after an edit that cuts a duration below a day, which is more often a wrong unit than an order.
// The schedule decides none of this, because backups on request add full snapshots that no schedule shows.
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
  storePlace,
  type ClusterRecord,
  type HeldRetention,
  type ObjectStore,
} from '@etcd-ops/core';
import { isSameRetention, isShorter } from './compare-retentions.ts';
import { parseRecordedSpec, schedulesOf } from './weakened-settings.ts';

type Retention = ClusterSpec['retention'];
type RetainedStore = Pick<ClusterSpec, 'store' | 'retention'> & { destination?: string };
type Hold = Omit<HeldRetention, 'destination'>;

const DAY_MS = 86_400_000;
const HELD_MS = 7 * DAY_MS;
const AMOUNTS = [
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
  /** The record in a destination. It knows the earlier retention there if the first store has lost its own record. */
  copied?: ClusterRecord | undefined;
}

/** The retentions of one store when settings arrive. */
interface Change {
  arriving: Retention;
  /** That of the settings which are replaced. */
  recorded: Retention;
  /** That of the recorded hold, which may be over. */
  held: Retention | undefined;
  /** The recorded one, together with a hold that still stands. */
  inForce: Retention;
  /** The settings come from the same NATS as the recorded ones. */
  isEdit: boolean;
}

/** The first case that applies decides what becomes of the hold. */
const CASES: Record<string, { applies: (change: Change) => boolean; hold: 'begins' | 'stays' | 'ends' | 'none' }> = {
  unchanged: {
    applies: ({ arriving, recorded }) => isSameRetention(arriving, recorded),
    hold: 'stays',
  },
  shorterWithoutOrder: {
    applies: ({ arriving, inForce, isEdit }) => !isEdit && isShorter(arriving, inForce),
    hold: 'begins',
  },
  cutBelowDay: {
    applies: ({ arriving, recorded }) => cutsBelowDay(arriving, recorded) && isShorter(arriving, recorded),
    hold: 'begins',
  },
  keepsAllThatIsHeld: {
    applies: ({ arriving, held }) => held === undefined || !isShorter(arriving, held, { windowReplacesCount: false }),
    hold: 'none',
  },
  // An edit that keeps more in any respect may be an incomplete correction, so it confirms nothing.
  keepsSomethingMore: {
    applies: ({ arriving, recorded }) => isShorter(recorded, arriving, { windowReplacesCount: false }),
    hold: 'stays',
  },
  shorterByOrder: {
    applies: () => true,
    hold: 'ends',
  },
};

/** Returns whether settings come from the NATS that supplied the recorded ones, and not from an earlier state of it. */
export function continuesRecord({ specSource }: ClusterRecord, source: SpecArrival['source']): boolean {
  return source !== undefined && source.fleet === specSource?.fleet && source.sequence >= specSource.sequence;
}

/** Returns the `heldRetentions` of a record once `spec` replaces its settings. */
export function findHeldRetentions(record: ClusterRecord, spec: ClusterSpec, arrival: SpecArrival): HeldRetention[] {
  const { copied } = arrival;
  const isBegunAnew = copied !== undefined && copied.createdAt !== record.createdAt;
  return storesOf(spec).flatMap((own) => {
    const { destination } = own;
    const held = findHeld(record, own, spec, arrival);
    if (destination === undefined) return held ?? [];
    const found = held ?? (isBegunAnew ? findHeld(copied, own, spec, arrival) : undefined);
    return found === undefined ? [] : { ...found, destination };
  });
}

function findHeld(
  record: ClusterRecord,
  store: RetainedStore,
  spec: ClusterSpec,
  { atMs, host, source }: SpecArrival,
): Hold | undefined {
  const recorded = findRecorded(record, store) ?? store;
  const listed = record.heldRetentions?.find(({ destination }) => destination === recorded.destination);
  const hold = listed && withoutDestination(listed);
  const change: Change = {
    arriving: store.retention,
    recorded: recorded.retention,
    held: hold && parseRetention(hold.retention),
    inForce: retentionInForce(record, recorded, atMs),
    isEdit: continuesRecord(record, source),
  };
  switch (Object.values(CASES).find(({ applies }) => applies(change))!.hold) {
    case 'begins':
      return {
        retention: change.inForce,
        host,
        at: new Date(atMs).toISOString(),
        until: new Date(atMs + HELD_MS).toISOString(),
        ...(change.isEdit ? { isEdit: true } : reachesAsFar(change, record, spec) && { isLonger: true }),
      };
    case 'stays':
      return hold;
    case 'ends':
      return hold && ended(hold);
    case 'none':
      return undefined;
  }
}

function withoutDestination(held: HeldRetention): Hold {
  const { destination: _, ...hold } = held;
  return hold;
}

/** Returns whether a duration is new or lower, and less than a day. A number of fulls has no unit that could be mistaken. */
function cutsBelowDay(arriving: Retention, recorded: Retention): boolean {
  return (['keepWithinMs', 'pointInTimeWindowMs'] as const).some((key) => {
    const ms = arriving[key] ?? 0;
    return ms > 0 && ms < Math.min(recorded[key] || Infinity, DAY_MS);
  });
}

/** Returns the retention that applies to the first store or a destination: its own, together with a held one. */
export function retentionInForce(
  record: ClusterRecord,
  { retention, destination }: { retention: Retention; destination?: string | undefined },
  nowMs: number,
): Retention {
  const held = standingRetentions(record, nowMs).find((one) => one.destination === destination);
  return held === undefined ? retention : combine(retention, parseRetention(held.retention));
}

/**
 * Ends these held retentions and their warnings, in one write. One that has been recorded since the caller read them stays.
 *
 * With `allWarningsAtMs`, it also ends the other warnings of a shorter retention or a removed destination that stand at that time, and
 * returns whether there were any. What is held stays held, with its own warning.
 * @throws EtcdOpsError STORE_..., MANIFEST_DAMAGED
 */
export async function endHeldRetentions(
  store: ObjectStore,
  cluster: string,
  confirmed: readonly HeldRetention[],
  { allWarningsAtMs }: { allWarningsAtMs?: number | undefined } = {},
): Promise<boolean> {
  const stored = await readClusterRecord(store, cluster);
  if (stored === undefined) return false;
  const released = withoutHolds(stored, confirmed);
  const record = allWarningsAtMs === undefined ? released : withoutRetentionWarnings(released, allWarningsAtMs);
  if (record !== stored) await store.put(clusterRecordKey(cluster), encodeClusterRecord(record));
  return record !== released;
}

/** Returns the same record if there is nothing to end. */
function withoutHolds(record: ClusterRecord, confirmed: readonly HeldRetention[]): ClusterRecord {
  if (record.heldRetentions === undefined || confirmed.length === 0) return record;
  const heldRetentions = record.heldRetentions.map((held) =>
    confirmed.some((one) => isDeepStrictEqual(one, held)) ? ended(held) : held,
  );
  const kinds = new Set<string>(
    confirmed.map(({ destination }) => (destination === undefined ? 'retention' : 'destinations')),
  );
  const weakened = (record.weakened ?? []).filter(({ what }) => !kinds.has(what));
  return { ...record, heldRetentions, weakened };
}

/** Returns the same record if no such warning stands. */
function withoutRetentionWarnings(record: ClusterRecord, nowMs: number): ClusterRecord {
  const standing = standingWeakenings(record, nowMs);
  const weakened = standing.filter(({ what }) => what !== 'retention' && what !== 'destinations');
  return weakened.length === standing.length ? record : { ...record, weakened };
}

/** Returns the first store of a cluster, and then its destinations. */
export function storesOf({ store, retention, destinations = [] }: ClusterSpec): RetainedStore[] {
  return [{ store, retention }, ...destinations.map((one) => ({ ...one, destination: one.name }))];
}

/** A hold that has ended stays in the record, or else the older record in a destination would begin it again. */
function ended(held: HeldRetention): HeldRetention {
  return { ...held, until: held.at };
}

/** A destination may have been renamed or become the first store, and hosts may reach one store by different addresses. */
function findRecorded(record: ClusterRecord, { store, destination }: RetainedStore): RetainedStore | undefined {
  const spec = parseRecordedSpec(record.spec);
  const stores = spec === undefined ? [] : storesOf(spec);
  return (
    stores.find((one) => storePlace(one.store) === storePlace(store)) ??
    stores.find((one) => one.destination === destination)
  );
}

/**
 * Returns whether a hold needs no warning, because the new rules reach at least as far back under the schedule. The recorded schedule says
 * nothing of the fulls of an earlier hold. Neither does the default one, which a single backup records however seldom it runs.
 */
function reachesAsFar({ arriving, recorded, inForce }: Change, record: ClusterRecord, spec: ClusterSpec): boolean {
  const before = parseRecordedSpec(record.spec);
  const { schedule: byDefault } = clusterSpecSchema.shape.snapshots.parse({});
  if (before === undefined || before.snapshots.schedule === byDefault) return false;
  if (!isSameRetention(recorded, inForce)) return false;
  return !isShorter(arriving, recorded, { schedules: schedulesOf(spec, before), ignoresCount: true });
}

/** Rules that this version cannot read may keep anything. */
export function parseRetention(recorded: unknown): Retention {
  const schema = clusterSpecSchema.shape.retention;
  return schema.safeParse(recorded).data ?? schema.parse({ policy: 'KeepAlways' });
}

/** Returns a retention that keeps all that either one keeps. */
function combine(own: Retention, held: Retention): Retention {
  const both = [own, held];
  const combined: Retention = { ...own, policy: 'KeepRules' };
  for (const key of AMOUNTS) combined[key] = Math.max(own[key] ?? 0, held[key] ?? 0);
  for (const one of both) {
    const name = policyNameOf(one);
    if (name === 'LimitBased') combined.keepLast = Math.max(combined.keepLast ?? 0, one.maxBackups);
    else if (name !== 'KeepRules' && combined.policy !== 'KeepAlways') combined.policy = name;
  }
  if (both.some((one) => retentionPolicyOf(one).deltaRetention === 'with-base')) combined.deltaRetention = 'with-base';
  return combined;
}
