// The retention policy belongs to the repository. A writer whose settings have no retention rules follows the recorded policy, and the
// built-in default applies only to a new repository.
import { hostname } from 'node:os';
import { clusterSpecSchema, hasChosenRules, isRuleField, type ClusterSpec } from '@etcd-ops/bus';
import {
  isOfCluster,
  readInventory,
  standingRetentions,
  type ClusterRecord,
  type ObjectStore,
  type PendingRetention,
} from '@etcd-ops/core';
import { RECOMMENDED } from '@etcd-ops/texts/parse';
import { isSameRetention, isShorter, withSameReach, type Schedules } from './compare-retentions.ts';
import { combineRetentions, findRecorded, NEVER, retentionInForce, type RetainedStore } from './pending-retention.ts';
import { parseRecordedSpec, schedulesOf } from './weakened-settings.ts';

type Retention = ClusterSpec['retention'];

/** Stands for a policy that was lost. No version can parse it, so every version keeps all backups in its place. */
const UNKNOWN_POLICY = { policy: 'Unknown' };
/** A repository's first full snapshot may be this much older than its record, because an upload takes time and clocks differ. */
const FIRST_RECORD_MS = 3_600_000;

/**
 * Returns the spec with the recorded rules for each store for which the user has chosen none. How far those rules reach depends on the
 * recorded schedule, so a one-off backup, which follows no schedule, inherits that too.
 */
export function withRecordedRules(
  own: ClusterSpec,
  record: ClusterRecord | undefined,
  source?: ClusterRecord['specSource'],
): ClusterSpec {
  const recorded = parseRecordedSpec(record?.spec);
  if (record === undefined || recorded === undefined) return own;
  const isOneOff = source !== undefined && source.isScheduled !== true;
  const { schedule } = (isOneOff && !hasChosenRules(own) && hasChosenRules(recorded) ? recorded : own).snapshots;
  const spec = { ...own, snapshots: { ...own.snapshots, schedule } };
  const schedules = schedulesOf(spec, recorded);
  const destinations = spec.destinations?.map((one) => ({
    ...one,
    retention: rulesFor({ ...one, destination: one.name }, record, schedules),
  }));
  return { ...spec, retention: rulesFor(spec, record, schedules), ...(destinations && { destinations }) };
}

function rulesFor(store: RetainedStore, record: ClusterRecord, schedules: Schedules): Retention {
  const recorded = hasChosenRules(store) ? undefined : findRecorded(record, store);
  if (recorded === undefined) return store.retention;
  const pending = standingRetentions(record).find(({ destination }) => destination === recorded.destination);
  // A pending change to the default is cancelled, because no user has asked for it. Versions up to 0.11 recorded such changes.
  const isCancelled = pending !== undefined && !isUnknownPolicy(pending) && !hasChosenRules(recorded);
  const saved = isCancelled ? retentionInForce(record, recorded) : recorded.retention;
  const inherited = hasChosenRules(recorded) ? withSameReach(saved, schedules) : saved;
  // The off-site copy must survive an attacker who can write to the primary store, so the record can only lengthen its default.
  const needsOwn = store.replica === true && isShorter(inherited, store.retention);
  const rules = needsOwn ? combineRetentions(inherited, store.retention) : inherited;
  // The schema puts the fields into their usual order.
  return clusterSpecSchema.shape.retention.parse(
    Object.fromEntries([
      ...Object.entries(store.retention).filter(([field]) => !isRuleField(field)),
      ...Object.entries(rules).filter(([field]) => isRuleField(field)),
    ]),
  );
}

/** Returns whether a retention change is pending because the earlier policy was lost, or this version cannot read it. */
export function isUnknownPolicy({ retention }: PendingRetention): boolean {
  return !clusterSpecSchema.shape.retention.safeParse(retention).success;
}

/** Returns whether the rules are the default or the preset, which `init` and the packages choose for the user. */
export function hasStandardRules(store: Pick<RetainedStore, 'retention' | 'replica' | 'managedBy'>): boolean {
  const preset = clusterSpecSchema.shape.retention.parse({
    maxBackups: RECOMMENDED.maxBackups,
    pointInTimeWindowMs: RECOMMENDED.pointInTimeWindowDays * 86_400_000,
  });
  return !hasChosenRules(store) || isSameRetention(store.retention, preset);
}

/**
 * Adds a pending retention change to a record without readable settings, if standard rules are about to be applied to earlier backups. The
 * policy of those backups is unknown, so all of them are kept until the user confirms the new rules.
 * @throws EtcdOpsError STORE_...
 */
export async function withUnknownPolicyHeld(
  store: ObjectStore,
  record: ClusterRecord,
  spec: ClusterSpec,
  { atMs, signal }: { atMs: number; signal: AbortSignal },
): Promise<ClusterRecord> {
  if (parseRecordedSpec(record.spec) !== undefined || record.heldRetentions !== undefined) return record;
  if (!hasStandardRules(spec)) return record;
  const fulls = (await readInventory(store, spec.name, { signal })).timelines.flatMap((timeline) => timeline.fulls);
  const recordedSinceMs = Date.parse(record.createdAt) - FIRST_RECORD_MS;
  const hadPolicy =
    record.spec !== undefined ||
    fulls.length > spec.retention.maxBackups ||
    fulls.some((full) => isOfCluster(full) && full.createdAtMs < recordedSinceMs);
  if (!hadPolicy) return record;
  const pending = { retention: UNKNOWN_POLICY, host: hostname(), at: new Date(atMs).toISOString(), until: NEVER };
  return { ...record, heldRetentions: [pending] };
}
