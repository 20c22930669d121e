import { z } from 'zod';
import { HASH_MODES } from '@etcd-ops/health/members';

/** The default timeout for defragmenting one member. */
export const DEFRAG_TIMEOUT_MS = 480_000;

/** The request fields that describe how a joining member is started. */
export const joinShape = {
  startDataDir: z.string().optional().describe("the new member's data directory; {name} stands for the member name"),
  clientUrls: z.array(z.string()).optional().describe('URL, or name=URL'),
  memberConfig: z
    .string()
    .optional()
    .describe("file with the member's previous etcd settings; {name} stands for the member name"),
  owner: z.string().optional().describe("user and group that the member's etcd runs as"),
};

export const hashField = z
  .enum(HASH_MODES)
  .default('auto')
  .describe('never: members join without a comparison of their data');

const member = z.string().min(1).describe('name, id or peer URL');
const peerUrls = z.array(z.string()).min(1);

export const memberChangeRequestSchema = z.object({
  change: z.discriminatedUnion('kind', [
    z.object({ kind: z.literal('add'), name: z.string().min(1), peerUrls }),
    z.object({ kind: z.enum(['promote', 'remove']), member }),
    z.object({ kind: z.literal('update'), member, peerUrls }),
    z.object({ kind: z.literal('move-leader'), member: member.optional() }),
  ]),
  backup: z.boolean().default(true).describe('take a full snapshot before the voting members change'),
  timeoutMs: z.number().min(0).default(300_000).describe('how long to wait for a learner to copy the data'),
  hash: hashField,
  ...joinShape,
});
export type MemberChangeRequest = z.input<typeof memberChangeRequestSchema>;
export type SettledChangeRequest = z.output<typeof memberChangeRequestSchema>;
export type Change = SettledChangeRequest['change'];
export type JoinOptions = Pick<SettledChangeRequest, keyof typeof joinShape>;
