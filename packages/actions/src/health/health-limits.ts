const MINUTE_MS = 60_000;
const DAY_MS = 24 * 60 * MINUTE_MS;

/** The watcher renews its facts every few seconds; in a large fleet, every half minute. */
export const WATCHER_SILENT_MS = 2 * MINUTE_MS;
/** The watcher of a large fleet asks the members every one to two minutes, and reports within half a minute. */
export const MEMBERS_SILENT_MS = 3 * MINUTE_MS;
/** Changes may wait this long for a slow store, beyond three periods of deltas. */
export const UNSTORED_MS = 3 * MINUTE_MS;
/** A capture that lags less than this shows that NATS takes writes. */
export const CAPTURE_LAG_MS = MINUTE_MS;
/** A full may begin up to an hour after its tick, and take as long. */
export const FULL_LATE_MS = 120 * MINUTE_MS;
/** By default, backups are proven once a day. */
export const UNPROVEN_MS = 3 * DAY_MS;
/** A new installation has this long to hand over the key or record a proof, before a proof without the key is tried. */
export const KEYLESS_MS = 15 * MINUTE_MS;
/** The services keep the alarm of a deletion this long. Its pin lasts longer. */
export const DELETION_ALARM_MS = DAY_MS;
/** How long a repaired loss is reported. A rewritten record has no lasting effect, so its warning only has to reach the receivers. */
export const LOSS_MS = { backups: DAY_MS, records: 15 * MINUTE_MS };
/** A mirror reports every five seconds. */
export const MIRROR_SILENT_MS = MINUTE_MS;
/** A backup may wait this long for its copy, beyond three periods of the destination. */
export const UNCOPIED_MS = 5 * MINUTE_MS;
/** A collection follows each full within three periods and this time, which allows for the queue of a large fleet. */
export const UNCOLLECTED_MS = 15 * MINUTE_MS;
/** Readers may block retention for `ms`, or only for `withFullsMs` once `fulls` expired fulls have piled up. */
export const BLOCKED = { fulls: 3, withFullsMs: MINUTE_MS, ms: 6 * 60 * MINUTE_MS };
/** The alert rule `EtcdOpsCertificateExpires` has the same limit. */
export const CERTIFICATE_MS = 30 * DAY_MS;

/** The limits that a user may give. Without one, the schedule of the cluster decides what is late. */
export interface AgeLimits {
  maxAgeMs?: number | undefined;
  maxDeltaAgeMs?: number | undefined;
  maxProofAgeMs?: number | undefined;
}
