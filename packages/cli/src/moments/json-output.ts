import type { JsonOutput } from '../output/json-output-type.ts';
import { diffSchema, getSchema, historySchema, usageSchema } from './moment-documents.ts';

export const JSON_OUTPUT: JsonOutput = {
  diff: { '`-o json`': diffSchema },
  get: { '`-w json`': getSchema },
  history: { '`-o json`': historySchema },
  usage: { '`-o json`': usageSchema },
};
