const MINUTE_MS = 60_000;
const DAY_MS = 24 * 60 * MINUTE_MS;

/** Age at which the report of a watcher is stale. It reports at least every half minute. */
export const WATCHER_SILENT_MS = 2 * MINUTE_MS;
/** Age at which the reported member health is stale. A large fleet polls every one to two minutes, and reports within half a minute. */
export const MEMBERS_SILENT_MS = 3 * MINUTE_MS;
/** The default interval between two deltas. */
export const DELTA_PERIOD_MS = 10_000;
/** The usual interval between two renewals of the lease. */
export const RENEWAL_MS = MINUTE_MS;

/** Returns how long ago the backups may last have been current. A restart, a handover and a failover after a crash all take less. */
export function currentLimitMs(deltaPeriodMs = DELTA_PERIOD_MS): number {
  return 4 * MINUTE_MS + 3 * deltaPeriodMs;
}

/** How long etcd may be without a quorum, or silent. A leader election or the restart of a single member takes less. */
export const OUTAGE_MS = 25_000;
/** For how long a recovery may keep etcd stopped without a page. */
export const RECOVERY_MS = 10 * MINUTE_MS;
/** How long a new gap in the backups is critical. */
export const GAP_CRITICAL_MS = 60 * MINUTE_MS;
/** How long a standby may take to become active after a clean stop. It needs two polls, which are at most 10 s apart, and its start. */
export const HANDOVER_MS = MINUTE_MS;
/** How long a daemon's services may take to start or to stop. A stop is limited to 50 s. */
export const CHANGING_MS = MINUTE_MS;
/** NATS is assumed to accept writes as long as the captured changes lag behind etcd by less than this. */
export const CAPTURE_LAG_MS = MINUTE_MS;
/** Delay at which a full snapshot is overdue. It may start an hour after its tick, and take another hour. */
export const FULL_LATE_MS = 120 * MINUTE_MS;
/** Maximum age of the last successful test restore, which runs once a day by default. */
export const UNPROVEN_MS = 3 * DAY_MS;
/** How long a new installation may run without the decryption key. After this time, a test restore records that the key is missing. */
export const KEYLESS_MS = 15 * MINUTE_MS;
/** How long the alarm about a suspicious deletion is reported. The revision before the deletion is pinned for longer. */
export const DELETION_ALARM_MS = DAY_MS;
/** How long a loss of files is reported. The daemon repairs it at once, but the warning must outlast the delay of `EtcdOpsWarning`. */
export const LOSS_MS = 5 * MINUTE_MS;
/** Age at which a mirror's report is stale. It reports every five seconds. */
export const MIRROR_SILENT_MS = MINUTE_MS;
/** How long a backup may wait to be copied to another store, in addition to three copy periods. */
const UNCOPIED_MS = 5 * MINUTE_MS;

/** Returns how long a backup may wait for its copy to a destination that is updated once in each period. */
export function copyLimitMs(periodMs: number): number {
  return UNCOPIED_MS + 3 * periodMs;
}
/**
 * How long garbage collection may be overdue after a full snapshot. The actual limit is this time plus three times the interval between
 * garbage collections. The margin is needed because in a large fleet the job waits in a queue.
 */
export const UNCOLLECTED_MS = 15 * MINUTE_MS;
/**
 * Retention does not delete old backups while they are being read. This is how long that delay may last before a problem is reported. The
 * limit is normally `ms`, and drops to `withFullsMs` once the number of expired snapshots reaches `fulls`.
 */
export const BLOCKED = { fulls: 3, withFullsMs: MINUTE_MS, ms: 6 * 60 * MINUTE_MS };
/**
 * How long a NATS node may lag before it is reported. The alert for a node that is down is delayed by the same time. During a rolling
 * restart, this delay lets the alert's metric return to normal between the restarts of two nodes.
 */
export const NATS_NODE_MS = MINUTE_MS;
/** How long before a certificate expires the warning begins. The alert rule `EtcdOpsCertificateExpires` has the same limit. */
export const CERTIFICATE_MS = 30 * DAY_MS;
export const CERTIFICATE_CRITICAL_MS = 7 * DAY_MS;

/** The age limits that a user may specify. Without a limit, the cluster's schedule determines when a backup is overdue. */
export interface AgeLimits {
  maxAgeMs?: number | undefined;
  maxDeltaAgeMs?: number | undefined;
  maxProofAgeMs?: number | undefined;
}
