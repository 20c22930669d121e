import { rollbackResultSchema } from '@etcd-ops/actions/rollback';
import { compactResultSchema } from '@etcd-ops/actions/compact';
import { undeleteResultSchema } from '@etcd-ops/actions/undelete';
import { ensureResultSchema } from '@etcd-ops/actions/ensure';
import { describedProblemSchema, invariantsSchema, membersResultSchema } from '@etcd-ops/health';
import { memberChangeResultSchema } from '@etcd-ops/actions/members';
import { mirrorComparisonSchema, mirroredSchema, mirrorStatusSchema } from '@etcd-ops/actions/mirror';
import {
  memberRecoveryResultSchema,
  newClusterResultSchema,
  onHostsResultSchema,
  spaceResultSchema,
} from '@etcd-ops/actions/recover';
import { hostsResultSchema } from '@etcd-ops/actions/hosts';
import { restorePlanSchema, restoreResultSchema } from '@etcd-ops/actions/restore';
import { protectResultSchema } from '@etcd-ops/actions/versions';
import { deletedListSchema } from '@etcd-ops/bus';
import { demoSchema } from '@etcd-ops/demo';
import { z } from 'zod';
import { initResultSchema } from '../init/init-result.ts';
import {
  applySchema,
  clusterChangesSchema,
  clusterListSchema,
  clusterShownSchema,
  rebuildSchema,
} from '../fleet/fleet-documents.ts';
import { INSPECT_DOCUMENTS } from '../inspect/inspect-documents.ts';
import { exportPlanSchema, exportSchema, importPlanSchema, importSchema } from '../layouts/layout-documents.ts';
import { diffSchema, getSchema, historySchema, usageSchema } from '../moments/moment-documents.ts';
import { listSchema } from '../list/list-document.ts';
import {
  gcAppliedSchema,
  gcConfirmedSchema,
  gcPlanSchema,
  pinSchema,
  unpinSchema,
} from '../retention/retention-documents.ts';
import { statusSchema } from '../status/status-document.ts';

/** `info -o json` of a repository. */
const repositoryInfoSchema = z.object({
  kind: z.string().describe('repository'),
  layout: z.string().optional(),
  cluster: z.string(),
  store: z.string(),
  clusterId: z.string().optional(),
  etcdVersion: z.string().optional(),
  timelines: z.int(),
  fulls: z.int(),
  fullBytes: z.int(),
  deltas: z.int(),
  deltaBytes: z.int(),
  headRevision: z.int().optional(),
  newestTime: z.string().optional(),
  newestFull: z.string().optional(),
  incomplete: z.int(),
  damaged: z.int(),
  foreign: z.int(),
});

/** `info -o json` of an object. */
const objectInfoSchema = z
  .object({
    kind: z.string().describe('full or delta'),
    key: z.string(),
  })
  .catchall(
    z
      .unknown()
      .describe(
        'the manifest, or the footer of a delta (encrypted, without a key: its unencrypted part); see FORMAT.md',
      ),
  );

/** `restore --files-to -o json`. */
const filesRestoredSchema = z.object({
  key: z.string(),
  host: z.string(),
  revision: z.int(),
  createdAt: z.string(),
  directory: z.string(),
  written: z.int(),
  unchanged: z.int(),
});

/** `restore --files-to --plan -o json`. */
const filesPlanSchema = z.object({
  key: z.string(),
  host: z.string(),
  files: z.array(
    z.object({
      target: z.string().optional(),
      bytes: z.int().optional(),
      path: z.string(),
      type: z.string().describe('file, directory or symlink'),
      mode: z.string().describe('octal'),
      uid: z.int(),
      gid: z.int(),
      modified: z.string(),
    }),
  ),
});

/** Describes the output of `verify -o json`. */
const verifySchema = z.object({
  restorable: z.array(z.object({ timeline: z.int(), from: z.int(), to: z.int() })),
  cluster: z.string(),
  depth: z.string(),
  verdict: z
    .string()
    .describe(
      'sound; partial: not all can be restored, or read here; failed: two things that must be equal differ, or a test restore did not pass; damaged',
    ),
  fulls: z.int(),
  deltas: z.int(),
  bytesRead: z.int(),
  proofs: z.array(
    z.record(z.string(), z.unknown().describe('with --prove, one for each chain: a proof record, see FORMAT.md')),
  ),
  findings: z.array(
    z.object({
      kind: z.string().describe('damaged, failed, partial or note'),
      what: z.string(),
      why: z.string(),
      remedy: z.string(),
    }),
  ),
  durationMs: z.number(),
});

/** Describes the output of `check -o json`. */
const checkSchema = z.object({
  cluster: z.string(),
  counts: z.object({ ok: z.int(), skip: z.int(), warn: z.int(), fail: z.int() }),
  findings: z.array(
    z.object({
      level: z.string().describe('ok, skip, warn or fail'),
      id: z.string().describe('for programs: etcd.quorum, store.lifecycle, backup.full, ...'),
      what: z.string(),
      why: z.string(),
      remedy: z.string().optional(),
      code: z.string().optional(),
      answer: z.string().describe('of --full-probe: yes, no or unknown').optional(),
    }),
  ),
  problems: z.array(describedProblemSchema).describe('the most urgent first; the exit code follows the findings'),
  invariants: invariantsSchema,
});

/** Describes the output of `copy -o json`. */
const copySchema = z.object({
  cluster: z.string(),
  planned: z.object({ objects: z.int(), bytes: z.int() }),
  copied: z.object({ objects: z.int(), bytes: z.int() }),
  present: z.object({ objects: z.int(), bytes: z.int() }),
  damaged: z.array(z.object({ key: z.string(), reason: z.string() })),
  incomplete: z.array(z.object({ key: z.string(), missing: z.string(), bytes: z.int(), modifiedAtMs: z.number() })),
  differing: z.array(z.string().describe('the target has other content')),
  gone: z.array(z.string().describe('removed during the copy')),
  foreign: z.int(),
  warnings: z.array(z.string()),
  holdProblem: z.string().describe('why the source is not held').optional(),
  restoreCommand: z.string().describe('restores a snapshot file from the copy').optional(),
  dryRun: z.boolean(),
  from: z.string(),
  to: z.string(),
  durationMs: z.number(),
});

/** `snapshot --once -o json`. */
const snapshotSchema = z.object({
  cluster: z.string(),
  full: z.record(
    z.string(),
    z
      .unknown()
      .describe(
        'the stored full: key, timeline, revision, compactRevision, bytes, plainBytes, ...; with --with-files also hostFiles',
      ),
  ),
});

/** Describes the output of `hash -o json`. */
const hashSchema = z.object({ path: z.string(), hash: z.int(), revision: z.int(), compactRevision: z.int() });

/** Describes the output of `merge -o json`. */
const mergeSchema = z.object({
  dryRun: z.boolean(),
  windows: z.array(
    z.object({
      key: z.string().optional(),
      mergedBytes: z.int().optional(),
      rows: z.int().optional(),
      timeline: z.int(),
      windowMs: z.number(),
      first: z.int(),
      last: z.int(),
      inputs: z.int(),
      bytes: z.int(),
    }),
  ),
});

/** Describes the output of `notify test -o json`. */
const notifySchema = z.object({
  channels: z.array(
    z.object({
      channel: z.string().describe('webhook, command or heartbeat'),
      isDelivered: z.boolean(),
      reason: z.string().describe('why not').optional(),
    }),
  ),
  on: z.array(z.string()).describe('the events that these receivers get'),
});

/** Describes the output of `setup -o json`. */
const setupSchema = z.object({
  programs: z.array(z.object({ name: z.string(), version: z.string(), path: z.string() })),
});

/** `apply --check -o json`. */
const fleetCheckSchema = z.object({
  clusters: z.array(z.object({ name: z.string(), endpoints: z.array(z.string()) })),
  warnings: z.array(z.string()),
});

/** Describes the output of `v2 migrate -o json`. */
const v2MigratedSchema = z.object({
  isPlan: z.boolean(),
  written: z.int(),
  present: z.int().describe('with the same value in v3'),
  different: z.array(z.string().describe('keys with another value in v3, which stays')),
  expired: z.int(),
});

/** Describes the output of `v2 export -o json`. */
const v2ExportedSchema = z.object({
  keys: z.array(z.object({ key: z.string(), value: z.string(), expiresAt: z.string().optional() })),
});

const OUTPUT = '`-o json`';

/** The schemas of what each command prints for programs, by their titles in the manual. No command loads them. */
export const JSON_DOCUMENTS: Readonly<Record<string, Readonly<Record<string, z.ZodType>>>> = {
  apply: { [OUTPUT]: applySchema, '`--check -o json`': fleetCheckSchema },
  backup: {
    [OUTPUT]: snapshotSchema.extend({ pin: pinSchema.pick({ id: true, name: true, until: true }).optional() }),
  },
  check: { [OUTPUT]: checkSchema },
  cluster: {
    '`cluster add|edit|remove -o json`': clusterChangesSchema,
    '`cluster list -o json`': clusterListSchema,
    '`cluster show -o json`': clusterShownSchema,
  },
  compact: { [OUTPUT]: compactResultSchema },
  copy: { [OUTPUT]: copySchema },
  deleted: { [OUTPUT]: deletedListSchema },
  demo: { [OUTPUT]: demoSchema },
  diff: { [OUTPUT]: diffSchema },
  ensure: { [OUTPUT]: ensureResultSchema },
  export: { [OUTPUT]: exportSchema, '`--dry-run -o json`': exportPlanSchema },
  fleet: { '`fleet rebuild -o json`': rebuildSchema },
  gc: {
    '`gc plan -o json`': gcPlanSchema,
    '`gc apply -o json`': gcAppliedSchema,
    '`gc confirm -o json`': gcConfirmedSchema,
  },
  get: { '`-w json`': getSchema },
  hash: { [OUTPUT]: hashSchema },
  history: { [OUTPUT]: historySchema },
  import: { [OUTPUT]: importSchema, '`--dry-run -o json`': importPlanSchema },
  info: { '`-o json` of a repository': repositoryInfoSchema, '`-o json` of an object': objectInfoSchema },
  init: { [OUTPUT]: initResultSchema },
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
    '`recover cluster`, `quorum` and `undo` with `--ssh -o json`': hostsResultSchema,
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
