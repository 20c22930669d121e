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
 * Returns the time to show for an opened state. That is the requested time if there is one, and otherwise the time at which etcd reached
 * the revision. If resolving the request gave a warning, the backups may not have the state at the requested time. The revision's time is
 * then shown instead.
 */
export function timeOfMoment(
  { time }: Pick<MomentPoint, 'time'>,
  facts: MomentFacts,
  hasWarnings = facts.warnings.length > 0,
): number | undefined {
  return time === undefined || hasWarnings ? facts.observedMs : Date.parse(time);
}
