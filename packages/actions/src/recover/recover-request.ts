import { restoreChangesSchema } from '@etcd-ops/bus';
import { z } from 'zod';
import { DEFRAG_TIMEOUT_MS, hashField, joinShape } from '../members/members-request.ts';

const timeoutMs = z.number().min(0).default(1_800_000).describe('how long to wait for etcd to start on the hosts');
const stopped = z
  .array(z.string())
  .default([])
  .describe(
    'unreachable members that you know to be shut down; a URL may also be given, if a program other than etcd listens there',
  );

/** Options of `recover space`, which frees space in a cluster at its quota. */
export const spaceRequestSchema = z.object({
  defragTimeoutMs: z.number().min(0).default(DEFRAG_TIMEOUT_MS),
  hash: hashField,
  defragment: z
    .boolean()
    .default(false)
    .describe('defragment even if the database is far below its quota and little space is freed'),
  skipDiskCheck: z
    .boolean()
    .default(false)
    .describe('also defragment members that seem to have too little free disk space'),
});
export type SpaceRequest = z.input<typeof spaceRequestSchema>;

/** Options of `recover member`, which replaces lost or damaged members. */
export const memberRecoveryRequestSchema = z.object({
  members: z.array(z.string().min(1)).min(1).describe('names, ids or peer URLs'),
  peerUrls: z.array(z.string()).optional().describe('URL, or name=URL; default: the previous peer URLs'),
  asVoter: z
    .boolean()
    .optional()
    .describe('add the member as a voter, if it cannot start as a learner; its data is compared after it has joined'),
  stopped,
  timeoutMs,
  hash: hashField,
  ...joinShape,
});
export type MemberRecoveryRequest = z.input<typeof memberRecoveryRequestSchema>;
export type SettledMemberRequest = z.output<typeof memberRecoveryRequestSchema>;

/** Options of `recover quorum`, which builds a new cluster after the majority of the members is lost. */
export const quorumRequestSchema = z.object({
  initialCluster: z.string().optional().describe('default: the voting members, as a running member lists them'),
  stopped,
  timeoutMs,
  timeline: z
    .int()
    .optional()
    .describe(
      'the backup history (timeline) to restore; default: the newest one, unless it began when etcd lost its data',
    ),
  clientUrls: joinShape.clientUrls,
  dataDir: z.string().optional().describe('the directory to restore the data to; {name} stands for the member name'),
  startDataDir: joinShape.startDataDir,
  fromDataDirs: z
    .array(z.string())
    .default([])
    .describe('data directories of stopped members; {name} stands for the member name'),
  pools: z.array(z.string()).default([]).describe("member=pool, with the pool of the restorer on the member's host"),
  owner: joinShape.owner,
  allowOlder: z
    .boolean()
    .optional()
    .describe('accept an older state if the newest captured changes cannot be restored'),
  history: restoreChangesSchema.pick({ keepHistory: true, quotaBackendBytes: true }).default({}),
  resume: z.boolean().optional().describe('only continue an unfinished recovery'),
  restart: z.boolean().optional().describe('begin a new recovery instead of resuming an unfinished one'),
  isDataOnly: z
    .boolean()
    .default(false)
    .describe('only restore the data; the caller starts the members, and a later run compares them'),
  isPreview: z.boolean().default(false).describe('only show the plan, even if old members are still running'),
});
export type QuorumRequest = z.input<typeof quorumRequestSchema>;
export type SettledQuorumRequest = z.output<typeof quorumRequestSchema>;
