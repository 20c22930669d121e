import { z } from 'zod';

/** The warnings of an answer: English texts, and the id and facts from which a client translates each. Services up to 0.2 send no ids. */
export const warningsShape = {
  warnings: z.array(z.string()),
  warningFacts: z.array(z.object({ id: z.string(), facts: z.record(z.string(), z.unknown()) })).optional(),
};
