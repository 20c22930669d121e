import type { Moment, MomentFacts } from '@etcd-ops/core';
import type { MomentPoint, ReadContext } from './read-context.ts';
import type { MomentReadRequest } from './read-requests.ts';

/** A moment that can be read many times, in ascending order. It stays the same while newer backups arrive. */
export interface ReadableMoment extends Pick<Moment, 'facts' | 'get' | 'keys' | 'range'> {
  /** The time at which the cluster had this state; undefined for a file, which records none. */
  timeMs: number | undefined;
}

/**
 * Opens a whole moment, for a reader that does not know in advance which keys it needs.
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
 * Returns the time that was asked for, or else the time at which the revision was reached. A warning can mean that the backups do not show
 * the state of the asked time, so the latter counts then, too.
 */
export function timeOfMoment(
  { time }: Pick<MomentPoint, 'time'>,
  facts: MomentFacts,
  hasWarnings = facts.warnings.length > 0,
): number | undefined {
  return time === undefined || hasWarnings ? facts.observedMs : Date.parse(time);
}
