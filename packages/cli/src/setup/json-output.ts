import { z } from 'zod';
import type { JsonOutput } from '../output/json-output-type.ts';

/** Describes the output of `setup -o json`. */
const setupSchema = z.object({
  programs: z.array(z.object({ name: z.string(), version: z.string(), path: z.string() })),
});

export const JSON_OUTPUT: JsonOutput = {
  setup: { '`-o json`': setupSchema },
};
