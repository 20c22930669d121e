import { z } from 'zod';
import { selectionSchema } from './moments.ts';
import { planRequestSchema, undeleteOrderSchema, undeleteSummarySchema } from './values.ts';

const guardedSchema = z.enum(['claims', 'volumes', 'namespaces', 'definitions', 'encrypted']);
export type GuardedDeletion = z.infer<typeof guardedSchema>;

const { generated, orphans, leasedKeys, registryPrefix } = planRequestSchema.shape;

export const rollbackPlanRequestSchema = z.strictObject({
  select: selectionSchema,
  release: z.string().min(1).max(253).exactOptional().describe('Only this Helm release of the selected namespace'),
  lastChange: z
    .boolean()
    .exactOptional()
    .describe('Undoes the newest change of the one key; the moment of the path is ignored'),
  keep: z.array(guardedSchema).max(10).exactOptional().describe('Does not delete these, nor what they would go with'),
  generated,
  orphans,
  leasedKeys,
  registryPrefix,
});
export type RollbackPlanRequest = z.infer<typeof rollbackPlanRequestSchema>;

export const rollbackOrderSchema = rollbackPlanRequestSchema.extend({
  plan: undeleteOrderSchema.shape.plan,
  allowDelete: z
    .array(guardedSchema)
    .max(10)
    .exactOptional()
    .describe('Confirms the deletions that the plan lists in `confirm`'),
});
export type RollbackOrder = z.infer<typeof rollbackOrderSchema>;

const { equal, leftOut, command, plan, terminating, notFound } = undeleteSummarySchema.shape;

export const rollbackSummarySchema = z.object({
  counts: z.object({ create: z.int(), revert: z.int(), delete: z.int() }),
  revision: z.int().describe('The one that the keys go back to'),
  equal,
  changes: z
    .array(
      z.object({
        name: z.string(),
        action: z.enum(['create', 'revert', 'delete']),
        diff: z
          .array(z.string())
          .exactOptional()
          .describe('Lines with - for now and + for afterwards; only with the right to read values'),
      }),
    )
    .describe('The first ones of each action'),
  leased: z.int().describe('Changed keys that have or had a lease'),
  confirm: z
    .array(z.object({ kind: guardedSchema, keys: z.int(), examples: z.array(z.string()) }))
    .describe('Deletions that need a confirmation of their own'),
  leftOut,
  terminating,
  notFound,
  continues: z.boolean().describe('It finishes an interrupted rollback'),
  unpinnable: z
    .boolean()
    .describe('The backups cannot keep the present of this cluster, so only the command can write, with --no-pin'),
  command,
  plan: plan.unwrap().describe('Confirms this plan'),
});
export type RollbackSummary = z.infer<typeof rollbackSummarySchema>;
