import type { InvariantId } from '@etcd-ops/texts';
import { NATS_NODE_MS } from '../health-limits.ts';
import type { HealthProblem, ProblemId } from './problem.ts';

/**
 * How a kind of health problem becomes an alert, and how it affects the invariants. Those are the conditions that must hold for a cluster,
 * such as `etcd` (it serves), `chain` (the newest backup is restorable) and `history` (the backups follow this etcd).
 */
export interface ProblemRule {
  /** The invariant that is false while this problem lasts. */
  breaks?: InvariantId;
  /** An invariant that this problem does not prove false, but accounts for if it is. Damage, for example, may affect only old backups. */
  explains?: InvariantId;
  /** These invariants cannot be reported as true while the problem lasts. */
  obscures?: readonly InvariantId[];
  /** How long its alert is pending before it fires. */
  delayMs: number;
  /** Problems of one group share an alert. By default, each kind is a group. */
  group?: string;
  /** Works like a label of the alert: with `service`, each missing service gets its own alert. */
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
  /** A firing alert is sent again when this fact gets a new value, as when a second member goes down. */
  extent?: 'members' | 'after' | 'since';
  /** The groups that cause it, and inhibit its alert. One that begins with a slash is of the whole daemon or fleet. */
  causes?: readonly string[];
  /** It is the same in every cluster, so it is one alert of the daemon or fleet. */
  isFleetWide?: true;
}

/** `outage`: etcd does not serve. `store`: the cluster's own store fails. `access`: etcd or NATS refuses. `rival`: another writer. */
type FailureClass = 'outage' | 'store' | 'access' | 'rival' | 'other';
/** `on` has what differs when the problem carries a failure of some class. */
type Row = ProblemRule & { on?: Partial<Record<FailureClass, Partial<ProblemRule>>> };

/** This delay outlasts an election or the restart of a single member, and leaves 30 seconds for detection and delivery. */
const ELECTION = 25_000;
/** The event that reports such a problem has more fields, so it gets the time to arrive first. */
const AFTER_EVENT = 20_000;
/** The reboot of a host may take this long. */
const REBOOT = 150_000;
const MINUTE = 60_000;

export const OUTAGE_IDS: readonly string[] = ['no-quorum', 'etcd-unreachable', 'quorum-unknown'] satisfies ProblemId[];
const NO_WATCHER = '/service-missing/watcher';
const NO_UPLOADER = '/service-missing/uploader';
const UNCAPTURED = [...OUTAGE_IDS, 'not-captured'];

const RULES: Readonly<Record<ProblemId, Row>> = {
  split: { breaks: 'etcd', obscures: ['history'], delayMs: ELECTION },
  'no-quorum': { breaks: 'etcd', obscures: ['history'], delayMs: ELECTION },
  'etcd-unreachable': { breaks: 'etcd', obscures: ['history'], delayMs: ELECTION },
  'majority-elsewhere': { obscures: ['etcd', 'history'], delayMs: MINUTE },
  'quorum-unknown': { obscures: ['etcd', 'history'], delayMs: ELECTION, causes: ['no-quorum', 'etcd-unreachable'] },
  corrupt: { breaks: 'etcd', delayMs: ELECTION },
  'refuses-writes': { breaks: 'etcd', delayMs: 0 },
  'member-address': { delayMs: MINUTE },
  'member-returned': { delayMs: MINUTE },
  'member-joining': { delayMs: MINUTE },
  'member-down': { extent: 'members', delayMs: REBOOT },
  'almost-full': { breaks: 'etcd', delayMs: MINUTE },
  'near-default-quota': { obscures: ['etcd'], delayMs: MINUTE },
  'member-removed': { delayMs: MINUTE },
  'member-behind': { delayMs: REBOOT },
  // A recovery that runs as planned is over by then.
  'recovery-unfinished': { delayMs: 10 * MINUTE },

  // Until a user accepts such a loss, a restore refuses to take the end of the chain for the cluster's state.
  'keys-lost': { obscures: ['history'], delayMs: AFTER_EVENT },
  'cluster-replaced': { obscures: ['history'], delayMs: AFTER_EVENT },
  deletion: { per: 'id', delayMs: AFTER_EVENT },
  'more-deletions': { delayMs: MINUTE },

  'no-daemon': { delayMs: 45_000 },
  // After an outage of all hosts, the records have expired, and the hosts boot in any order.
  'standby-down': { per: 'host', delayMs: 2 * REBOOT, causes: ['member-down'] },
  // Files are copied to one machine after another.
  'machine-unable': { per: 'host', delayMs: MINUTE },
  'repository-disputed': { obscures: ['history'], delayMs: ELECTION },
  'nats-empty': { delayMs: MINUTE },
  'nats-degraded': { per: 'node', delayMs: REBOOT - NATS_NODE_MS },
  'service-missing': { per: 'service', delayMs: MINUTE },
  'services-unknown': { delayMs: REBOOT },
  'repository-gone': { breaks: 'chain', obscures: ['keys', 'records'], delayMs: ELECTION, group: 'storing' },
  'not-captured': {
    breaks: 'history',
    delayMs: MINUTE,
    causes: [NO_WATCHER],
    on: { store: { group: 'storing' }, access: { causes: [] }, rival: { delayMs: ELECTION } },
  },
  'not-stored': {
    breaks: 'history',
    delayMs: ELECTION,
    group: 'storing',
    causes: [...UNCAPTURED, NO_UPLOADER, NO_WATCHER],
  },
  // The failure of a task outlasts the outage that caused it, until the task has run again.
  'backup-fails': {
    explains: 'chain',
    obscures: ['history'],
    delayMs: MINUTE,
    group: 'storing',
    on: { outage: { delayMs: 3 * MINUTE } },
  },
  'task-fails': {
    per: 'task',
    delayMs: MINUTE,
    on: { outage: { delayMs: 10 * MINUTE }, store: { delayMs: 3 * MINUTE, causes: ['storing'] } },
  },
  'no-answer': { obscures: ['history'], delayMs: MINUTE, causes: [NO_WATCHER] },
  'mirror-differs': { per: 'mirror', delayMs: MINUTE },
  'first-backup': { breaks: 'chain', delayMs: 4 * MINUTE, causes: [...UNCAPTURED, 'storing', NO_UPLOADER] },

  // The result of a reading is kept for a minute, so this delay needs two failed readings in a row.
  'store-unreadable': { obscures: ['chain', 'history', 'keys', 'records'], delayMs: 90_000, group: 'storing' },
  'no-backup': { breaks: 'chain', delayMs: MINUTE },
  damaged: { explains: 'chain', delayMs: MINUTE },
  'newest-not-restorable': { breaks: 'chain', delayMs: MINUTE },
  'other-cluster': { breaks: 'history', delayMs: MINUTE },
  'key-wrong': { breaks: 'keys', delayMs: MINUTE },
  'full-old': { delayMs: MINUTE },
  'check-fails': { delayMs: MINUTE },
  'proof-failed': { explains: 'chain', delayMs: AFTER_EVENT },
  'not-proven': { delayMs: MINUTE },
  gap: { extent: 'after', delayMs: MINUTE },
  // NTP gets this long to correct a clock after a boot or a step.
  'clocks-differ': { delayMs: 10 * MINUTE },
  // After NTP has corrected a fast clock, these dates pass by themselves. S3 accepts no error above 15 minutes.
  'future-dates': { delayMs: 15 * MINUTE },
  'check-warns': { delayMs: MINUTE },

  'cluster-forgotten': { per: 'name', delayMs: MINUTE },
  'apply-failed': { extent: 'since', delayMs: 0 },

  'invariant-broken': { per: 'invariant', delayMs: MINUTE, causes: [...UNCAPTURED, 'storing'] },
  'recipients-changed': { breaks: 'keys', delayMs: 4 * MINUTE, causes: [...OUTAGE_IDS, 'storing', NO_UPLOADER] },
  'backups-lost': { per: 'what', extent: 'since', delayMs: 0 },
  'record-missing': { breaks: 'records', delayMs: MINUTE, causes: ['storing'] },
  'alerts-undelivered': { per: 'channel', breaks: 'alerts', delayMs: 0, isFleetWide: true },
  'settings-weakened': { per: 'what', delayMs: 0 },
  // Hosts are edited and restarted one after another.
  'standby-differs': { per: 'host', delayMs: 30 * MINUTE },
  'restart-needed': { delayMs: 30 * MINUTE },
  'recipients-differ': { per: 'host', delayMs: MINUTE },

  'changes-dropped': { per: 'host', delayMs: 0 },
  'nats-set-aside': { per: 'host', delayMs: 0 },
  'disk-full': { group: 'disk', per: 'host', delayMs: 10_000 },
  'disk-low': { group: 'disk', per: 'host', delayMs: MINUTE },
  // A running defragmentation takes that room for a while.
  'etcd-disk-low': { per: 'host', delayMs: 3 * MINUTE },

  'store-is-local': { delayMs: MINUTE },
  'certificate-expires': { delayMs: MINUTE },
  'copy-late': { per: 'destination', delayMs: MINUTE },
  'mirror-silent': { per: 'mirror', delayMs: MINUTE },
  'retention-stands': { delayMs: MINUTE },
  'nothing-proven': { delayMs: MINUTE },
};

/** A failure says more about the cause than the kind does. A refused login, or a NATS that takes no writes, stops the capture and every task. */
const CAUSES_OF_FAILURES: Readonly<Record<FailureClass, readonly string[]>> = {
  outage: OUTAGE_IDS,
  access: ['not-captured'],
  store: [],
  rival: [],
  other: [],
};

/** Returns the alerting rule for a problem, adjusted for the class of its failure. */
export function ruleOf(problem: HealthProblem): ProblemRule {
  const { on, ...rule } = RULES[problem.id];
  const failure = failureClassOf(problem);
  return failure === undefined ? rule : { ...rule, causes: CAUSES_OF_FAILURES[failure], ...on?.[failure] };
}

export function failureClassOf({ facts }: HealthProblem): FailureClass | undefined {
  const failure: { code: string; of?: string } | undefined = 'failure' in facts ? facts.failure : undefined;
  if (failure === undefined) return undefined;
  const { code, of = '' } = failure;
  if (/^ETCD_(?:UNREACHABLE|TIMEOUT|NO_LEADER|NO_LOGIN)$/.test(code)) return 'outage';
  if (/^(?:STORE_|REPOSITORY_GONE)/.test(code) && !of.startsWith('copy')) return 'store';
  if (code === 'REPOSITORY_IN_USE') return 'rival';
  return /^(?:ETCD|BUS)_/.test(code) ? 'access' : 'other';
}
