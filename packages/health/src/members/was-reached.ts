import { EtcdOpsError } from '@etcd-ops/core';
import type { HealthFacts } from '../health-facts.ts';

/**
 * Returns whether the cluster's etcd is known to have responded at some time: it has backups, or the services have seen it. Returns
 * undefined if the caller has read neither the backups nor a report of the services.
 */
export function wasReached({ report, backups }: HealthFacts): boolean | undefined {
  const stored = backups instanceof EtcdOpsError ? undefined : backups;
  if (stored?.newestFull !== undefined) return true;
  // This is false if the backups were read, and undefined if they were not.
  if (report === undefined) return stored && false;
  const { capture, durable, last, repository } = report;
  // The `tick` of a failed snapshot is that of the last successful one.
  const hadFull = last['full']?.ok === true || last['full']?.tick !== undefined;
  const hasBackups = repository?.restorable !== undefined || (repository?.lastStored?.full?.timeMs ?? 0) > 0;
  const hasAnswered = capture?.etcd?.members.some(({ version, answeredAt }) => (version ?? answeredAt) !== undefined);
  return hadFull || hasBackups || hasAnswered === true || (durable ?? capture?.seen ?? capture?.revision) !== undefined;
}
