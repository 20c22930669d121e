import type { Remedy } from '@etcd-ops/core';
import type { AlarmKind } from '@etcd-ops/etcd-client';
import type { LocalizedText } from '@etcd-ops/texts';
import type { ClusterFacts, MemberFacts } from './member-facts.ts';

export const FACT_VALUES = ['yes', 'no', 'unknown'] as const;

/** The answer to one question about a cluster, such as whether it has a quorum, with the evidence for it. */
export interface Fact {
  value: (typeof FACT_VALUES)[number];
  reason: LocalizedText;
  /** When the fact was observed. */
  atMs: number;
}

/**
 * The states of a member, other than `healthy`:
 * - `waiting`: it responds, but a quorum is not confirmed
 * - `cut-off`: it responds but has no leader, while the other members have a quorum
 * - `behind`: it has a leader, but lags or does not serve linearizable reads
 * - `unreachable`: it cannot be reached from this host, so its health is unknown
 * - `lost`: the other members are not connected to it, or nothing listens on its host
 * - `unstarted`: it was added, but has never started
 */
export const MEMBER_STATES = ['healthy', 'waiting', 'cut-off', 'behind', 'unreachable', 'lost', 'unstarted'] as const;
export type MemberState = (typeof MEMBER_STATES)[number];

export interface AssessedMember extends MemberFacts {
  /** How commands refer to the member: its name, or its id if the name is empty or not unique. */
  word: string;
  state: MemberState;
  /** Whether the member has the same data as a majority. `no` means that it has diverged. */
  sound: Fact;
  /** The number of raft entries that the member still has to apply. */
  lag?: number;
  /** The size of the member's database file as a share of its quota. */
  quotaShare?: number;
  alarms: AlarmKind[];
}

/** The cluster-wide facts that an action can require before it runs. */
export interface ClusterVerdict {
  /** The member list is known. */
  listed: Fact;
  quorum: Fact;
  leader: Fact;
  /** All voting members hold the same data, and no learner is known to differ. */
  equal: Fact;
  /** There is no NOSPACE alarm, and no member is close to its quota. */
  room: Fact;
  /** There is a quorum, and no alarm. */
  writable: Fact;
}

/** The evaluated health of a running etcd cluster. `facts` are the raw observations from which `assessCluster` derives the other fields. */
export interface Assessment extends ClusterVerdict {
  facts: ClusterFacts;
  members: AssessedMember[];
  votes: Votes;
  /** The members that agree with a majority. They are compared by hash, or by revision if there are no hashes. */
  majority: AssessedMember[];
  /** The active alarms. `member` is absent if an alarm does not name a member. */
  alarms: { kind: AlarmKind; member?: string }[];
  /** What to do, the most urgent first; empty when all is well. */
  advice: Advice[];
}

export interface Votes {
  /** Voting members, including stopped ones; learners do not count. */
  voters: number;
  /** The number of members that respond and are not known to have diverged. If there is a quorum, a member must also be up to date. */
  healthy: number;
  /** The number of members that cannot be reached from this host. */
  unknown: number;
  /** Votes required for a write. */
  needed: number;
  /**
   * How many more members can fail before writes stop. Only members that are known to be working are counted. It is negative if a quorum is
   * not confirmed.
   */
  mayFail: number;
}

/**
 * The problems of an etcd cluster, in the order in which they are to be solved. The less obvious ones:
 * - `split`: split brain
 * - `access`: a certificate or login is refused
 * - `not-listed`: the member list cannot be read
 * - `member-removed`: a removed member still runs
 * - `member-foreign`: an etcd of another cluster runs at a member's address
 * - `member-address`: a member is listed with a wrong peer URL
 * - `member-differs`: a member's data differs from the majority's; with `members-differ`, no majority agrees
 */
export const PROBLEMS = [
  'split',
  'access',
  'no-quorum',
  'quorum-unknown',
  'not-listed',
  'member-removed',
  'member-foreign',
  'members-differ',
  'member-address',
  'learner',
  'member-unstarted',
  'member-lost',
  'member-cut-off',
  'member-behind',
  'member-differs',
  'corrupt-alarm',
  'member-unreachable',
  'no-space',
  'almost-full',
  'endpoint-unused',
] as const;
export type Problem = (typeof PROBLEMS)[number];

/** The problems that a membership change solves. */
export const MEMBER_PROBLEMS = [
  'member-foreign',
  'member-address',
  'learner',
  'member-unstarted',
  'member-lost',
  'member-differs',
] as const;

export const MANUAL_STEPS = [
  'fix-access',
  'give-endpoints',
  'start-members',
  'check-hosts',
  'fix-network',
  'choose-data',
  'choose-side',
  'stop-members',
  'drop-endpoints',
  'wait',
] as const;

/**
 * The remedy for a problem. If it has both a manual step and a command, the user should run the command only if the manual step is
 * impossible.
 */
export interface WayOut {
  /** A step that the operator must take manually. */
  manual?: { id: (typeof MANUAL_STEPS)[number]; text: Remedy };
  /** The command to run. `words` are the arguments after `etcd-ops`, and `lead` is the sentence that introduces the command. */
  command?: { lead: LocalizedText; words: string[] };
  /** A second command, for a less likely cause of the problem. */
  alternative?: { lead: LocalizedText; words: string[] };
  /** The options among which the user must choose. Each has the members on which to stop etcd, and the command to run afterwards. */
  choices?: { stop: string[]; lead: LocalizedText; words: string[] }[];
}

export interface Advice extends WayOut {
  problem: Problem;
  /** The affected members, by the names or ids that commands accept. */
  members: string[];
  message: LocalizedText;
}
