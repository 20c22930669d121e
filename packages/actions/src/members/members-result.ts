import { z } from 'zod';

export const backupResultSchema = z.object({ key: z.string(), revision: z.int() });

export const memberChangeResultSchema = z.object({
  action: z.enum(['add', 'promote', 'remove', 'update', 'move-leader']),
  isPlan: z.boolean(),
  why: z.string(),
  steps: z.array(
    z.object({
      step: z
        .enum(['add-learner', 'promote', 'remove', 'update', 'move-leader'])
        .describe('add-learner, promote, remove, update or move-leader'),
      member: z.string(),
    }),
  ),
  backup: backupResultSchema.optional(),
  environment: z
    .record(z.string(), z.string())
    .optional()
    .describe('environment variables with which to start etcd on the member'),
  startFiles: z.array(z.object({ name: z.string(), directory: z.string(), files: z.array(z.string()) })).optional(),
});
export type MemberChangeResult = z.infer<typeof memberChangeResultSchema>;
