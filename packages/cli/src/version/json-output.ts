import { z } from 'zod';
import type { JsonOutput } from '../output/json-output-type.ts';

export const JSON_OUTPUT: JsonOutput = {
  version: { '`-o json`': z.object({ version: z.string(), node: z.string(), platform: z.string() }) },
};
