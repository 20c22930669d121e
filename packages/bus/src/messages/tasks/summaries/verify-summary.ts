import { lazily, proofOutcomeSchema } from '@etcd-ops/core';
import { z } from 'zod';
import { failureSchema } from '../../failure.ts';
import { amountSchema } from './common-fields.ts';

/** The effect of damaged backup files on restores. Health problems contain this data too, so fields may be added but not removed. */
const foundDamageSchema = lazily(() =>
  z.object({
    count: z.int(),
    /** The key of the newest damaged object, and its time if it is a full snapshot. */
    key: z.string(),
    fullAt: z.string().optional(),
    /** The newest state that can be restored without the damaged objects. It is absent if nothing can be restored. */
    newest: z.object({ revision: z.int(), isCurrent: z.boolean() }).optional(),
    /** The newest range of revisions that the damage has made unrestorable, and the number of such ranges. */
    lost: z.object({ timeline: z.int(), from: z.int(), to: z.int(), ranges: z.int() }).optional(),
    /** A later full snapshot exists, so new backups do not depend on the damaged objects. */
    hasLaterFull: z.boolean(),
  }),
);
export type FoundDamage = z.infer<ReturnType<typeof foundDamageSchema>>;

/** One test restore. Most fields are copied from its proof record. */
const proofSchema = lazily(() => {
  const { recovery, failure } = proofOutcomeSchema().shape;
  return z.object({
    full: z.string(),
    to: amountSchema,
    provenTo: amountSchema,
    verdict: z.string(),
    /** The number of witnesses that matched. */
    equal: amountSchema,
    restoreMs: amountSchema,
    outcome: proofOutcomeSchema()
      .extend({ recovery: recovery.unwrap().partial(), failure: failure.unwrap().partial() })
      .partial(),
    problem: z.string(),
    isDamaged: z.boolean(),
  });
});

export const verifySummarySchema = lazily(() =>
  z
    .object({
      depth: z.string(),
      verdict: z.string(),
      fulls: amountSchema,
      deltas: amountSchema,
      bytesRead: amountSchema,
      durationMs: amountSchema,
      /** Set if the restorer had no key to decrypt the backups. */
      isUnreadable: z.boolean(),
      proofs: z.array(proofSchema().partial()),
      findings: z.array(z.object({ kind: z.string().optional(), what: z.string(), why: z.string() })),
      /** The number of findings that are only in the log. */
      moreFindings: amountSchema,
      damage: foundDamageSchema(),
      /** The result for each replica, by its name. */
      replicas: z.record(z.string(), z.object({ verdict: z.string(), failure: failureSchema }).partial()),
    })
    .partial(),
);
