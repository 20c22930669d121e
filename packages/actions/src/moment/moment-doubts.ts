import { skewAt, Warning, warningsAtStage, type Inventory, type RestorePlan, type WarningId } from '@etcd-ops/core';
import { alarmPins, DELETION_ALARM_MS } from '@etcd-ops/health';
import type { WantedMoment } from '../restore/restore-request.ts';
import { readWriterRecords, type WriterRecords } from './writer-records.ts';
import type { ListedBackups } from './listed-backups.ts';
import { timeAfterBackups } from './time-after-backups.ts';
import { dependsOnLater, formerEndWarnings, unstoredWarnings } from './unstored-changes.ts';

/** The warnings that question whether a point in time has resolved to the intended state. */
const DOUBTS: readonly WarningId[] = [
  'changesNotStored',
  'writerUnreachable',
  'writerSilent',
  'writerWithoutEtcd',
  'timeInPause',
  'timeWithoutDeltas',
  'timeAfterBackups',
  'timeUncertain',
  'clocksDiffer',
  'afterDeletion',
];

export interface DoubtOptions {
  /** The writer records, if the caller has read them. */
  records?: WriterRecords | undefined;
  /** Set for a restore, whose warnings then advise how to get the changes that are missing from the backups. */
  stage?: 'planned';
  /** The revision of the etcd that a restore replaces, if it is known. */
  etcdRevision?: number | undefined;
  nowMs?: number | undefined;
  signal?: AbortSignal | undefined;
}

type State = Pick<RestorePlan, 'timeline' | 'revision' | 'latestObservedMs'>;

export function isMomentDoubt({ id }: Warning): boolean {
  return DOUBTS.includes(id);
}

/** Returns warnings if the state that was `found` for a point in time may not be the state that the user intended. */
export async function momentDoubts(
  backups: ListedBackups,
  to: WantedMoment,
  found: State,
  { records: given, stage, etcdRevision, nowMs = Date.now(), signal }: DoubtOptions = {},
): Promise<Warning[]> {
  // A revision or a backup name identifies the state exactly, so no warning is needed, even after an accidental deletion.
  if (to.kind === 'revision' || to.kind === 'snapshot') return [];
  const { inventory } = backups;
  const records = given ?? (await readWriterRecords(backups, signal));
  // If etcd is known to have been unchanged up to the requested time, what the daemons saw later does not matter.
  const isTimeCovered = to.kind === 'time' && to.timeMs <= unchangedUntilMs(found, records);
  const doubts: Warning[] = unstoredWarnings(backups, isTimeCovered ? undefined : records, nowMs).filter(({ facts }) =>
    dependsOnLater(to, found, facts),
  );
  if (to.kind === 'latest') doubts.push(...formerEndWarnings(inventory, found.timeline, records, nowMs));
  if (to.kind === 'time') {
    const missing = [...doubts, ...formerEndWarnings(inventory, found.timeline, records, nowMs)];
    doubts.unshift(...timeAfterBackups(to.timeMs, found, { backups, records, missing, etcdRevision }));
    const skew = skewAt(records.writers, to.timeMs);
    if (skew !== undefined) doubts.push(new Warning('clocksDiffer', skew));
  }
  if (to.kind === 'time' || to.kind === 'latest') doubts.push(...deletionWarnings(inventory, found, nowMs));
  return warningsAtStage(doubts, stage);
}

/** Returns the latest time at which etcd is known to have still been at the given revision. */
function unchangedUntilMs({ timeline, revision, latestObservedMs = 0 }: State, { writers }: WriterRecords): number {
  const inState = writers.filter(({ record }) => record.timeline === timeline && record.headRevision === revision);
  return Math.max(latestObservedMs, ...inState.map(({ record }) => Date.parse(record.seenAt)));
}

/**
 * Warns if the state to restore comes after a large deletion whose alarm is still active. If there are several, only the earliest deletion
 * is reported. The age of an alarm is measured at the time of the state to restore, and not at the current time. This way, the warning
 * still appears if a cluster stopped right after a deletion and is restored days later.
 */
function deletionWarnings({ retention }: Inventory, found: State, nowMs: number): Warning[] {
  const pins = retention?.pins ?? [];
  const activeAlarmPins = alarmPins(pins, nowMs)
    .filter(({ at }) => (found.latestObservedMs ?? nowMs) - Date.parse(at) < DELETION_ALARM_MS)
    // An alarm's pin keeps the revision just before the deletion.
    .map(({ pin }) => pins.find(({ record }) => record.id === pin)!.record)
    .filter(({ timeline, revision }) => timeline === found.timeline && revision < found.revision)
    .toSorted((left, right) => left.revision - right.revision);
  if (activeAlarmPins.length === 0) return [];
  const { createdAt: time, timeline, revision } = activeAlarmPins[0]!;
  return [new Warning('afterDeletion', { time, timeline, revision })];
}
