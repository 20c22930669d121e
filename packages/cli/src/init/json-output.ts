import { initResultSchema } from './init-result.ts';
import type { JsonOutput } from '../output/json-output-type.ts';

export const JSON_OUTPUT: JsonOutput = {
  init: { '`-o json`': initResultSchema },
};
