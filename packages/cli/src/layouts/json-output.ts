import type { JsonOutput } from '../output/json-output-type.ts';
import { exportPlanSchema, exportSchema, importPlanSchema, importSchema } from './layout-documents.ts';

export const JSON_OUTPUT: JsonOutput = {
  export: { '`-o json`': exportSchema, '`--dry-run -o json`': exportPlanSchema },
  import: { '`-o json`': importSchema, '`--dry-run -o json`': importPlanSchema },
};
