import { snapshotSchema } from '../daemon/full-document.ts';
import type { JsonOutput } from '../output/json-output-type.ts';

export const JSON_OUTPUT: JsonOutput = {
  snapshot: { '`--once -o json`': snapshotSchema },
};
