import { keySchema, momentIdSchema, planRequestSchema } from '@etcd-ops/actions/browse/schemas';
import { z } from 'zod';
import { problemSchema } from './common.ts';

/**
 * Request to execute an undelete, which writes deleted keys from a backup back into the live cluster. `plan` is the token of the plan that
 * the user confirmed.
 */
export const undeleteOrderSchema = planRequestSchema.omit({ now: true }).extend({
  plan: z
    .string()
    .regex(/^[\w-]{64,100}$/)
    .describe('Of the plan that was confirmed: nothing is written if the cluster gives another one by now'),
});
export type UndeleteOrder = z.infer<typeof undeleteOrderSchema>;

/**
 * One line of the streamed response of an undelete or rollback. The last line is `done` or `failed`. A "moment" is the backed-up state at
 * one revision.
 */
const undeleteLineSchema = z.discriminatedUnion('state', [
  z.object({ state: z.literal('opening').describe('The moment is being opened again') }),
  z.object({ state: z.literal('writing'), written: z.int(), keys: z.int() }),
  z.object({
    state: z.literal('done'),
    written: z.int(),
    changedMeanwhile: z.array(keySchema).describe('Another writer changed these after the plan, so they were left'),
    remaining: z
      .array(keySchema)
      .exactOptional()
      .describe('Of a rollback: deleted, but their finalizers have not ended'),
    undo: z
      .object({ moment: momentIdSchema, command: z.array(z.string()) })
      .exactOptional()
      .describe('Of a rollback: the pinned state before it, and the words of the command that goes back to it'),
    verified: z.int().exactOptional().describe('Written keys that were still there when they were read back'),
    vanished: z
      .array(
        z.object({
          key: keySchema,
          reason: z.string(),
          detail: z.string().exactOptional(),
          generated: z.boolean().exactOptional(),
        }),
      )
      .exactOptional()
      .describe('Written, and gone again'),
    refused: z
      .array(z.object({ key: keySchema, status: z.int(), message: z.string() }))
      .exactOptional()
      .describe('With `kubeTarget`: objects that the API server or its admission did not take'),
    missing: z.int().exactOptional().describe('Number of keys that were asked for and are not back'),
  }),
  z.object({ state: z.literal('failed'), problem: problemSchema }),
]);
export type UndeleteLine = z.infer<typeof undeleteLineSchema>;
export type UndeleteDone = Extract<UndeleteLine, { state: 'done' }>;
