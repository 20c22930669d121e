/**
 * Ends deletion alarms whose keys exist again, by writing a record to the repository. A daemon that has watched etcd since it raised an
 * alarm does not need that record. A daemon that became active later does, because the alarm's pin contains no key names.
 */
import { ALARM_DEFAULTS } from '@etcd-ops/bus';
import { latin1KeyText, recordUndone, responseTimeout, type PinRecord } from '@etcd-ops/core';
import { alarmPins, DELETION_ALARM_MS } from '@etcd-ops/health';
import { hasDeletionTimestamp } from '@etcd-ops/kubernetes/objects';
import {
  ACCIDENT_REACH_MS,
  findDeletionAt,
  isCleanedUp,
  partOfAccidentId,
  revisionOfId,
  scopeOfDeletion,
  type ListedDeletion,
  type LocatedDeletion,
  type SummaryRemoval,
} from '@etcd-ops/undo/deletions';
import type { LiveKey } from '@etcd-ops/undo/undelete';
import type { BackupRepository } from '../reads/read-context.ts';
import type { TargetCluster } from './target-cluster.ts';
import { clusterIdsOf, type UndeleteBackups } from './undelete-backups.ts';
import type { UndeleteRequest } from './undelete-request.ts';

type Removal = SummaryRemoval['removal'];

/** What a successful undelete or rollback has done. */
export interface Repair {
  written: readonly { key: string }[];
  leftOut: readonly { key: string; reason: string }[];
  /** The id of the deletion, if the request was the command that the alarm suggests. */
  whole?: string | undefined;
}

/** The request fields that make an undelete restore only a part of an accident, or restore it to another location. */
const NARROWING_FIELDS = [
  'keys',
  'prefix',
  'namespace',
  'kind',
  'objectName',
  'selector',
  'toPrefix',
  'toNamespace',
] as const;
/** The reasons for leaving out a key that no undelete would restore, because its owner creates or expires it. */
const NEVER_RESTORED_REASONS = new Set(['generated', 'ephemeral', 'event', 'allocation', 'lease', 'held', 'finished']);
/** An object of these kinds may be created again without its data or its labels, so it is not enough that its key exists. */
const KINDS_WITH_STATE = new Set<string | undefined>(['PersistentVolumeClaim', 'Node']);
/** The longest pause between deletions that add up to one alarm. */
const SUM_GAP_MS = 60_000;
const KEYS_PER_READ = 100;
const TIMEOUT_MS = 30_000;

/** Returns the id of the deletion whose whole accident the request restores in place. */
export function wholeDeletionOf(request: UndeleteRequest): string | undefined {
  return NARROWING_FIELDS.every((name) => request[name] === undefined)
    ? partOfAccidentId(request.deletion ?? '')
    : undefined;
}

/** Ends the alarms that an undelete or a rollback has made obsolete. Errors are ignored, because the store may be read-only to the user. */
export async function endAlarmsAfter(repair: Repair, backups: UndeleteBackups, cluster: TargetCluster): Promise<void> {
  const repository = await backups.repository(false).catch(() => undefined);
  if (repository === undefined) return;
  const context = { repository, cluster, repair, signal: responseTimeout(TIMEOUT_MS) };
  for (const pin of openAlarms(repository)) await endAlarm(pin, context).catch(() => undefined);
}

/** Returns the pins of the open alarms, newest first. */
export function openAlarms({ inventory }: Pick<BackupRepository, 'inventory'>): PinRecord[] {
  const [pins, nowMs] = [inventory.retention?.pins ?? [], Date.now()];
  const open = alarmPins(pins, nowMs).filter(({ at }) => nowMs - Date.parse(at) < DELETION_ALARM_MS);
  return open.map(({ pin }) => pins.find(({ record }) => record.id === pin)!.record).toReversed();
}

interface AlarmContext {
  repository: BackupRepository;
  cluster: TargetCluster;
  repair?: Repair;
  signal: AbortSignal;
}

/**
 * Ends the alarm of a pin if its keys exist again in the backed-up cluster.
 * @returns true if the alarm has ended. Otherwise it stays open, and `missing` is a key that it still waits for, if one is known.
 */
export async function endAlarm(pin: PinRecord, context: AlarmContext): Promise<true | { missing?: string }> {
  const { repository, cluster, signal } = context;
  if (!clusterIdsOf(repository, undefined).includes((await cluster.head()).clusterId)) return {};
  const verdict = await judgeAlarm(pin, context);
  if (verdict !== true) return verdict;
  await recordUndone(repository.store, { cluster: pin.cluster, deletions: [pin.deletion!], signal });
  return true;
}

/** Decides whether an alarm can end, without writing anything. It returns true for yes, and `{}` or `{ missing }` for no. */
async function judgeAlarm(pin: PinRecord, context: AlarmContext): ReturnType<typeof endAlarm> {
  const { repository, cluster, repair = { written: [], leftOut: [] }, signal } = context;
  const isSuggestedCommand = repair.whole === pin.deletion;
  if (isSuggestedCommand && repair.written.length > 0) return true;
  const { store, inventory, identities } = repository;
  const timeline = inventory.timelines.find((one) => one.timeline === pin.timeline);
  const revision = revisionOfId(pin.deletion!);
  if (timeline === undefined || revision === undefined) return {};
  const found = await findDeletionAt(store, inventory, revision, { timeline, identities, signal });
  // If the revisions after the deletion cannot be read, more keys may have been deleted than can be checked.
  if (found === undefined || (found.isCutOff && !isSuggestedCommand)) return {};
  const newest = inventory.timelines.at(-1)!;
  // A restore of the whole cluster brings keys back with their old create revisions.
  const wasClusterRestored =
    newest.timeline > pin.timeline || (newest.fulls.at(-1)?.manifest.origins?.at(-1)?.startsAt ?? 0) > pin.revision;
  const written = new Set(repair.written.map(({ key }) => key));
  const skipped = new Set(repair.leftOut.flatMap(({ key, reason }) => (NEVER_RESTORED_REASONS.has(reason) ? key : [])));
  const isBack = ({ key, began, object }: Removal, live: LiveKey | undefined): boolean => {
    if (live === undefined || (object !== undefined && hasDeletionTimestamp(live.value))) return false;
    if (written.has(latin1KeyText(key))) return true;
    // An older key is in a copy of the cluster from before the deletion, or is still waiting for its finalizers.
    if ((live.createRevision ?? 0) <= began && !wasClusterRestored) return false;
    return isSuggestedCommand || !KINDS_WITH_STATE.has(object?.location.kind);
  };
  const awaited = awaitedRemovals(found, pin).filter(({ key }) => !skipped.has(latin1KeyText(key)));
  for (let start = 0; start < awaited.length; start += KEYS_PER_READ) {
    const batch = awaited.slice(start, start + KEYS_PER_READ);
    const live = await cluster.store.read(batch.map(({ key }) => Buffer.from(key, 'latin1')));
    const { back = [], missing = [] } = Object.groupBy(batch, (one) =>
      isBack(one, live.get(one.key)) ? 'back' : 'missing',
    );
    // The suggested command has already found that nothing is left to write, so one key is enough to show that this is the right cluster.
    if (isSuggestedCommand && back.length > 0) return true;
    if (!isSuggestedCommand && missing.length > 0) return { missing: missing[0]!.key };
  }
  // The suggested command found no key that is back. In the other case, no key is missing, which counts only if any was checked.
  return isSuggestedCommand || awaited.length === 0 ? {} : true;
}

/** Returns the removed keys that must exist again. Objects that controllers create are left out, because they may return under other names. */
function awaitedRemovals(found: LocatedDeletion, pin: PinRecord): Removal[] {
  const isAwaited = ({ object }: Removal): boolean =>
    object === undefined ||
    KINDS_WITH_STATE.has(object.location.kind) ||
    !(object.isRoutine || object.ownerUids.length > 0 || isCleanedUp(object.location));
  return coveredDeletions(found).flatMap((deletion) =>
    deletion.removals
      .map(({ removal }) => removal)
      // Of the other deletions, only keys that existed at the pinned revision count.
      .filter((removal) => isAwaited(removal) && (deletion === found.deletion || removal.created <= pin.revision)),
  );
}

/**
 * Returns the deletions that an alarm may stand for: those of the same accident, and those that follow in the same area at short intervals.
 * A few plain keys in another area are taken for the work of another program.
 */
function coveredDeletions({ deletion, accident, neighbours }: LocatedDeletion): ListedDeletion[] {
  const keysMin = Math.min(deletion.removals.length, ALARM_DEFAULTS.keysMin);
  const isPartOfAlarm = (part: ListedDeletion) => scopeOfDeletion(part) !== '' || part.removals.length >= keysMin;
  const covered = new Set(accident.filter(isPartOfAlarm));
  covered.add(deletion);
  const beganMs = deletion.time?.ms ?? 0;
  let endMs = deletion.endMs ?? beganMs;
  for (const next of neighbours.toReversed()) {
    if (next.revision <= deletion.revision || next.area !== deletion.area) continue;
    const atMs = next.time?.ms ?? endMs;
    if (atMs - endMs > SUM_GAP_MS || atMs - beganMs > ACCIDENT_REACH_MS) break;
    covered.add(next);
    endMs = next.endMs ?? atMs;
  }
  return [...covered];
}
