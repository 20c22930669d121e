import { backupFreshnessSchema } from '@etcd-ops/bus';
import { z } from 'zod';
import { backupResultSchema } from '../members/members-result.ts';

/** The steps of `recover space`, in order. `disarm` clears the NOSPACE alarm, and `prove` tests that etcd accepts a write. */
const SPACE_STEPS = ['backup', 'compact', 'defragment', 'disarm', 'prove'] as const;

export const spaceResultSchema = z.object({
  isPlan: z.boolean(),
  why: z.string(),
  steps: z.array(z.enum(SPACE_STEPS)).describe(`the remaining steps: ${SPACE_STEPS.join(', ')}`),
  diskNeeded: z
    .array(z.object({ name: z.string(), bytes: z.int() }))
    .describe('the maximum free disk space that defragmentation needs on each member'),
  backup: backupResultSchema.optional(),
  compactedTo: z.int().optional(),
  members: z.array(z.object({ name: z.string(), bytesBefore: z.int(), bytesAfter: z.int() })).optional(),
  reclaimedBytes: z.int().optional(),
});
export type SpaceResult = z.infer<typeof spaceResultSchema>;

/**
 * The steps of `recover member`, in order. `start` starts etcd on the member's host, `compare` checks the member's data against the
 * backups, and `disarm` clears the CORRUPT alarm.
 */
export const MEMBER_STEPS = ['backup', 'remove', 'add', 'start', 'promote', 'compare', 'disarm'] as const;

export const memberRecoveryResultSchema = z.object({
  isPlan: z.boolean(),
  member: z.string().describe('the first entry of members'),
  members: z.array(z.string()),
  why: z.string(),
  steps: z.array(z.enum(MEMBER_STEPS)).describe(`the remaining steps: ${MEMBER_STEPS.join(', ')}`),
  alsoRemoved: z
    .array(
      z.object({ name: z.string(), command: z.array(z.string()).describe('the command that adds the member back') }),
    )
    .describe('other lost members that must be removed before etcd allows a member to be added'),
});
export type MemberRecoveryResult = z.infer<typeof memberRecoveryResultSchema>;

/** The result of `recover quorum` when a restorer service on each member's host writes the data. `pool` is that service's pool. */
export const onHostsResultSchema = z.object({
  isPlan: z.boolean(),
  cluster: z.string(),
  timeline: z.int(),
  revision: z.int(),
  latestObserved: z.string().optional(),
  freshness: backupFreshnessSchema.optional(),
  bumped: z.object({ by: z.int(), revision: z.int() }).optional(),
  members: z.array(z.object({ name: z.string(), pool: z.string(), dataDir: z.string() })),
});
export type OnHostsResult = z.infer<typeof onHostsResultSchema>;

/** The result of comparing the members of the recovered cluster once all of them are running. */
export const newClusterResultSchema = z.object({
  token: z.string(),
  hashes: z.enum(['equal', 'unknown']).describe('equal, or unknown if the members were not compared'),
  revision: z.int().optional(),
  members: z.array(z.object({ name: z.string(), hash: z.string().optional().describe('HashKV') })),
});
export type NewClusterResult = z.infer<typeof newClusterResultSchema>;
