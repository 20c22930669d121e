import { z } from 'zod';

/**
 * The schema fields for the warnings in a response. Each English text comes with an id and parameters (`facts`), with which the receiver
 * can translate it.
 */
export const warningsShape = {
  warnings: z.array(z.string()),
  warningFacts: z.array(z.object({ id: z.string(), facts: z.record(z.string(), z.unknown()) })).optional(),
};
