import {
  mirrorComparisonSchema,
  mirroredSchema,
  mirrorStatusSchema,
  ensureResultSchema,
  memberChangeResultSchema,
  memberRecoveryResultSchema,
  membersResultSchema,
  newClusterResultSchema,
  onHostsResultSchema,
  protectResultSchema,
  spaceResultSchema,
  restorePlanSchema,
  restoreResultSchema,
  rollbackResultSchema,
  undeleteResultSchema,
} from '@etcd-ops/actions';
import { deletedListSchema } from '@etcd-ops/bus';
import { demoSchema } from '@etcd-ops/demo';
import { z } from 'zod';
import { checkSchema } from '../check/check-document.ts';
import { compactSchema } from '../compact/compact-document.ts';
import { copySchema } from '../copy/copy-document.ts';
import { snapshotSchema } from '../daemon/snapshot-document.ts';
import {
  applySchema,
  clusterChangesSchema,
  clusterListSchema,
  clusterShownSchema,
  rebuildSchema,
} from '../fleet/fleet-documents.ts';
import { hashSchema } from '../inspect/hash-document.ts';
import { INSPECT_DOCUMENTS } from '../inspect/inspect-documents.ts';
import { exportPlanSchema, exportSchema, importPlanSchema, importSchema } from '../layouts/layout-documents.ts';
import { mergeSchema } from '../merge/merge-document.ts';
import { diffSchema, getSchema, historySchema, usageSchema } from '../moments/moment-documents.ts';
import { notifySchema } from '../notify/notify-document.ts';
import { filesPlanSchema, filesRestoredSchema } from '../restore/files-documents.ts';
import { objectInfoSchema, repositoryInfoSchema } from '../restore/info-documents.ts';
import { listSchema } from '../restore/list-document.ts';
import { gcAppliedSchema, gcPlanSchema, pinSchema, unpinSchema } from '../retention/retention-documents.ts';
import { setupSchema } from '../setup/setup-document.ts';
import { statusSchema } from '../status/status-document.ts';
import { fleetCheckSchema } from '../up/check-document.ts';
import { v2ExportedSchema, v2MigratedSchema } from '../v2/v2-documents.ts';
import { verifySchema } from '../verify/verify-document.ts';

const OUTPUT = '`-o json`';

/** The schemas of what each command prints for programs, by their titles in the manual. No command loads them. */
export const JSON_DOCUMENTS: Readonly<Record<string, Readonly<Record<string, z.ZodType>>>> = {
  apply: { [OUTPUT]: applySchema, '`--check -o json`': fleetCheckSchema },
  check: { [OUTPUT]: checkSchema },
  cluster: {
    '`cluster add|edit|remove -o json`': clusterChangesSchema,
    '`cluster list -o json`': clusterListSchema,
    '`cluster show -o json`': clusterShownSchema,
  },
  compact: { [OUTPUT]: compactSchema },
  copy: { [OUTPUT]: copySchema },
  deleted: { [OUTPUT]: deletedListSchema },
  demo: { [OUTPUT]: demoSchema },
  diff: { [OUTPUT]: diffSchema },
  ensure: { [OUTPUT]: ensureResultSchema },
  export: { [OUTPUT]: exportSchema, '`--dry-run -o json`': exportPlanSchema },
  fleet: { '`fleet rebuild -o json`': rebuildSchema },
  gc: { '`gc plan -o json`': gcPlanSchema, '`gc apply -o json`': gcAppliedSchema },
  get: { '`-w json`': getSchema },
  hash: { [OUTPUT]: hashSchema },
  history: { [OUTPUT]: historySchema },
  import: { [OUTPUT]: importSchema, '`--dry-run -o json`': importPlanSchema },
  info: { '`-o json` of a repository': repositoryInfoSchema, '`-o json` of an object': objectInfoSchema },
  inspect: INSPECT_DOCUMENTS,
  list: { [OUTPUT]: listSchema },
  members: {
    '`members -o json`': membersResultSchema,
    '`members add|promote|remove|update|move-leader -o json`': memberChangeResultSchema,
  },
  merge: { [OUTPUT]: mergeSchema },
  mirror: {
    '`mirror --from-repository -o json`': mirroredSchema,
    '`mirror status|pause|resume|skip|promote -o json`': mirrorStatusSchema,
    '`mirror compare -o json`': mirrorComparisonSchema,
  },
  notify: { [OUTPUT]: notifySchema },
  pin: { [OUTPUT]: pinSchema },
  protect: { [OUTPUT]: protectResultSchema },
  recover: {
    '`recover space -o json`': spaceResultSchema,
    '`recover member -o json`': memberRecoveryResultSchema,
    '`recover quorum -o json`': restoreResultSchema,
    '`recover quorum --plan -o json`': restorePlanSchema,
    '`recover quorum -o json` through restorers': onHostsResultSchema,
    '`recover quorum -o json` once the members run': newClusterResultSchema,
  },
  restore: {
    [OUTPUT]: restoreResultSchema,
    '`--plan -o json`': restorePlanSchema,
    '`--files-to -o json`': filesRestoredSchema,
    '`--files-to --plan -o json`': filesPlanSchema,
  },
  setup: { [OUTPUT]: setupSchema },
  snapshot: { '`--once -o json`': snapshotSchema },
  status: { [OUTPUT]: statusSchema },
  unpin: { [OUTPUT]: unpinSchema },
  rollback: { [OUTPUT]: rollbackResultSchema },
  undelete: { [OUTPUT]: undeleteResultSchema },
  usage: { [OUTPUT]: usageSchema },
  v2: { '`v2 export -o json`': v2ExportedSchema, '`v2 migrate -o json`': v2MigratedSchema },
  verify: { [OUTPUT]: verifySchema },
  version: { [OUTPUT]: z.object({ version: z.string(), node: z.string(), platform: z.string() }) },
};
