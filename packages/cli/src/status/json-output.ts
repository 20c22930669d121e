import { statusSchema } from './status-document.ts';
import type { JsonOutput } from '../output/json-output-type.ts';

export const JSON_OUTPUT: JsonOutput = {
  status: { '`-o json`': statusSchema },
};
