import type { Moment, MomentFacts } from '@etcd-ops/core';
import type { MomentPoint, ReadContext } from './read-context.ts';
import type { MomentReadRequest } from './read-requests.ts';

/** The key space at one revision of the backups. It can be read many times, and does not change when newer backups arrive. */
export interface ReadableMoment extends Pick<Moment, 'facts' | 'get' | 'keys' | 'range'> {
  /** The time at which the cluster had this state; undefined for a file, which records none. */
  timeMs: number | undefined;
}

/**
 * Opens the whole keyspace at a point in time, for a caller that does not know in advance which keys it needs.
 * @throws EtcdOpsError of the backups.
 */
export async function readMoment(point: MomentReadRequest, context: ReadContext): Promise<ReadableMoment> {
  if ('restorers' in context) {
    const { hasWarnings, ...moment } = await (await import('./ask-for-moment.ts')).askForMoment(point, context);
    return { ...moment, timeMs: timeOfMoment(point, moment.facts, hasWarnings) };
  }
  const moment = await context.backups.open(point);
  return {
    facts: moment.facts,
    timeMs: timeOfMoment(point, moment.facts),
    get: (key) => moment.get(key),
    keys: (range) => moment.keys(range),
    range: (range) => moment.range(range),
  };
}

/**
 * Returns the time to show for a state that was opened from the backups. This is normally the time that the user requested. If the user
 * gave no time, it is the time at which etcd reached the revision. The revision's time is also shown if looking up the requested time gave
 * a warning, because the backups may then not have the state at that time.
 */
export function timeOfMoment(
  { time }: Pick<MomentPoint, 'time'>,
  facts: MomentFacts,
  hasWarnings = facts.warnings.length > 0,
): number | undefined {
  return time === undefined || hasWarnings ? facts.observedMs : Date.parse(time);
}
