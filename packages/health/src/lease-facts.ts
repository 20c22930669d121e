import type { LeaseFacts } from '@etcd-ops/bus';
import { etcdSilentMs, lastWriter, renewalMs, type WriterEntry } from '@etcd-ops/core';
import { currentLimitMs, OUTAGE_MS } from './health-limits.ts';

/** A smaller difference between the clocks of a writer and a store may be only the duration of the request. */
const SKEW_MS_MIN = 10_000;

/** Returns the records of daemons and fleets. There are none if one-off backups have followed the clean stop of the last daemon. */
export function daemonsOf(writers: readonly WriterEntry[]): WriterEntry[] {
  const daemons = writers.filter((entry) => !isOneOff(entry));
  const [newest, newestDaemon] = [lastWriter(writers), lastWriter(daemons)];
  const isReplaced = newest !== newestDaemon && daemons.every(({ record }) => record.state === 'ended');
  return isReplaced ? [] : daemons;
}

/** A one-off backup without deltas has no watcher, and ends its lease without the grace period that a daemon needs for a restart. */
function isOneOff({ record }: WriterEntry): boolean {
  return record.isOneOff === true || (record.state === 'ended' && (record.graceMs ?? record.isRemoved) === undefined);
}

/**
 * Extracts from the writer records when a daemon last ran, and when it saw etcd at which revision. The times in the result are by the
 * caller's clock.
 * @param clockAheadMs How far that clock is ahead of the store's, by which the records are dated.
 */
export function summarizeLease(records: readonly WriterEntry[], clockAheadMs = 0): LeaseFacts {
  const writers = records.map((entry) => ({ ...entry, modifiedAtMs: entry.modifiedAtMs + clockAheadMs }));
  const seen = writers.flatMap((entry) => {
    const { timeline, headRevision, seenAt, earlier = [] } = entry.record;
    const head = headRevision === undefined ? [] : [{ revision: headRevision, at: seenAt }];
    return [...earlier, ...head].map(({ revision, at }) => ({ timeline, revision, at: byOwnClock(at, entry) }));
  });
  // A claim renews no lease, so a daemon that never gets further does not count as running.
  const last = lastWriter(daemonsOf(writers));
  if (last === undefined) return { seen };
  const { record, modifiedAtMs } = last;
  const { timeline, due, deltaPeriodMs, isSuspended } = record;
  const renewMs = renewalMs(record);
  // A running daemon would record an outage only with its next renewal. A clean stop says nothing about etcd, until the limit.
  const sinceRenewalMs =
    etcdSilentMs(last) >= OUTAGE_MS ? -etcdSilentMs(last) : record.state === 'ended' ? currentLimitMs() : renewMs;
  return {
    seen,
    since: byOwnClock(record.since, last),
    renewedAt: new Date(modifiedAtMs).toISOString(),
    renewMs,
    unseenSince: new Date(modifiedAtMs + sinceRenewalMs).toISOString(),
    aheadMs: aheadMs(last),
    ...(due && { due: { timeline, revision: due.revision, at: byOwnClock(due.at, last) } }),
    ...(deltaPeriodMs !== undefined && { deltaPeriodMs }),
    ...(isSuspended && { isSuspended }),
  };
}

function byOwnClock(at: string, entry: WriterEntry): string {
  return new Date(Date.parse(at) - aheadMs(entry)).toISOString();
}

/** Returns how far a writer's clock is ahead. The writer wrote its record `silentMs` after `seenAt`. */
function aheadMs({ record: { seenAt, silentMs }, modifiedAtMs }: WriterEntry): number {
  const differenceMs = silentMs === undefined ? 0 : Date.parse(seenAt) + silentMs - modifiedAtMs;
  return Math.abs(differenceMs) < SKEW_MS_MIN ? 0 : differenceMs;
}
