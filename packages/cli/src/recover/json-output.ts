import { hostsResultSchema } from '@etcd-ops/actions/hosts';
import {
  memberRecoveryResultSchema,
  newClusterResultSchema,
  onHostsResultSchema,
  spaceResultSchema,
} from '@etcd-ops/actions/recover';
import { restorePlanSchema, restoreResultSchema } from '@etcd-ops/actions/restore';
import type { JsonOutput } from '../output/json-output-type.ts';

export const JSON_OUTPUT: JsonOutput = {
  recover: {
    '`recover space -o json`': spaceResultSchema,
    '`recover member -o json`': memberRecoveryResultSchema,
    '`recover quorum -o json`': restoreResultSchema,
    '`recover quorum --plan -o json`': restorePlanSchema,
    '`recover quorum -o json` through restorers': onHostsResultSchema,
    '`recover quorum -o json` once the members run': newClusterResultSchema,
    '`recover cluster`, `quorum` and `undo` with `--ssh -o json`': hostsResultSchema,
  },
};
