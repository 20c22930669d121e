import { z } from 'zod';

/** English texts, and for each its id and facts, from which the receiver translates. Services of 0.2 and before send no ids. */
export const warningsShape = {
  warnings: z.array(z.string()),
  warningFacts: z.array(z.object({ id: z.string(), facts: z.record(z.string(), z.unknown()) })).optional(),
};
