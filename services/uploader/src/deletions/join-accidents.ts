import {
  ACCIDENT_GAP_MS,
  ACCIDENT_REACH_MS,
  FINALIZING_MS,
  hashOfKey,
  type ListedDeletion,
} from '@etcd-ops/undo/deletions';
import { subjectOf, WEIGHT, weightOf, type Accident, type TrackedAlarm } from './accident.ts';
import { joinDisks } from './alarm-disks.ts';

/** The maximum number of deleted keys that one alarm waits for, because all alarms of a cluster must fit into one NATS message. */
export const AWAITED_MAX = 512;

/**
 * Returns whether a new accident belongs to an open alarm, so that one `undelete` command can reverse both. The deletion must have gone
 * through the same API server (`scope`), and must closely follow the alarm's `last` deletion. That command groups deletions with
 * `groupAccidents`. This function is stricter than `groupAccidents`, because it sees only the deletions that raise alarms.
 */
export function coversAccident({ alarm, last }: TrackedAlarm, { atMs, span }: Accident, timeline: number): boolean {
  if (last === undefined || span === undefined || alarm.backAt !== undefined) return false;
  const isClose = last.atMs <= atMs && atMs - last.endMs <= ACCIDENT_GAP_MS;
  const isWithinReach = atMs - Date.parse(alarm.at) <= ACCIDENT_REACH_MS;
  return alarm.timeline === timeline && last.scope === span.scope && isClose && isWithinReach;
}

/** Returns the field `last`, which makes this accident the alarm's most recent deletion. It needs a precise time (`span`). */
export function lastPartOf({ id, atMs, span }: Accident): Pick<TrackedAlarm, 'last'> {
  return span === undefined ? {} : { last: { id, atMs, ...span } };
}

/**
 * Adds another deletion that belongs to the same mistake to an alarm. The alarm is named after the deletion with the highest weight. A
 * deletion by Kubernetes' garbage collector (`isConsequence`) is not counted as an additional deletion.
 */
export function withPart(tracked: TrackedAlarm, accident: Accident): TrackedAlarm {
  // The alarm already has this deletion.
  if (tracked.last?.id === accident.id) return tracked;
  const joined = { ...awaitingAlso(tracked, accident), ...lastPartOf(accident) };
  const weight = Math.max(weightOf(tracked.alarm), weightOf(accident));
  if (accident.isConsequence === true) return { ...joined, alarm: { ...joined.alarm, weight } };
  const alarm = { ...joined.alarm, moreDeletions: (joined.alarm.moreDeletions ?? 0) + 1 };
  if (weight === weightOf(alarm)) return { ...joined, alarm };
  // The new deletion is heavier, so drop the fields that describe the old subject, and name the alarm after the new one.
  const { keysBefore: _keysBefore, release: _release, objects: _objects, ...rest } = alarm;
  const { pattern: _pattern, ...renamed } = joined;
  return { ...renamed, alarm: { ...rest, ...subjectOf(accident), weight } };
}

/**
 * Returns the open alarm to which an accident is added as part of a *series*. A series is a sequence of deletions whose names match one
 * pattern, as from a CI pipeline. With the severity `light`, two deletions already form a series. With any other severity, three are
 * needed, because two deletions may be separate mistakes.
 */
export function seriesOf(alarms: readonly TrackedAlarm[], accident: Accident): TrackedAlarm | undefined {
  const alike = alarms.filter((one) => one.alarm.backAt === undefined && isAlike(one, accident));
  return alike.length >= (weightOf(accident) === WEIGHT.light ? 1 : 2) ? alike.at(-1) : undefined;
}

function isAlike({ alarm, pattern }: TrackedAlarm, accident: Accident): boolean {
  return pattern !== undefined && pattern === accident.pattern && weightOf(alarm) === weightOf(accident);
}

/** Returns a copy of the alarm that stays open until the keys of this additional deletion have been restored too. */
function awaitingAlso(tracked: TrackedAlarm, accident: Accident): TrackedAlarm {
  const { awaited, disks, nodes = accident.nodes } = tracked;
  return {
    ...tracked,
    awaited: [...new Set([...awaited, ...accident.awaitedKeys.map(hashOfKey)])].slice(0, AWAITED_MAX),
    ...joinDisks(disks, accident.disks),
    ...(nodes && { nodes }),
  };
}

/** Returns a copy of the alarm with its count of similar deletions increased by one. */
export function withRepetition(tracked: TrackedAlarm, accident: Accident): TrackedAlarm {
  const series = { count: (tracked.alarm.series?.count ?? 1) + 1, ignore: accident.pattern! };
  return { ...awaitingAlso(tracked, accident), alarm: { ...tracked.alarm, series } };
}

/** Records when each alarm's last deletion finished. `kubectl delete` waits for that, so a script starts its next deletion only then. */
export function noteEnds(alarms: readonly TrackedAlarm[], deletions: readonly ListedDeletion[]): TrackedAlarm[] {
  return alarms.map((tracked) => {
    const { last } = tracked;
    const endMs = last && deletions.find(({ id }) => id === last.id)?.endMs;
    if (last === undefined || endMs === undefined) return tracked;
    // The end only moves forward, and the wait for finalizers counts for at most `FINALIZING_MS`.
    return { ...tracked, last: { ...last, endMs: Math.max(last.endMs, Math.min(endMs, last.atMs + FINALIZING_MS)) } };
  });
}
