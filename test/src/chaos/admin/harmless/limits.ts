/**
 * The delays of etcd-ops 0.10, from its manual and its constants. They are copied instead of imported, so that a longer delay in the
 * product fails the drill.
 */
import { DELTA_PERIOD_MS } from '../host.ts';

/** A change may wait this long for its upload (docs/internals/DESIGN.md, Thresholds for reporting delays). */
export const UNSTORED_MS = 180_000 + 3 * DELTA_PERIOD_MS;
/** The lease in the bucket expires after three missed renewals (docs/SETTINGS.md, ETCD_OPS_WRITER_RENEW_MS). */
export const LEASE_MS = 180_000;
/** A standby takes over within this time after a clean stop (docs/operations/kubernetes.md). */
export const HANDOVER_MS = 30_000;
/** A watcher's ownership of a cluster expires after this time (`OWNER_TTL_MS`). */
export const OWNERSHIP_MS = 20_000;
/** The daemon probes the store this often while etcd is written to (docs/operations/monitoring.md). */
export const PROBE_MS = 60_000;
/** Most problems are sent to the webhook within this time (docs/operations/notifications.md). */
export const NOTIFY_MS = 90_000;
/** The default timeout of a scrape. With a shorter one, scrapes fail on a busy machine, and each failure restarts a rule's `for`. */
export const SCRAPE_MS = 10_000;
/** One scrape, and `for` of the rule EtcdOpsProblem, or of the rules EtcdOpsServiceDown and EtcdOpsNotCaptured. */
export const RULE_MS = { problem: SCRAPE_MS + 180_000, down: SCRAPE_MS + 300_000 };
/** This is added to every limit, for the polls between a fault and an observer on a busy machine. */
export const MARGIN_MS = 20_000;

/**
 * For how long an observer may report a problem that has ended. The services' data is about ten seconds old, and the console keeps an
 * answer for ten more. A notification ends after 15 s, and waits up to 10 s for its call. Prometheus scrapes, and then evaluates.
 */
export const LAG_MS = { command: 10_000, console: 20_000, webhook: 40_000, rules: 40_000 };
