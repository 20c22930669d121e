import { z } from 'zod';
import { keySchema, revisionSchema, timeSchema } from '../../browse/schemas/common.ts';
import { leaseIdSchema } from './live.ts';

export const liveLeasesQuerySchema = z.object({
  id: leaseIdSchema.exactOptional().describe('List only this lease, with all its keys'),
});
export type LiveLeasesQuery = z.infer<typeof liveLeasesQuerySchema>;

export const liveLeasesSchema = z.object({
  asOf: timeSchema,
  leases: z.array(
    z.object({
      id: leaseIdSchema,
      ttl: z.int().describe('Seconds left'),
      granted: z.int().describe('The TTL in seconds after each renewal'),
      keys: z.int().describe('The number of keys that are deleted when the lease expires'),
      examples: z.array(keySchema).describe('The first five keys, or all keys if the request has `id`'),
    }),
  ),
  more: z.int().describe('The number of leases that are not listed'),
});
export type LiveLeases = z.infer<typeof liveLeasesSchema>;

export const leaseActionSchema = z.discriminatedUnion('action', [
  z.strictObject({ action: z.literal('grant'), ttl: z.int().min(1).max(9_000_000_000) }),
  z.strictObject({ action: z.literal('renew'), id: leaseIdSchema }),
  z.strictObject({
    action: z.literal('revoke'),
    id: leaseIdSchema,
    keys: z
      .int()
      .min(0)
      .exactOptional()
      .describe('The expected number of keys; the request fails if the lease has a different number'),
  }),
]);
export type LeaseAction = z.infer<typeof leaseActionSchema>;
export const leaseActedSchema = z.object({ id: leaseIdSchema });

const nameSchema = z.string().min(1).max(1_000);
const accessSchema = z.enum(['Read', 'Write', 'Readwrite']);

export const liveUsersSchema = z.object({
  isEnforced: z.boolean().exactOptional().describe('Absent if etcd is too old to report it'),
  users: z.array(z.object({ name: z.string(), roles: z.array(z.string()) })),
  roles: z.array(
    z.object({
      name: z.string(),
      permissions: z.array(
        z.object({
          access: accessSchema,
          key: z.string(),
          kind: z.enum(['key', 'prefix', 'range']),
          end: z.string().describe('The end of the key range'),
        }),
      ),
    }),
  ),
});
export type LiveUsers = z.infer<typeof liveUsersSchema>;
export type LivePermission = LiveUsers['roles'][number]['permissions'][number];

const permissionSchema = z.strictObject({
  key: z.string().max(262_144),
  kind: z.enum(['key', 'prefix', 'range']),
  end: z.string().max(262_144).default(''),
});

export const userActionSchema = z.discriminatedUnion('action', [
  z.strictObject({
    action: z.literal('add-user'),
    user: nameSchema,
    password: z.string().describe('Empty if the user logs in with a certificate'),
  }),
  z.strictObject({ action: z.literal('set-password'), user: nameSchema, password: z.string().min(1) }),
  z.strictObject({ action: z.literal('delete-user'), user: nameSchema }),
  z.strictObject({ action: z.literal('give-role'), user: nameSchema, role: nameSchema }),
  z.strictObject({ action: z.literal('take-role'), user: nameSchema, role: nameSchema }),
  z.strictObject({ action: z.literal('add-role'), role: nameSchema }),
  z.strictObject({ action: z.literal('delete-role'), role: nameSchema }),
  permissionSchema.extend({
    action: z.literal('permit'),
    role: nameSchema,
    access: accessSchema,
    allKeys: z.literal(true).exactOptional().describe('Required for a permission that covers all keys'),
  }),
  permissionSchema.extend({ action: z.literal('forbid'), role: nameSchema }),
]);
export type UserAction = z.input<typeof userActionSchema>;

export const liveWatchQuerySchema = z.object({
  prefix: z.string().max(262_144).default(''),
  after: z
    .string()
    .regex(/^\d{1,16}$/)
    .exactOptional()
    .describe('Continue after this revision. The header Last-Event-ID takes precedence'),
});

/** One message of a watch, with its changes in revision order. */
export const liveChangesSchema = z.object({
  revision: revisionSchema,
  changes: z.array(
    z.object({
      revision: revisionSchema,
      key: keySchema,
      action: z.enum(['created', 'changed', 'deleted']),
      bytes: z.int(),
      text: z.string().exactOptional().describe('The beginning of the value; absent if it is not text, or is a Secret'),
      isCut: z.literal(true).exactOptional().describe('`text` is not the whole value'),
      isHidden: z.literal(true).exactOptional().describe('The value is a Secret'),
    }),
  ),
  lost: z
    .int()
    .describe('The number of further changes up to `revision` that were dropped because the reader was too slow'),
  isGap: z
    .boolean()
    .describe('Changes up to `revision` may be missing, because etcd has compacted them or was restored'),
});
export type LiveChanges = z.infer<typeof liveChangesSchema>;

export const memberSchema = z.object({
  name: z.string(),
  answers: z.boolean(),
  state: z.string().exactOptional().describe('healthy, waiting, cut-off, behind, unreachable, lost or unstarted'),
  differs: z.literal(true).exactOptional().describe("The member's data differs from the majority"),
  isLeader: z.boolean(),
  isLearner: z.boolean(),
  version: z.string().exactOptional(),
  databaseBytes: z.number().exactOptional(),
  inUseBytes: z.number().exactOptional(),
  raftLag: z.number().exactOptional().describe('The number of raft entries that the member still has to apply'),
  latencyMs: z.number().exactOptional().describe('Duration of a linearizable read through the member'),
  peerUrl: z.string().exactOptional(),
  clientUrl: z.string().exactOptional(),
  answeredAt: timeSchema.exactOptional().describe('For an unreachable member, the time of its last response, if known'),
});
export type ClusterMember = z.infer<typeof memberSchema>;

export const healthProblemSchema = z.object({
  id: z.string().describe('The id of the problem, as in `status -o json`'),
  severity: z.enum(['critical', 'warning']),
  since: timeSchema.exactOptional().describe('When the problem began or was first seen, if known'),
  message: z.string().describe('One sentence'),
  advice: z.string().describe('What to do; this text introduces the command'),
  command: z.array(z.string()),
  manual: z.string().describe('The section of the manual'),
});
export type HealthProblem = z.infer<typeof healthProblemSchema>;

export const liveMembersSchema = z.object({
  members: z.array(memberSchema),
  unasked: z
    .array(z.string())
    .describe('Members that were not queried, because the server has no address that it may use for them'),
  advice: z
    .array(z.object({ problem: z.string(), en: z.string(), zh: z.string() }))
    .exactOptional()
    .describe('What is wrong and what to do, the most urgent first'),
  problems: z
    .object({ en: z.array(healthProblemSchema), zh: z.array(healthProblemSchema) })
    .exactOptional()
    .describe('The problems of the running cluster in each language, the most urgent first'),
  alarms: z.array(z.object({ kind: z.string(), member: z.string().exactOptional() })),
  quotaBytes: z.number().exactOptional(),
});
export type LiveMembers = z.infer<typeof liveMembersSchema>;
