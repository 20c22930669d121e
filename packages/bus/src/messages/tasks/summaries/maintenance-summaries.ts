import { lazily } from '@etcd-ops/core';
import { z } from 'zod';
import { amountSchema } from './common-fields.ts';

/** The revision to which the task compacted etcd before its other work. */
const compactionShape = { compactedTo: amountSchema };

export const defragSummarySchema = lazily(() => {
  const member = z.object({
    name: z.string(),
    memberId: z.string(),
    endpoint: z.string(),
    outcome: z.string(),
    reason: z.string(),
    bytesBefore: amountSchema,
    bytesAfter: amountSchema,
    durationMs: amountSchema,
  });
  return z
    .object({
      ...compactionShape,
      members: z.array(member.partial()),
      leaderMoves: z.array(z.object({ from: z.string(), to: z.string() })),
      reclaimedBytes: z.number(),
      noSpaceAlarmStays: z.boolean(),
    })
    .partial();
});

export const witnessSummarySchema = lazily(() =>
  z
    .object({
      ...compactionShape,
      /** How the hashes were obtained, or the `reason` why no member was asked. */
      kind: z.string(),
      reason: z.string(),
      /** Describes the newest stored witness, so that the next task need not list the store. */
      known: z.object({ timeline: amountSchema, compactRevision: z.number(), scanMs: z.number() }).partial(),
      /** The ids of the members whose hashes were last found to differ. Later tasks repeat them until they agree, or one is gone. */
      disagreeing: z.array(z.string()),
      witnesses: z.array(z.object({ revision: amountSchema, hash: z.number(), memberId: z.string() })),
    })
    .partial(),
);
