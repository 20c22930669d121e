/** The delays that the manual promises. They are copied instead of imported, so that a longer delay in the product fails the drill. */
import { DELTA_PERIOD_MS } from '../periods.ts';

/** Backups that have not been current for this long are critical (docs/operations/monitoring.md). */
export const LIMIT_MS = 240_000 + 3 * DELTA_PERIOD_MS;
/** The limit with the default delta interval. Prometheus cannot know another one if the metrics are missing. */
export const DEFAULT_LIMIT_MS = 270_000;
/** An etcd that has taken no writes for this long is critical. */
export const OUTAGE_MS = 25_000;
/** Every observer must page within this time after an outcome has become critical. */
export const PAGE_MS = 60_000;
/** The lease in the bucket is renewed this often, so other machines may learn of a change this late (docs/SETTINGS.md). */
export const RENEWAL_MS = 60_000;
/** The lease expires after three missed renewals. */
export const LEASE_MS = 3 * RENEWAL_MS;
/** A machine that sees etcd warns once a change has been missing from the store for this long. */
export const BEHIND_MS = RENEWAL_MS + DELTA_PERIOD_MS + 10_000;
/** The daemon probes the store this often while etcd is written to (docs/operations/monitoring.md). */
export const PROBE_MS = 60_000;
/** Most problems are sent to the webhook within this time (docs/operations/notifications.md). */
export const NOTIFY_MS = 90_000;
/** A restart or handover that is shorter than this must cause neither a notification nor an alert, not even a warning. */
export const QUIET_MS = 60_000;
/** The default timeout of a scrape. With a shorter one, scrapes fail on a busy machine, and each failure restarts a rule's `for`. */
export const SCRAPE_MS = 10_000;
/** One scrape, one evaluation, and the three minutes after which Prometheus warns of a problem. */
export const RULE_MS = SCRAPE_MS + 15_000 + 180_000;
/** This is added to the limit of each warning, for the polls between a fault and an observer on a busy machine. */
export const MARGIN_MS = 20_000;

/**
 * How old an observer's facts may be. The services' data is about ten seconds old, and the console keeps an answer for ten more. A
 * notification ends after 15 s, and waits up to 10 s for its call. Prometheus scrapes, and then evaluates.
 */
export const LAG_MS = { command: 10_000, console: 20_000, webhook: 40_000, rules: 40_000 };
