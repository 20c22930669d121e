import { lazily } from '@etcd-ops/core';
import { z } from 'zod';
import { restoreChosenShape } from '../../restore-chosen.ts';
import { amountSchema } from './common-fields.ts';

export const restoreSummarySchema = lazily(() => {
  const texts = z.array(z.string());
  return z
    .object({
      ...restoreChosenShape,
      /** A warning about captured changes that are not included. */
      missing: z.string(),
      requestId: z.string(),
      timeline: amountSchema,
      revision: amountSchema,
      /** The key of the full snapshot, and the number of deltas that were applied to it. */
      full: z.string(),
      deltas: amountSchema,
      rowsAppended: amountSchema,
      bytesFetched: amountSchema,
      databaseBytes: amountSchema,
      dataDirs: texts,
      /** The ID of the restored cluster, in hex. It is absent for a snapshot file. */
      clusterId: z.string(),
      leases: z
        .object({ kept: amountSchema, fromDeltas: amountSchema, unknown: texts, dropped: amountSchema })
        .partial(),
      /** The damaged objects that were skipped. */
      damaged: z.array(z.object({ key: z.string(), problem: z.string() })),
      warnings: texts,
      /** As in `warningsShape`. The entries are not parsed, because the restorer copies them into its replies. */
      warningFacts: z.array(z.unknown()),
      notes: texts,
      startFiles: z.array(z.object({ name: z.string(), directory: z.string(), files: texts })),
      startNotes: texts,
      /** What to do with the restored data, and the commands that do it. */
      next: z.string(),
      steps: texts,
      expiresAt: z.string(),
      /** The snapshot file, if the request asked for one. */
      file: z.object({ path: z.string(), bytes: z.int(), sha256: z.string() }),
    })
    .partial();
});

/** The audit entry of an undelete or a rollback. It also repeats the other fields of the request. */
export const liveChangeSummarySchema = lazily(() =>
  z
    .object({
      user: z.string(),
      /** The state that was restored. */
      revision: amountSchema,
      timeline: amountSchema,
      /** These five fields are numbers of keys. `missing` counts those that are not back in their earlier state. */
      planned: amountSchema,
      written: amountSchema,
      changedMeanwhile: amountSchema,
      verified: amountSchema,
      missing: amountSchema,
      /** The cluster's revision before the first write, and the pin on that revision. */
      undo: z.object({ revision: amountSchema, timeline: amountSchema.optional(), pin: z.string() }),
    })
    .partial(),
);
