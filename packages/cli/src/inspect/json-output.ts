import { z } from 'zod';
import type { JsonOutput } from '../output/json-output-type.ts';
import { INSPECT_DOCUMENTS } from './inspect-documents.ts';

/** Describes the output of `hash -o json`. */
const hashSchema = z.object({ path: z.string(), hash: z.int(), revision: z.int(), compactRevision: z.int() });

export const JSON_OUTPUT: JsonOutput = {
  hash: { '`-o json`': hashSchema },
  inspect: INSPECT_DOCUMENTS,
};
