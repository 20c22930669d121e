import { z } from 'zod';
import { seenShape } from '@etcd-ops/bus';
import { timeSchema } from '@etcd-ops/actions/browse/schemas';
import { taskSchema } from './fleet-cluster.ts';

/** The web console's list of background tasks across all clusters. */
export const fleetTasksSchema = z.object({
  asOf: timeSchema,
  tasks: z
    .array(taskSchema.extend({ cluster: z.string() }))
    .describe(
      'The tasks, in three groups: running tasks, failed tasks, and the most recent task of each kind for each cluster. Each group is sorted newest first',
    ),
  more: z.int().describe('The number of tasks that are not listed'),
});
export const fleetTasksQuerySchema = z.object({
  limit: z.coerce.number().int().min(1).default(300).describe('The maximum number of tasks to list'),
});
export type FleetTasks = z.infer<typeof fleetTasksSchema>;

export const auditQuerySchema = z.object({
  before: z.coerce.number().int().min(1).exactOptional().describe('The `next` value of the previous page'),
  user: z.string().min(1).max(200).exactOptional().describe('Only the entries of this user'),
  cluster: z.string().min(1).max(200).exactOptional().describe('Only the entries about this cluster'),
  key: z
    .string()
    .min(1)
    .max(500)
    .exactOptional()
    .describe(
      'Only the entries that name a key with this text, or that may cover this key without listing it, such as a snapshot file',
    ),
});
export type AuditQuery = z.infer<typeof auditQuerySchema>;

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
        about: z
          .record(z.string(), z.unknown())
          .exactOptional()
          .describe('Details such as key names and counts, but never values'),
        ...seenShape,
        outcome: z.string().describe('`ok`, or an error code'),
        problem: z
          .object({
            isRefusal: z.boolean().describe('The request was not accepted, as opposed to a failure'),
            text: z.string(),
          })
          .exactOptional()
          .describe('The meaning of the error code, in the language of the request'),
        address: z.string(),
      }),
    )
    .describe('Newest first'),
  next: z
    .int()
    .exactOptional()
    .describe('Pass this value as `before` to get the next page. It is present only if there may be older entries'),
  isStored: z
    .boolean()
    .describe(
      'Whether the audit log is stored persistently. If false, the log is kept in memory, and has only the most recent actions since this server started',
    ),
});
export type AuditPage = z.infer<typeof auditPageSchema>;

/**
 * The text of a search. The server keeps it for an hour under a random id, so that a URL can refer to the search without containing the
 * text.
 */
export const keptTextSchema = z.strictObject({ text: z.string().max(1_000) });
export const keptTextPathSchema = z.object({
  id: z
    .string()
    .regex(/^[\w-]{16,64}$/)
    .describe('The id under which the text of a search is saved. The console page chooses the id at random'),
});
