import { restoreChangesSchema } from '@etcd-ops/bus';
import { z } from 'zod';
import { DEFRAG_TIMEOUT_MS, hashField, joinShape } from '../members/members-request.ts';

const timeoutMs = z.number().min(0).default(1_800_000).describe('time for the hosts to start etcd');
const stopped = z
  .array(z.string())
  .default([])
  .describe('members that give no answer, and are off for certain; URLs at which something else listens');

/** Options of `recover space`, which frees space in a cluster at its quota. */
export const spaceRequestSchema = z.object({
  defragTimeoutMs: z.number().min(0).default(DEFRAG_TIMEOUT_MS),
  hash: hashField,
  defragment: z.boolean().default(false).describe('far below the quota, also for a small gain'),
  skipDiskCheck: z.boolean().default(false).describe('also members whose disk seems too small'),
});
export type SpaceRequest = z.input<typeof spaceRequestSchema>;

/** Options of `recover member`, which replaces lost or damaged members. */
export const memberRecoveryRequestSchema = z.object({
  members: z.array(z.string().min(1)).min(1).describe('names, ids or peer URLs'),
  peerUrls: z.array(z.string()).optional().describe('URL, or name=URL; default: the previous ones'),
  asVoter: z
    .boolean()
    .optional()
    .describe('for a member that cannot start as a learner; it is compared after it has joined'),
  stopped,
  timeoutMs,
  hash: hashField,
  ...joinShape,
});
export type MemberRecoveryRequest = z.input<typeof memberRecoveryRequestSchema>;
/** The request after parsing, with its defaults filled in. */
export type SettledMemberRequest = z.output<typeof memberRecoveryRequestSchema>;

/** Options of `recover quorum`, which builds a new cluster after the majority of the members is lost. */
export const quorumRequestSchema = z.object({
  initialCluster: z.string().optional().describe('default: the voting members, as a live one lists them'),
  stopped,
  timeoutMs,
  timeline: z.int().optional().describe('default: the newest, unless it began with a loss'),
  clientUrls: joinShape.clientUrls,
  dataDir: z.string().optional().describe('where the new data is made; {name} is the member'),
  startDataDir: joinShape.startDataDir,
  fromDataDirs: z.array(z.string()).default([]).describe('data directories of stopped members; {name} is the member'),
  pools: z.array(z.string()).default([]).describe('member=pool of the restorer on its host'),
  owner: joinShape.owner,
  history: restoreChangesSchema.pick({ keepHistory: true, quotaBackendBytes: true }).default({}),
  resume: z.boolean().optional().describe('only continue an unfinished recovery'),
  restart: z.boolean().optional().describe('begin a new recovery in place of an unfinished one'),
  isDataOnly: z.boolean().default(false).describe('the caller starts the members itself; a later call compares them'),
  isPreview: z.boolean().default(false).describe('the plan is only shown, also while old members run'),
});
export type QuorumRequest = z.input<typeof quorumRequestSchema>;
export type SettledQuorumRequest = z.output<typeof quorumRequestSchema>;
