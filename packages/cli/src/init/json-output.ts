import type { JsonOutput } from '../output/json-output-type.ts';
import { initResultSchema } from './init-result.ts';

export const JSON_OUTPUT: JsonOutput = {
  init: { '`-o json`': initResultSchema },
};
