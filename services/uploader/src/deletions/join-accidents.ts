import {
  ACCIDENT_GAP_MS,
  ACCIDENT_REACH_MS,
  FINALIZING_MS,
  hashOfKey,
  type ListedDeletion,
} from '@etcd-ops/undo/deletions';
import { subjectOf, WEIGHT, weightOf, type Accident, type TrackedAlarm } from './accident.ts';
import { joinDisks } from './alarm-disks.ts';

/** Maximum number of keys that an alarm waits for, because all alarms of a cluster must fit into one NATS message. */
export const AWAITED_MAX = 512;

/**
 * Returns whether a new suspicious deletion (accident) belongs to an open alarm, so that one undo command covers both. It must be under the
 * same API server (`scope`), and follow the alarm's `last` deletion closely. This is stricter than `groupAccidents`, which that command
 * uses, because it sees only the deletions that are worth an alarm.
 */
export function coversAccident({ alarm, last }: TrackedAlarm, { atMs, span }: Accident, timeline: number): boolean {
  if (last === undefined || span === undefined || alarm.backAt !== undefined) return false;
  const isClose = last.atMs <= atMs && atMs - last.endMs <= ACCIDENT_GAP_MS;
  const isWithinReach = atMs - Date.parse(alarm.at) <= ACCIDENT_REACH_MS;
  return alarm.timeline === timeline && last.scope === span.scope && isClose && isWithinReach;
}

export function lastPartOf({ id, atMs, span }: Accident): Pick<TrackedAlarm, 'last'> {
  return span === undefined ? {} : { last: { id, atMs, ...span } };
}

/**
 * Adds a further deletion of the same accident to an alarm. The alarm is named after the deletion with the highest weight. The weight is
 * the severity. A deletion by Kubernetes' garbage collector (`isConsequence`) is not counted as a further one.
 */
export function withPart(tracked: TrackedAlarm, accident: Accident): TrackedAlarm {
  if (tracked.last?.id === accident.id) return tracked;
  const joined = { ...awaitingAlso(tracked, accident), ...lastPartOf(accident) };
  const weight = Math.max(weightOf(tracked.alarm), weightOf(accident));
  if (accident.isConsequence === true) return { ...joined, alarm: { ...joined.alarm, weight } };
  const alarm = { ...joined.alarm, moreDeletions: (joined.alarm.moreDeletions ?? 0) + 1 };
  if (weight === weightOf(alarm)) return { ...joined, alarm };
  const { keysBefore: _keysBefore, release: _release, objects: _objects, ...rest } = alarm;
  const { pattern: _pattern, ...renamed } = joined;
  return { ...renamed, alarm: { ...rest, ...subjectOf(accident), weight } };
}

/**
 * Returns the open alarm that an accident joins as part of a *series*: repeated deletions with one name pattern, as from a CI pipeline.
 * Light accidents join from the second one on. Others join from the third, because two may be separate mistakes.
 */
export function seriesOf(alarms: readonly TrackedAlarm[], accident: Accident): TrackedAlarm | undefined {
  const alike = alarms.filter((one) => one.alarm.backAt === undefined && isAlike(one, accident));
  return alike.length >= (weightOf(accident) === WEIGHT.light ? 1 : 2) ? alike.at(-1) : undefined;
}

function isAlike({ alarm, pattern }: TrackedAlarm, accident: Accident): boolean {
  return pattern !== undefined && pattern === accident.pattern && weightOf(alarm) === weightOf(accident);
}

/** Returns an alarm that lasts until one more deletion is undone as well. */
function awaitingAlso(tracked: TrackedAlarm, accident: Accident): TrackedAlarm {
  const { awaited, disks, nodes = accident.nodes } = tracked;
  return {
    ...tracked,
    awaited: [...new Set([...awaited, ...accident.awaitedKeys.map(hashOfKey)])].slice(0, AWAITED_MAX),
    ...joinDisks(disks, accident.disks),
    ...(nodes && { nodes }),
  };
}

/** Returns an alarm that stands for one more deletion of its series. */
export function withRepetition(tracked: TrackedAlarm, accident: Accident): TrackedAlarm {
  const series = { count: (tracked.alarm.series?.count ?? 1) + 1, ignore: accident.pattern! };
  return { ...awaitingAlso(tracked, accident), alarm: { ...tracked.alarm, series } };
}

/** Extends each alarm to the end of its last deletion. `kubectl delete` waits for that end, and only then does a script go on. */
export function noteEnds(alarms: readonly TrackedAlarm[], deletions: readonly ListedDeletion[]): TrackedAlarm[] {
  return alarms.map((tracked) => {
    const { last } = tracked;
    const endMs = last && deletions.find(({ id }) => id === last.id)?.endMs;
    if (last === undefined || endMs === undefined) return tracked;
    return { ...tracked, last: { ...last, endMs: Math.max(last.endMs, Math.min(endMs, last.atMs + FINALIZING_MS)) } };
  });
}
