import { noticesSchema, type LoggedAlert } from '@etcd-ops/bus';
import { etcdSilentMs, isLiveWriter, noticesPrefix, type ObjectStore, type WriterEntry } from '@etcd-ops/core';
import type { HealthFacts } from '../health-facts.ts';
import { summarizeLease } from '../lease-facts.ts';
import { OUTAGE_IDS } from '../outcome-rules.ts';

const NOTICES_BYTES_MAX = 1024 * 1024;
/** If etcd's last recorded response is older than this, etcd was unreachable, because a daemon queries it at shorter intervals. */
const ANSWER_AGE_MS_MAX = 30_000;
/** A tolerance for comparing times. The recorded start of an outage may be slightly earlier than etcd's last response before the outage. */
const TOLERANCE_MS = 10_000;

/**
 * Reads the backup daemon's state from the repository, for a standby or a workstation that cannot query the daemon. `writers` are the
 * writer records. Returns what they show about the lease, and the firing alerts about an etcd outage or undelivered notifications.
 */
export async function readRemoteFacts(
  store: ObjectStore,
  cluster: string,
  writers: readonly WriterEntry[],
  clockAheadMs = 0,
): Promise<Pick<HealthFacts, 'lease' | 'found' | 'alertedOutage'>> {
  const storeMs = Date.now() - clockAheadMs;
  const writer = writers.find((entry) => entry.record.state === 'writes' && isLiveWriter(entry, storeMs));
  const firing = writers.length === 0 ? [] : await readFiringAlerts(store, cluster);
  const outage = firing.find((alert) => OUTAGE_IDS.includes(alert.id) && !isEtcdBack(alert, writers));
  const isOfRecovery = outage?.isOfRecovery === true;
  const alertedOutage = outage && {
    since: outage.beganAt,
    isOfRecovery,
    ...(isOfRecovery && outage.severity === 'warning' && { excusedSince: outage.beganAt }),
  };
  const since = writer && firing.find(({ id }) => id === 'alerts-undelivered')?.beganAt;
  return {
    lease: summarizeLease(writers, clockAheadMs),
    alertedOutage,
    found: since === undefined ? [] : [{ id: 'alerts-undelivered', since, facts: {} }],
  };
}

/**
 * Returns whether a writer record shows that etcd has responded since an outage alert was raised. A firing alert does not prove
 * that etcd is still down, because the alert is never resolved if the daemon stopped soon after the outage.
 */
function isEtcdBack({ beganAt, isOfRecovery }: LoggedAlert, writers: readonly WriterEntry[]): boolean {
  const last = writers.toSorted((left, right) => left.modifiedAtMs - right.modifiedAtMs).at(-1)!;
  const hasAnswered = Date.parse(last.record.seenAt) > Date.parse(beganAt) + TOLERANCE_MS;
  // etcd may respond between the steps of a recovery, so the alert of an unfinished recovery is never dismissed here.
  return isOfRecovery !== true && hasAnswered && etcdSilentMs(last) < ANSWER_AGE_MS_MAX;
}

/**
 * Reads the firing alerts, which a daemon records in the repository before it sends them. An empty list does not show that the cluster is
 * healthy, or that alerts are delivered.
 */
async function readFiringAlerts(store: ObjectStore, cluster: string): Promise<LoggedAlert[]> {
  try {
    let newest: string | undefined;
    // The objects are numbered, so the last one is the newest.
    for await (const { key } of store.list(noticesPrefix(cluster))) newest = key;
    if (newest === undefined) return [];
    const { notices } = noticesSchema.parse(
      JSON.parse(String(await store.get(newest, { bytesMax: NOTICES_BYTES_MAX }))),
    );
    return notices.filter(({ endedAt }) => endedAt === undefined).map(withFactsOfOlderAlert);
  } catch {
    // A log that cannot be read counts as empty.
    return [];
  }
}

/** Completes an alert that version 0.11 has written. It has no `isOfRecovery`, but only the advice for a recovery has `--resume`. */
function withFactsOfOlderAlert(alert: LoggedAlert): LoggedAlert {
  return { isOfRecovery: alert.command.includes('--resume'), ...alert };
}
