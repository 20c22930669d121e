import { z } from 'zod';

/** The warnings of a reply. Each has an English text, and an id and values from which a client builds the translation. */
export const warningsShape = {
  warnings: z.array(z.string()),
  warningFacts: z.array(z.object({ id: z.string(), facts: z.record(z.string(), z.unknown()) })).optional(),
};

/**
 * The fields of `warningsShape`, all optional, for use in a paged reply. Only the first page has these fields, and only if there are
 * warnings.
 */
export const optionalWarningsShape = { ...warningsShape, warnings: warningsShape.warnings.exactOptional() };
