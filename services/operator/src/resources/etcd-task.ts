import { rollbackOptionsShape, undeleteOptionsShape, deletionsShape, undoSelectionShape } from '@etcd-ops/bus';
import { z } from 'zod';
import {
  conditionsSchema,
  countOf,
  countSchema,
  GROUP,
  labelSchema,
  objectNameSchema,
  revisionSchema,
  rules,
  timeSchema,
  type Kind,
  type Resource,
} from './fields.ts';

/** The annotation that approves a plan by its id. It is no field of the spec, so that the whole spec is immutable. */
export const APPROVAL = `${GROUP}/approve`;

export const TASK_TYPES = ['snapshot', 'pin', 'prove', 'undelete', 'rollback', 'restore'] as const;
export type TaskType = (typeof TASK_TYPES)[number];

const keySchema = z.string().min(1).max(4096);
const wordsSchema = z.array(z.string().min(1).max(253)).min(1).max(100);

const momentSchema = z
  .object({
    revision: revisionSchema.optional(),
    time: timeSchema.optional().describe('The last revision that is certain to be no later.'),
    beforeDelete: keySchema.optional().describe('The last revision before the newest deletion of this key.'),
    beforeDeletePrefix: keySchema.optional().describe('The same for keys with this prefix.'),
    timeline: revisionSchema.optional().describe('Default: the newest one.'),
  })
  .meta(rules([`${countOf('revision', 'time', 'beforeDelete', 'beforeDeletePrefix')} <= 1`, 'name one moment']));
export type Moment = z.infer<typeof momentSchema>;

const selectionShape = {
  keys: z.array(keySchema).min(1).max(100).optional().describe('Selects these keys.'),
  prefix: keySchema.optional().describe('Selects all keys with this prefix.'),
  namespaces: wordsSchema.optional().describe('Selects Kubernetes objects in these namespaces.'),
  kinds: wordsSchema.optional().describe('Selects Kubernetes objects of these kinds.'),
  names: wordsSchema.optional().describe('Selects Kubernetes objects with these names.'),
  selector: undoSelectionShape.selector.describe('Selects Kubernetes objects with these labels, as `kubectl -l` does.'),
  registryPrefix: z.string().min(1).max(1024).optional().describe("The API server's `--etcd-prefix`."),
};
const SELECTING = ['keys', 'prefix', 'namespaces', 'kinds', 'names', 'selector'];
const SELECT = 'select keys, a prefix, namespaces, kinds or names';

// A task writes only to the etcd of its own backup, so it has no option that leads to another cluster.
const { kubeTarget: _kubeTarget, allowOtherCluster: _undeleteElsewhere, ...undeleteOptions } = undeleteOptionsShape;
const { allowOtherCluster: _rollBackElsewhere, ...rollbackOptions } = rollbackOptionsShape;

const undeleteSchema = z
  .object({
    ...selectionShape,
    deletion: deletionsShape.deletion,
    since: timeSchema.optional().describe(deletionsShape.since.description!),
    from: momentSchema.optional().describe('Default: just before the newest deletion of what is selected.'),
    ...undeleteOptions,
  })
  .meta(rules([`${countOf(...SELECTING, 'deletion', 'since')} > 0`, `${SELECT}, or name a deletion`]));

const rollbackSchema = z
  .object({
    ...selectionShape,
    release: z.string().min(1).max(253).optional().describe('Selects a Helm release of the one namespace.'),
    to: momentSchema,
    ...rollbackOptions,
  })
  .meta(
    rules(
      [`${countOf(...SELECTING)} > 0`, SELECT],
      [
        'has(self.to.revision) || has(self.to.time) || has(self.to.beforeDelete) || has(self.to.beforeDeletePrefix)',
        'name the moment in to',
      ],
    ),
  );

const restoreSchema = z.object({
  statefulSetName: objectNameSchema.describe('The StatefulSet in this namespace that runs the etcd of the backup.'),
  to: momentSchema
    .optional()
    .describe('Default: the newest state, or the one before etcd started anew within the last day.'),
  replicas: z
    .int()
    .min(1)
    .max(9)
    .optional()
    .describe('The number of members. Default: the replicas of the StatefulSet, or at 0 its `--initial-cluster`.'),
  container: labelSchema.optional().describe('Default: the only container, or the one named `etcd`.'),
  dataDir: z
    .string()
    .max(1024)
    .regex(/^\//)
    .optional()
    .describe("etcd's data directory in its container. Default: from its flags or variables."),
  memberName: z
    .string()
    .min(1)
    .max(253)
    .optional()
    .describe('The name of a member; `{pod}` is that of its pod. Default: from its flags or variables.'),
  peerUrl: z
    .string()
    .max(1024)
    .regex(/^https?:\/\/[^\s,=]+$/)
    .optional()
    .describe('Where the other members reach a member, with `{pod}`. Default: from its flags or variables.'),
});

const specSchema = z
  .object({
    backupName: objectNameSchema.describe('The EtcdBackup in this namespace.'),
    snapshot: z.object({}).optional().describe('Takes a full snapshot now.'),
    pin: z
      .object({
        reason: z.string().min(1).max(500).describe('For those who find the pin later.'),
        at: momentSchema.optional().describe('Default: the present.'),
        until: timeSchema.optional().describe('When the pin expires. Default: never.'),
      })
      .optional()
      .describe('Keeps a moment, whatever the retention says.'),
    prove: z
      .object({ all: z.boolean().optional().describe('Proves all backups, and not only the newest chains.') })
      .optional()
      .describe('Rebuilds what a restore would build, and compares it with the hashes of etcd.'),
    undelete: undeleteSchema.optional().describe('Writes deleted keys back into the running etcd.'),
    rollback: rollbackSchema.optional().describe('Makes a part of the running etcd equal to a past moment.'),
    restore: restoreSchema.optional().describe('Stops a StatefulSet, and replaces the data of all its members.'),
  })
  .meta(
    rules(
      [`${countOf(...TASK_TYPES)} == 1`, `name exactly one of ${TASK_TYPES.join(', ')}`],
      ['self == oldSelf', 'a task cannot be changed; create another one'],
    ),
  );

const placeSchema = z.object({
  path: z.string(),
  claim: z.string(),
  mountPath: z.string(),
  subPath: z.string().optional(),
});

const memberSchema = z.object({
  pod: z.string(),
  name: z.string(),
  peerUrls: z.array(z.string()),
  data: placeSchema,
  wal: placeSchema.optional(),
});
export type PlannedMember = z.infer<typeof memberSchema>;
export type VolumePlace = z.infer<typeof placeSchema>;

const planSchema = z.object({
  id: z.string().describe(`The value of the annotation ${APPROVAL} that approves this plan.`),
  summary: z.string(),
  timeline: revisionSchema.optional(),
  revision: countSchema.optional(),
  changes: z.array(z.string()).optional().describe('What will be done; of keys, the first 50. Never a value.'),
  warnings: z.array(z.string()).optional(),
  pauseFirst: z.array(z.string()).optional().describe('What must be paused before the approval.'),
  confirmation: z.string().optional().describe('Identifies the plan for the restorer.'),
  statefulSetUid: z.string().optional(),
  wasStopped: z.boolean().optional(),
  clusterToken: z.string().optional(),
  members: z.array(memberSchema).optional(),
});
export type TaskPlan = z.infer<typeof planSchema>;

export const RESTORE_STEPS = ['Save', 'Stop', 'Fill', 'Swap', 'Start', 'Check', 'Undo'] as const;

const statusSchema = z.object({
  type: z.enum(TASK_TYPES).optional(),
  phase: z.enum(['Pending', 'AwaitingApproval', 'Running', 'Succeeded', 'Failed']).optional(),
  message: z.string().optional(),
  plan: planSchema.optional(),
  step: z.enum(RESTORE_STEPS).optional().describe('The step of a restore. It continues here after an interruption.'),
  stepStartedAt: timeSchema.optional(),
  failure: z.string().optional().describe('Why a restore is being undone.'),
  progress: z.string().optional(),
  raisedRevision: revisionSchema.optional().describe('The revision with which the restored etcd starts.'),
  result: z
    .object({
      timeline: revisionSchema.optional(),
      revision: countSchema.optional(),
      pin: z.string().optional().describe('The id of the pin that the task made.'),
      keys: countSchema.optional().describe('The number of keys that were written or deleted.'),
    })
    .optional(),
  startedAt: timeSchema.optional(),
  finishedAt: timeSchema.optional(),
  conditions: conditionsSchema.optional().describe('Planned, Complete and Failed.'),
});

export type TaskStatus = z.infer<typeof statusSchema>;
export type TaskSpec = z.infer<typeof specSchema>;
export type EtcdTask = Resource<TaskSpec, TaskStatus>;

export const TASKS: Kind = {
  kind: 'EtcdTask',
  plural: 'etcdtasks',
  description: 'Something that is done once with an EtcdBackup. A task that writes to etcd waits for an approval.',
  spec: specSchema,
  status: statusSchema,
  columns: [
    { name: 'Backup', type: 'string', jsonPath: '.spec.backupName' },
    { name: 'Type', type: 'string', jsonPath: '.status.type' },
    { name: 'Phase', type: 'string', jsonPath: '.status.phase' },
    { name: 'Plan', type: 'string', jsonPath: '.status.plan.id' },
    { name: 'Progress', type: 'string', jsonPath: '.status.progress' },
    { name: 'Message', type: 'string', jsonPath: '.status.message', priority: 1 },
  ],
};
