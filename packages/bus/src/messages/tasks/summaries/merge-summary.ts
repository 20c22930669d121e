import { lazily } from '@etcd-ops/core';
import { z } from 'zod';
import { amountSchema, storedShape } from './common-fields.ts';

export const mergeSummarySchema = lazily(() =>
  z
    .object({
      windows: amountSchema,
      /** The number of new merged deltas, the number of their inputs, their size, and the keys of the newest few. */
      merged: amountSchema,
      inputs: amountSchema,
      bytes: amountSchema,
      deltas: z.array(z.string()),
      /** The number of windows that failed, if any did. */
      skipped: amountSchema,
      /** The number of windows that the restorer has no key to decrypt. */
      locked: amountSchema,
      /** For an `interim` task: the new full snapshot, or the `reason` why none was created. */
      base: z.object({ key: z.string(), ...storedShape }).partial(),
      reason: z.string(),
    })
    .partial(),
);
