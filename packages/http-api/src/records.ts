import { z } from 'zod';
import { timeSchema } from '@etcd-ops/actions/browse/schemas';
import { taskSchema } from './fleet-cluster.ts';

/** The web console's list of background tasks across all clusters. */
export const fleetTasksSchema = z.object({
  asOf: timeSchema,
  tasks: z
    .array(taskSchema.extend({ cluster: z.string() }))
    .describe('Running ones, then failed ones, then the last of each kind and cluster; each group newest first'),
  more: z.int().describe('How many were left out'),
});
export type FleetTasks = z.infer<typeof fleetTasksSchema>;

export const auditQuerySchema = z.object({
  before: z.coerce.number().int().min(1).exactOptional().describe('`next` of the page before'),
});

/** One page of the console's audit log. */
export const auditPageSchema = z.object({
  actions: z
    .array(
      z.object({
        sequence: z.int(),
        time: timeSchema,
        user: z.string().exactOptional(),
        role: z.string().exactOptional(),
        cluster: z.string().exactOptional(),
        action: z.string().describe('Method and route'),
        about: z.record(z.string(), z.unknown()).exactOptional().describe('Names of keys and counts, never values'),
        outcome: z.string().describe('`ok`, or the code of the problem'),
        address: z.string(),
      }),
    )
    .describe('Newest first'),
  next: z.int().exactOptional().describe('There may be older ones'),
  isStored: z.boolean().describe('False: only the newest actions since this server started'),
});
export type AuditPage = z.infer<typeof auditPageSchema>;

/** The text of a search. The server keeps it for an hour under a random id, so that a URL can name the search without containing it. */
export const keptTextSchema = z.strictObject({ text: z.string().max(1_000) });
export const keptTextPathSchema = z.object({
  id: z
    .string()
    .regex(/^[\w-]{16,64}$/)
    .describe('Random, chosen by the page'),
});
