import { keySchema, momentIdSchema, planRequestSchema } from '@etcd-ops/actions/browse/schemas';
import { z } from 'zod';
import { problemSchema } from './common.ts';

/**
 * Request to execute an undelete, which writes deleted keys from a backup back into the live cluster. `plan` is the token of the plan that
 * the user confirmed.
 */
export const undeleteBodySchema = planRequestSchema.omit({ now: true }).extend({
  plan: z
    .string()
    .regex(/^[\w-]{64,100}$/)
    .describe(
      'The token of the confirmed plan. Nothing is written if the keys to write have changed since that plan was made',
    ),
});
export type UndeleteBody = z.infer<typeof undeleteBodySchema>;

/** One line of the streamed response of an undelete or rollback. The last line is `done` or `failed`. */
const undeleteLineSchema = z.discriminatedUnion('state', [
  z.object({
    state: z
      .literal('opening')
      .describe('The work has started. The server is reading the selected keys from the backups again'),
  }),
  z.object({ state: z.literal('writing'), written: z.int(), keys: z.int() }),
  z.object({
    state: z.literal('done'),
    written: z.int(),
    changedMeanwhile: z
      .array(keySchema)
      .describe('The keys that were skipped, because another client changed them after the plan was made'),
    remaining: z
      .array(keySchema)
      .exactOptional()
      .describe('For a rollback: the deleted objects whose finalizers have not finished'),
    undo: z
      .object({ moment: momentIdSchema, command: z.array(z.string()) })
      .exactOptional()
      .describe(
        'Set only for a rollback. It names the state before the rollback, which is kept in the backups, and has the arguments of the command that undoes the rollback',
      ),
    verified: z.int().exactOptional().describe('The number of written keys that were verified by reading them back'),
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
      .describe('The keys that were written, but then deleted again'),
    refused: z
      .array(z.object({ key: keySchema, status: z.int(), message: z.string() }))
      .exactOptional()
      .describe('With `kubeTarget`: the objects that the API server or its admission control rejected'),
    missing: z.int().exactOptional().describe('The number of requested keys that were not restored'),
  }),
  z.object({ state: z.literal('failed'), problem: problemSchema }),
]);
export type UndeleteLine = z.infer<typeof undeleteLineSchema>;
export type UndeleteDone = Extract<UndeleteLine, { state: 'done' }>;
