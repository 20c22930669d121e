import { z } from 'zod';

/** A count, size, duration or revision in a summary. */
export const amountSchema = z.number().min(0);

/** Describes what a task has uploaded. */
export const storedShape = {
  /** A delta task that had nothing to upload reports 0. */
  revision: amountSchema,
  bytes: amountSchema,
  /** The uncompressed size, which determines how long a restore takes. */
  plainBytes: amountSchema,
};

/** The fingerprint of the configuration in the repository. It is absent if that configuration is unknown. */
export const keptSpecShape = { spec: z.string() };
