import { NATS_NODE_MS, OUTAGE_MS, RECOVERY_MS } from '../health-limits.ts';
import { OUTAGE_IDS } from '../outcome-rules.ts';
import type { HealthProblem, ProblemId } from './problem.ts';

/** How a kind of health problem becomes an alert. */
export interface ProblemRule {
  /** How long the alert is pending before it fires. An outcome whose time limit has passed has waited already, and fires at once. */
  delayMs: number;
  /** Problems in the same group share one alert. By default, each kind of problem is its own group. */
  group?: string;
  /** The field of the problem that separates its alerts, like a label in Prometheus. With `service`, each service gets its own alert. */
  per?:
    | 'id'
    | 'service'
    | 'task'
    | 'mirror'
    | 'destination'
    | 'invariant'
    | 'channel'
    | 'what'
    | 'host'
    | 'node'
    | 'name';
  /** A firing alert is sent again when this field of the problem changes, for example when a second member goes down. */
  extent?: 'members' | 'after' | 'since';
  /**
   * The groups of problems that can cause this problem. While their alerts fire, this problem's alert is inhibited. A leading slash marks a
   * group that applies to the whole daemon or fleet.
   */
  causes?: readonly string[];
  /** Set if the problem is the same for every cluster, so that the daemon or fleet sends only one alert. */
  isFleetWide?: true;
}

/**
 * The class of a failure: etcd is down (`outage`), the primary store fails (`store`), etcd or NATS refuses a request (`access`), or another
 * daemon writes to the repository (`rival`).
 */
type FailureClass = 'outage' | 'store' | 'access' | 'rival' | 'other';
/** A rule with overrides: `on` holds the values that apply when the problem has a failure of a given class. */
type RuleWithOverrides = Partial<ProblemRule> & { on?: Partial<Record<FailureClass, Partial<ProblemRule>>> };

/** An alert delay for problems that also trigger an event notification. The event has more details, so the delay lets it arrive first. */
const AFTER_EVENT_MS = 20_000;
/** An alert delay that allows for the reboot of a host. */
const REBOOT_MS = 150_000;
const MINUTE_MS = 60_000;

// The names of groups, for `causes`. A problem with `per` forms one group for each value, such as `service-missing/watcher`.
const NO_WATCHER = '/service-missing/watcher';
const NO_UPLOADER = '/service-missing/uploader';
const UNCAPTURED = [...OUTAGE_IDS, 'not-captured'];

/** The rules that differ from the default, which is an alert of its own after one minute. */
const RULES: Readonly<Partial<Record<ProblemId, RuleWithOverrides>>> = {
  split: { delayMs: OUTAGE_MS },
  'no-quorum': { delayMs: OUTAGE_MS },
  'etcd-unreachable': { delayMs: OUTAGE_MS },
  'quorum-unknown': { delayMs: OUTAGE_MS, causes: ['no-quorum', 'etcd-unreachable'] },
  corrupt: { delayMs: OUTAGE_MS },
  'refuses-writes': { delayMs: 0 },
  'member-down': { extent: 'members', delayMs: REBOOT_MS },
  'member-behind': { delayMs: REBOOT_MS },
  'recovery-unfinished': { delayMs: RECOVERY_MS },

  'keys-lost': { delayMs: AFTER_EVENT_MS },
  'cluster-replaced': { delayMs: AFTER_EVENT_MS },
  deletion: { per: 'id', delayMs: AFTER_EVENT_MS },

  'no-daemon': { delayMs: 45_000 },
  // After an outage of all hosts, the record of every standby daemon has expired. The delay gives the standbys time to boot, in any order.
  'standby-down': { per: 'host', delayMs: 2 * REBOOT_MS, causes: ['member-down'] },
  'machine-unable': { per: 'host' },
  'lease-refused': { causes: ['storing'] },
  'repository-disputed': { delayMs: OUTAGE_MS },
  // `judgeNodes` reports the problem only after `NATS_NODE_MS`, so the whole delay is that of a reboot.
  'nats-degraded': { per: 'node', delayMs: REBOOT_MS - NATS_NODE_MS },
  'service-missing': { per: 'service' },
  'services-unknown': { delayMs: REBOOT_MS },
  'repository-gone': { delayMs: OUTAGE_MS, group: 'storing' },
  'not-captured': {
    causes: [NO_WATCHER],
    on: { store: { group: 'storing' }, access: { causes: [] }, rival: { delayMs: OUTAGE_MS } },
  },
  'not-stored': {
    delayMs: OUTAGE_MS,
    group: 'storing',
    causes: [...UNCAPTURED, NO_UPLOADER, NO_WATCHER],
  },
  // When an outage ends, a task that failed because of it is still reported as failed until the task runs again.
  'backup-fails': {
    group: 'storing',
    on: { outage: { delayMs: 3 * MINUTE_MS } },
  },
  'task-fails': {
    per: 'task',
    on: { outage: { delayMs: 10 * MINUTE_MS }, store: { delayMs: 3 * MINUTE_MS, causes: ['storing'] } },
  },
  'no-answer': { causes: [NO_WATCHER] },
  'mirror-differs': { per: 'mirror' },
  'first-backup': { delayMs: 4 * MINUTE_MS, causes: [...UNCAPTURED, 'storing', NO_UPLOADER] },

  // The result of a repository scan is cached for a minute, so the alert fires only after two failed scans in a row.
  'store-unreadable': { delayMs: 90_000, group: 'storing' },
  'proof-failed': { delayMs: AFTER_EVENT_MS },
  gap: { extent: 'after' },
  // The delay gives NTP time to correct a clock after a boot or a clock jump.
  'clocks-differ': { delayMs: 10 * MINUTE_MS },
  // After NTP has corrected a fast clock, the future dates soon become past dates. S3 accepts a clock error of at most 15 minutes.
  'future-dates': { delayMs: 15 * MINUTE_MS },

  'cluster-forgotten': { per: 'name' },
  'apply-failed': { extent: 'since', delayMs: 0 },

  'invariant-broken': { per: 'invariant', causes: [...UNCAPTURED, 'storing'] },
  'recipients-changed': { delayMs: 4 * MINUTE_MS, causes: [...OUTAGE_IDS, 'storing', NO_UPLOADER] },
  'backups-lost': { per: 'what', extent: 'since', delayMs: 0 },
  'record-missing': { causes: ['storing'] },
  'alerts-undelivered': { per: 'channel', delayMs: 0, isFleetWide: true },
  'settings-weakened': { per: 'what', delayMs: 0 },
  // The delay leaves time to edit and restart the hosts one after another.
  'standby-differs': { per: 'host', delayMs: 30 * MINUTE_MS },
  'restart-needed': { delayMs: 30 * MINUTE_MS },
  'recipients-differ': { per: 'host' },

  'changes-dropped': { per: 'host', delayMs: 0 },
  'nats-set-aside': { per: 'host', delayMs: 0 },
  'state-not-moved': { per: 'host' },
  'disk-full': { group: 'disk', per: 'host', delayMs: 10_000 },
  'disk-low': { group: 'disk', per: 'host' },
  // The alert is delayed, because a running defragmentation uses extra disk space only temporarily.
  'etcd-disk-low': { per: 'host', delayMs: 3 * MINUTE_MS },

  'copy-late': { per: 'destination' },
  'mirror-silent': { per: 'mirror' },
};

/**
 * The groups of problems that can cause each class of failure. They override the `causes` in a problem's rule, because an error is more
 * specific than the kind of problem. For example, a refused login stops both the capture of changes and every task. So does a NATS server
 * that rejects writes.
 */
const CAUSES_OF_FAILURES: Readonly<Record<FailureClass, readonly string[]>> = {
  outage: OUTAGE_IDS,
  access: ['not-captured'],
  store: [],
  rival: [],
  other: [],
};

/** Returns the alerting rule for a problem, adjusted for the class of its failure. */
export function ruleOf(problem: HealthProblem): ProblemRule {
  const { on, ...rule } = { delayMs: MINUTE_MS, ...RULES[problem.id] };
  const failure = failureClassOf(problem);
  return failure === undefined ? rule : { ...rule, causes: CAUSES_OF_FAILURES[failure], ...on?.[failure] };
}

export function failureClassOf({ facts }: HealthProblem): FailureClass | undefined {
  const failure: { code: string; of?: string } | undefined = 'failure' in facts ? facts.failure : undefined;
  if (failure === undefined) return undefined;
  const { code, of = '' } = failure;
  if (/^ETCD_(?:UNREACHABLE|TIMEOUT|NO_LEADER|NO_LOGIN)$/.test(code)) return 'outage';
  // A failed copy may be the fault of its destination, so it does not count as a failure of the primary store.
  if (/^(?:STORE_|REPOSITORY_GONE)/.test(code) && !of.startsWith('copy')) return 'store';
  if (code === 'REPOSITORY_IN_USE') return 'rival';
  return /^(?:ETCD|BUS)_/.test(code) ? 'access' : 'other';
}
