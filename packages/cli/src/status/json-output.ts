import type { JsonOutput } from '../output/json-output-type.ts';
import { statusSchema } from './status-document.ts';

export const JSON_OUTPUT: JsonOutput = {
  status: { '`-o json`': statusSchema },
};
