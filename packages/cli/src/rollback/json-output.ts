import { rollbackResultSchema } from '@etcd-ops/actions/rollback';
import type { JsonOutput } from '../output/json-output-type.ts';
import { momentWarningsShape } from '../undelete/json-output.ts';

export const JSON_OUTPUT: JsonOutput = {
  rollback: { '`-o json`': rollbackResultSchema.extend(momentWarningsShape) },
};
