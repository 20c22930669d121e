import { describeError, renderOn } from '@etcd-ops/core';
import { oneLine, type Language } from '@etcd-ops/texts';
import { z } from 'zod';
import {
  FACT_VALUES,
  MANUAL_STEPS,
  MEMBER_STATES,
  PROBLEMS,
  type AssessedMember,
  type Assessment,
  type Fact,
} from './members/assessment.ts';
import { outlineOf } from './members/split-advice.ts';
import { isHealthy } from './members/votes.ts';

const factSchema = z.object({
  value: z.enum(FACT_VALUES).describe('yes, no or unknown'),
  reason: z.string(),
  ageMs: z.int().describe('time since the members were queried'),
});

export const verdictResultSchema = z.object({
  verdict: z.object({
    at: z.iso.datetime(),
    listed: factSchema.describe('the member list is known; it is unknown behind a gRPC proxy'),
    quorum: factSchema.describe('yes: a member has served a consistent read'),
    leader: factSchema,
    equal: factSchema.describe('all voting members hold the same data'),
    room: factSchema.describe('there is no NOSPACE alarm, and every member is below 80 % of its quota'),
    writable: factSchema.describe('there is a quorum, and no alarm'),
  }),
  sides: z
    .array(
      z.object({
        clusterId: z.string(),
        members: z.array(z.string()),
        revision: z.int(),
        hasQuorum: z.boolean(),
        writes: z
          .object({
            since: z.int().describe('the last revision that both sides of the split brain have in common'),
            isExact: z.boolean().describe('false: the histories diverged at or before `since`'),
            revisions: z.int(),
            keys: z.array(z.string()).describe('the first few keys that were written on this side of the split brain'),
            hasMoreKeys: z.boolean(),
          })
          .optional(),
      }),
    )
    .optional()
    .describe('only in a split brain: the separate clusters that the members form'),
  advice: z
    .array(
      z.object({
        problem: z.enum(PROBLEMS).describe(PROBLEMS.join(', ')),
        members: z.array(z.string()),
        message: z.string(),
        manual: z
          .object({ id: z.enum(MANUAL_STEPS).describe(MANUAL_STEPS.join(', ')), text: z.string() })
          .optional()
          .describe('a step that you must take manually'),
        command: z
          .array(z.string())
          .optional()
          .describe(
            'the arguments of the etcd-ops command to run. If the advice also has a manual step, run the command only if that step is impossible',
          ),
        choices: z
          .array(z.object({ stop: z.array(z.string()), command: z.array(z.string()) }))
          .optional()
          .describe(
            'in a split brain, for each side that you could keep: the members to stop, and the command to run afterwards',
          ),
      }),
    )
    .describe('the most urgent first; empty when all is well'),
});
export type VerdictResult = z.infer<typeof verdictResultSchema>;

export const ROLES = ['leader', 'follower', 'learner', 'unstarted', 'silent'] as const;
export type Role = (typeof ROLES)[number];

const memberResultSchema = z.object({
  name: z.string(),
  id: z.string(),
  role: z.enum(ROLES).describe('leader, follower, learner, unstarted, or silent (the member does not respond)'),
  state: z.enum(MEMBER_STATES).describe(MEMBER_STATES.join(', ')),
  isHealthy: z
    .boolean()
    .describe(
      'true: the member responds, and no difference was found in its data. If there is a quorum, the member has also served a consistent read',
    ),
  sound: factSchema.describe('the member has the same data as the majority'),
  endpoint: z.string().optional(),
  peerUrls: z.array(z.string()),
  clientUrls: z.array(z.string()),
  version: z.string().optional(),
  databaseBytes: z.int().optional(),
  inUseBytes: z.int().optional(),
  fragmentation: z.number().optional().describe('share of free pages, 0 to 1'),
  quotaBytes: z.number().optional(),
  revision: z.int().optional(),
  term: z.int().optional(),
  index: z.int().optional(),
  lag: z.int().optional().describe('raft entries still to apply'),
  latencyMs: z.number().optional(),
  hash: z.object({ hash: z.int(), revision: z.int(), compactRevision: z.int() }).optional(),
  alarms: z.array(z.string()),
  errors: z.array(z.string()),
});

const healthResultSchema = z.object({
  clusterId: z.string(),
  quorum: z.object({
    voters: z.int().describe('number of voting members, including stopped ones'),
    healthy: z.int(),
    unknown: z.int().describe('voting members that cannot be reached from this host'),
    needed: z.int().describe('votes needed for a write'),
    mayFail: z
      .int()
      .describe('how many more members can fail without losing the quorum; negative: a quorum is not confirmed'),
  }),
  hashes: z.enum(['equal', 'different', 'unknown']).describe('equal, different, or unknown: not all were compared'),
  members: z.array(memberResultSchema),
  ...verdictResultSchema.shape,
});
export type HealthResult = z.infer<typeof healthResultSchema>;

export const membersResultSchema = z.object({
  at: z.iso.datetime().optional().describe('with --watch'),
  clusters: z.array(
    z.object({
      cluster: z.string().optional(),
      failure: z.object({ code: z.string(), message: z.string() }).optional(),
      ...healthResultSchema.partial().shape,
    }),
  ),
});
export type MembersResult = z.infer<typeof membersResultSchema>;

export interface ResultOptions {
  nowMs: number;
  /** The flags to append to the suggested commands. */
  flags?: readonly string[];
  language?: Language;
}

/** Converts the cluster-wide verdict and the advice of an assessment to their JSON form. */
export function verdictResult(cluster: Assessment, options: ResultOptions): VerdictResult {
  const { flags = [], language = 'en' } = options;
  const fact = (one: Fact): z.infer<typeof factSchema> => factResult(one, options);
  return {
    verdict: {
      at: new Date(cluster.facts.atMs).toISOString(),
      listed: fact(cluster.listed),
      quorum: fact(cluster.quorum),
      leader: fact(cluster.leader),
      equal: fact(cluster.equal),
      room: fact(cluster.room),
      writable: fact(cluster.writable),
    },
    sides: cluster.facts.sides?.map((side) => ({ clusterId: side.clusterId.toString(16), ...outlineOf(side) })),
    advice: cluster.advice.map(({ problem, members, message, manual, command, choices }) => ({
      problem,
      members,
      message: message[language],
      manual: manual && { id: manual.id, text: renderOn(manual.text)[language] },
      command: command && [...command.words, ...flags],
      choices: choices?.map(({ stop, words }) => ({ stop, command: [...words, ...flags] })),
    })),
  };
}

/** Converts an assessment to its JSON form, with the quorum, each member and the verdict. */
export function healthResult(cluster: Assessment, options: ResultOptions): HealthResult {
  const { facts, votes, equal, members } = cluster;
  // A single member has no other to be compared with.
  const isCompared = equal.value === 'yes' && votes.voters > 1;
  return {
    clusterId: facts.clusterId.toString(16),
    quorum: votes,
    hashes: equal.value === 'no' ? 'different' : isCompared ? 'equal' : 'unknown',
    members: members.map((member) => memberResult(member, options)),
    ...verdictResult(cluster, options),
  };
}

function factResult({ value, reason, atMs }: Fact, { nowMs, language = 'en' }: ResultOptions) {
  return { value, reason: reason[language], ageMs: Math.max(0, nowMs - atMs) };
}

function memberResult(member: AssessedMember, options: ResultOptions): z.infer<typeof memberResultSchema> {
  const { status, hash, failure } = member;
  return {
    name: member.name,
    id: member.id.toString(16),
    role: roleOf(member),
    state: member.state,
    isHealthy: isHealthy(member) && member.sound.value !== 'no',
    sound: factResult(member.sound, options),
    endpoint: member.endpoint,
    peerUrls: [...member.peerUrls],
    clientUrls: [...member.clientUrls],
    version: status?.version,
    databaseBytes: status?.dbBytes,
    inUseBytes: status?.dbInUseBytes,
    fragmentation: fragmentationOf(member),
    quotaBytes: member.quotaBytes,
    revision: status?.revision,
    term: status && Number(status.raftTerm),
    index: status && Number(status.raftAppliedIndex),
    lag: member.lag,
    latencyMs: member.latencyMs,
    hash: hash && { hash: hash.hash, revision: hash.revision, compactRevision: hash.compactRevision },
    alarms: member.alarms,
    errors: [...(status?.errors ?? []), ...(failure === undefined ? [] : [oneLine(describeError(failure))])],
  };
}

export function roleOf({ name, status, isLearner }: AssessedMember): Role {
  // A member has no name until it has started for the first time.
  if (status === undefined) return name === '' ? 'unstarted' : isLearner ? 'learner' : 'silent';
  return isLearner ? 'learner' : status.isLeader ? 'leader' : 'follower';
}

/** Returns the share of the database file that a defragmentation would free, from 0 to 1. */
export function fragmentationOf({ status }: AssessedMember): number | undefined {
  if (status === undefined || status.dbBytes === 0) return undefined;
  return Math.max(0, status.dbBytes - status.dbInUseBytes) / status.dbBytes;
}

/** Returns the lowest quota of the members, if any reports one. */
export function lowestQuota({ members }: Assessment): { quotaBytes?: number } {
  const quotas = members.flatMap(({ quotaBytes = 0 }) => (quotaBytes > 0 ? [quotaBytes] : []));
  return quotas.length === 0 ? {} : { quotaBytes: Math.min(...quotas) };
}
