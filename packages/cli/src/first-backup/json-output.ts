import { snapshotSchema } from '../daemon/full-document.ts';
import type { JsonOutput } from '../output/json-output-type.ts';
import { pinSchema } from '../retention/retention-documents.ts';

export const JSON_OUTPUT: JsonOutput = {
  backup: {
    '`-o json`': snapshotSchema.extend({ pin: pinSchema.pick({ id: true, name: true, until: true }).optional() }),
  },
};
