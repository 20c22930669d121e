import { mirrorComparisonSchema, mirroredSchema, mirrorStatusSchema } from '@etcd-ops/actions/mirror';
import type { JsonOutput } from '../output/json-output-type.ts';

export const JSON_OUTPUT: JsonOutput = {
  mirror: {
    '`mirror --from-repository -o json`': mirroredSchema,
    '`mirror status|pause|resume|skip|promote -o json`': mirrorStatusSchema,
    '`mirror compare -o json`': mirrorComparisonSchema,
  },
};
