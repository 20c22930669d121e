import { rollbackOptionsShape, undeleteOptionsShape, deletionsShape, undoSelectionShape } from '@etcd-ops/bus';
import { ACCEPTABLE } from '@etcd-ops/undo/undelete';
import { z } from 'zod';
import {
  conditionsSchema,
  countOf,
  countSchema,
  labelSchema,
  objectNameSchema,
  revisionSchema,
  rules,
  textMatching,
  timeSchema,
  type Kind,
  type Resource,
} from './fields.ts';
import { sourceShape } from './restore-source.ts';
import { planSchema } from './task-plan.ts';

export const TASK_TYPES = [
  'snapshot',
  'pin',
  'prove',
  'undelete',
  'rollback',
  'restore',
  'replaceMember',
  'unpin',
  'removeOldData',
] as const;
export type TaskType = (typeof TASK_TYPES)[number];

const keySchema = z.string().min(1).max(4096);
const nameListSchema = z.array(z.string().min(1).max(253)).min(1).max(100);

/** Matches a pin's id with or without its 13-digit prefix, or a pin's name, which does not begin with a digit. */
const pinIdSchema = textMatching(
  /^(([0-9]{13}-)?[0-9a-f]{8}|[^0-9 /][^ /]*)$/,
  63,
  'write the name or the id of a pin (a backup that is protected from deletion), as shown in status.result.pin of an EtcdTask',
);

const MOMENT_FIELDS = ['revision', 'time', 'beforeDelete', 'beforeDeletePrefix', 'pin'];
const momentSchema = z
  .object({
    revision: revisionSchema.optional().describe('Selects this etcd revision.'),
    time: timeSchema
      .optional()
      .describe('Selects the newest revision that is known to have been written at or before this time.'),
    beforeDelete: keySchema
      .optional()
      .describe('Selects the revision just before the most recent deletion of this key.'),
    beforeDeletePrefix: keySchema
      .optional()
      .describe('Selects the revision just before the most recent deletion of keys with this prefix.'),
    pin: pinIdSchema
      .optional()
      .describe(
        'Selects a pinned revision, which is a revision that is protected from automatic deletion. Give the name of the pin, its id, or the last eight digits of the id. If the backups have diverged histories, give the name of the state that the error shows.',
      ),
    timeline: revisionSchema
      .optional()
      .describe(
        'The backup history (timeline) that contains the point in time. A new timeline begins, for example, after a restore. Default: the newest timeline.',
      ),
  })
  // Each rule is a CEL expression for the API server and its error message. `countOf` counts the fields that are set.
  .meta(
    rules(
      [`${countOf(...MOMENT_FIELDS)} <= 1`, `set only one of ${MOMENT_FIELDS.join(', ')}`],
      [
        '!has(self.pin) || !has(self.timeline)',
        'pin and timeline cannot be combined, because a pin already belongs to one backup history; remove timeline',
      ],
    ),
  );
export type Moment = z.infer<typeof momentSchema>;

const selectionShape = {
  keys: z.array(keySchema).min(1).max(100).optional().describe('Selects these keys.'),
  prefix: keySchema.optional().describe('Selects all keys with this prefix.'),
  namespaces: nameListSchema.optional().describe('Selects Kubernetes objects in these namespaces.'),
  kinds: nameListSchema.optional().describe('Selects Kubernetes objects of these kinds.'),
  names: nameListSchema.optional().describe('Selects Kubernetes objects with these names.'),
  selector: undoSelectionShape.selector.describe('Selects Kubernetes objects with these labels, as `kubectl -l` does.'),
  registryPrefix: z.string().min(1).max(1024).optional().describe("The API server's `--etcd-prefix`."),
};
const SELECTOR_FIELDS = ['keys', 'prefix', 'namespaces', 'kinds', 'names', 'selector'];
const SELECTION_MISSING = 'select keys, a prefix, namespaces, kinds or names';

// A task writes only to the etcd of its own EtcdBackup, so the options that target another cluster are left out.
const { kubeTarget: _kubeTarget, allowOtherCluster: _undeleteElsewhere, ...undeleteOptions } = undeleteOptionsShape;
const { allowOtherCluster: _rollBackElsewhere, ...rollbackOptions } = rollbackOptionsShape;

/** The field `accept` of the undelete options, in a form that a CRD can express. The cast keeps the original type. */
const acceptSchema = z
  .array(
    textMatching(
      new RegExp(`^(${ACCEPTABLE.join('|')}|encryption-key=.+)$`),
      4096,
      `write ${ACCEPTABLE.join(', ')} or encryption-key=<name>`,
    ),
  )
  .max(100)
  .exactOptional()
  .describe(undeleteOptions.accept.description!) as unknown as typeof undeleteOptions.accept;

const undeleteSchema = z
  .object({
    ...selectionShape,
    deletion: deletionsShape.deletion,
    since: timeSchema.optional().describe(deletionsShape.since.description!),
    from: momentSchema
      .optional()
      .describe(
        'The point in time from which keys are restored. Default: just before the most recent deletion of the selected keys.',
      ),
    ...undeleteOptions,
    accept: acceptSchema,
  })
  .meta(rules([`${countOf(...SELECTOR_FIELDS, 'deletion', 'since')} > 0`, `${SELECTION_MISSING}, or name a deletion`]));

const rollbackSchema = z
  .object({
    ...selectionShape,
    release: z
      .string()
      .min(1)
      .max(253)
      .optional()
      .describe('Selects a Helm release. Exactly one namespace must be selected.'),
    to: momentSchema.describe('The point in time to roll back to.'),
    ...rollbackOptions,
    accept: acceptSchema,
  })
  .meta(
    rules(
      [`${countOf(...SELECTOR_FIELDS)} > 0`, SELECTION_MISSING],
      [
        MOMENT_FIELDS.map((field) => `has(self.to.${field})`).join(' || '),
        'set the field "to" to the point in time to roll back to',
      ],
    ),
  );

const stringMapSchema = z.record(z.string(), z.string());
/** A pod field that is copied into the Jobs unchecked. The API server validates it when a Job is created, before etcd is stopped. */
const podFieldSchema = z.object({}).meta({ 'x-kubernetes-preserve-unknown-fields': true });
const quantitiesSchema = z.record(z.string(), z.unknown().meta({ 'x-kubernetes-int-or-string': true }));

const jobsSchema = z.object({
  resources: z
    .object({
      requests: quantitiesSchema.optional().describe('The resource requests of each Job, such as `cpu: 100m`.'),
      limits: quantitiesSchema.optional().describe('The resource limits of each Job, such as `memory: 1Gi`.'),
    })
    .optional()
    .describe('The resources of each Job. Default: requests of 100m CPU and 128Mi, and limits of 2 CPUs and 1Gi.'),
  nodeSelector: stringMapSchema
    .optional()
    .describe("The node selector of the Jobs' pods. Default: the same as for etcd's pods."),
  tolerations: z
    .array(podFieldSchema)
    .max(100)
    .optional()
    .describe("The tolerations of the Jobs' pods. Default: the same as for etcd's pods."),
  affinity: podFieldSchema
    .optional()
    .describe("The affinity of the Jobs' pods. Default: the node affinity of etcd's pods."),
  priorityClassName: objectNameSchema
    .optional()
    .describe("The priority class of the Jobs' pods. Default: the same as for etcd's pods."),
  podLabels: stringMapSchema
    .optional()
    .describe("Additional labels for the Jobs' pods, such as labels that a network policy selects."),
  podAnnotations: stringMapSchema
    .optional()
    .describe("Annotations for the Jobs' pods, for example to disable sidecar injection."),
});

const restoreSchema = z.object({
  statefulSetName: objectNameSchema.describe('The StatefulSet in this namespace whose data is replaced.'),
  ...sourceShape,
  to: momentSchema
    .optional()
    .describe(
      'The point in time to restore. Default: the latest state. If the EtcdBackup currently reports that etcd lost its data and started empty, the default is the state before that loss.',
    ),
  allowOlder: z
    .boolean()
    .optional()
    .describe(
      'Accepts an older state instead of failing: the last known state before to.time if the state at that time is unknown, or the newest restorable state if later backups are missing or damaged.',
    ),
  allowOtherCluster: z
    .boolean()
    .optional()
    .describe(
      'Allows the restore even if the StatefulSet runs a different etcd cluster than the one that was backed up.',
    ),
  keepPassword: z
    .boolean()
    .optional()
    .describe(
      'Chooses the passwords of the etcd users that are named in the EtcdBackup or in restore.etcd. If true, these users keep the passwords from their Secrets. If false or unset, they get the passwords in the backup. If the field is unset, and a password in the backup differs from its Secret, status.plan.summary also shows a warning.',
    ),
  jobs: jobsSchema.optional().describe('The resources and scheduling of the Jobs that write to the volumes.'),
  replicas: z
    .int()
    .min(1)
    .max(9)
    .optional()
    .describe(
      'The number of members. Default: the number of replicas of the StatefulSet. If the StatefulSet is scaled to 0, the default is the number of members in its `--initial-cluster`.',
    ),
  container: labelSchema
    .optional()
    .describe('The container that runs etcd. Default: the only container, or the container named `etcd`.'),
  dataDir: textMatching(/^\//, 1024, 'write an absolute path')
    .optional()
    .describe("etcd's data directory in its container. Default: read from etcd's flags or environment variables."),
  memberName: z
    .string()
    .min(1)
    .max(253)
    .optional()
    .describe(
      "The name of each member, where `{pod}` stands for the name of its pod. Default: read from etcd's flags or environment variables.",
    ),
  peerUrl: textMatching(/^https?:\/\/[^\s,=]+$/, 1024, 'write one URL such as https://{pod}.etcd:2380')
    .optional()
    .describe(
      "The peer URL of each member, where `{pod}` stands for the name of its pod. Default: read from etcd's flags or environment variables.",
    ),
});

const volumeOptionsSchema = restoreSchema.pick({
  jobs: true,
  container: true,
  dataDir: true,
  memberName: true,
  peerUrl: true,
});
/** How a task finds the members of a StatefulSet, and writes their volumes. */
export type VolumeOptions = z.infer<typeof volumeOptionsSchema>;

const replaceMemberSchema = z.object({
  podName: textMatching(
    /^[a-z0-9][-.a-z0-9]*-[0-9]+$/,
    253,
    'write the name of a pod of a StatefulSet, such as etcd-1',
  ).describe('The pod of the member, which belongs to a StatefulSet in this namespace.'),
  ...volumeOptionsSchema.shape,
});

const removeOldDataSchema = z.object({
  statefulSetName: objectNameSchema.describe('The StatefulSet in this namespace whose volumes hold the old data.'),
  folders: z
    .array(
      textMatching(/^(before-)?restore-[0-9a-f]{8}([.]part)?$/, 63, 'write a name such as before-restore-0123abcd'),
    )
    .min(1)
    .max(40)
    .optional()
    .describe(
      'Removes only the folders with these names. Default: all folders that restores and member replacements have left behind.',
    ),
  replicas: restoreSchema.shape.replicas,
  ...volumeOptionsSchema.shape,
});

/** The upper limit of the task fields that are given in seconds. It matches the limit of the same fields in a Kubernetes Job. */
const SECONDS_MAX = 2 ** 31 - 1;

const specSchema = z
  .object({
    backupName: objectNameSchema
      .optional()
      .describe(
        'The name of an EtcdBackup in this namespace. If the task uses restore.source or removeOldData, name the EtcdBackup that backs up the target StatefulSet, or omit this field if that StatefulSet has no EtcdBackup.',
      ),
    snapshot: z.object({}).optional().describe('Takes a full snapshot now.'),
    pin: z
      .object({
        name: z
          .string()
          .min(1)
          .max(63)
          .optional()
          .describe('A name by which other tasks and commands can refer to this point in time.'),
        reason: z
          .string()
          .min(1)
          .max(500)
          .describe('Why this point in time must be kept. The text is shown to anyone who lists the pins later.'),
        at: momentSchema.optional().describe('The point in time to pin. Default: now.'),
        until: timeSchema.optional().describe('When the pin expires. Default: never.'),
      })
      .optional()
      .describe('Keeps a point in time restorable, regardless of the retention policy.'),
    prove: z
      .object({
        all: z
          .boolean()
          .optional()
          .describe('Tests all backups. By default, only the newest full snapshots and their deltas are tested.'),
      })
      .optional()
      .describe('Runs a test restore, and compares the result with the hashes recorded from etcd.'),
    undelete: undeleteSchema.optional().describe('Writes deleted keys back into the running etcd.'),
    rollback: rollbackSchema.optional().describe('Rolls selected keys of the running etcd back to a point in time.'),
    restore: restoreSchema.optional().describe('Stops a StatefulSet, and replaces the data of all its members.'),
    replaceMember: replaceMemberSchema
      .optional()
      .describe(
        'Replaces one lost or damaged member. The new member copies its data from the other members, which keep serving requests.',
      ),
    unpin: z
      .object({
        pin: pinIdSchema.describe(
          'The pin to release, which ends the protection of a backup from automatic deletion. The status of the EtcdBackup shows the id of the pin.',
        ),
      })
      .optional()
      .describe(
        'Confirms that a reported data loss or deletion does not need to be undone. This clears the alarm, and releases the pin that protects the earlier state from automatic deletion.',
      ),
    removeOldData: removeOldDataSchema
      .optional()
      .describe(
        'Deletes the old data that earlier restores have left on the volumes of a StatefulSet, in the folders before-restore-* and restore-*. The StatefulSet keeps running.',
      ),
    activeDeadlineSeconds: z
      .int()
      .min(1)
      .max(SECONDS_MAX)
      .optional()
      .describe(
        'The task fails this many seconds after its creation, even if it is still waiting for approval. A write that has already begun is completed. Default: no deadline.',
      ),
    ttlSecondsAfterFinished: z
      .int()
      .min(0)
      .max(SECONDS_MAX)
      .optional()
      .describe(
        'The task is deleted this many seconds after it has finished. Any pins and backups that the task created are kept. Default: never.',
      ),
  })
  .meta(
    rules(
      [
        `${countOf(...TASK_TYPES)} == 1`,
        `set exactly one of ${TASK_TYPES.join(', ')}; for a type that has no fields, write an empty object, as in snapshot: {}`,
      ],
      [
        'has(self.backupName) || has(self.removeOldData) || (has(self.restore) && has(self.restore.source))',
        'set backupName to an EtcdBackup; it is optional only for removeOldData and for a restore with a source',
      ],
      [
        '!has(self.backupName) || !has(self.restore) || !has(self.restore.etcd)',
        'omit restore.etcd, because the EtcdBackup in backupName defines how to connect to etcd',
      ],
      ['self == oldSelf', 'a task cannot be changed; create another one'],
    ),
  );

export const RESTORE_STEPS = ['Probe', 'Save', 'Stop', 'Fill', 'Swap', 'Start', 'Check', 'Undo'] as const;

const statusSchema = z.object({
  type: z.enum(TASK_TYPES).optional().describe('The type of the task, as set in the spec.'),
  phase: z
    .enum(['Pending', 'AwaitingApproval', 'Running', 'Succeeded', 'Failed'])
    .optional()
    .describe('The phase of the task.'),
  message: z.string().optional().describe('What the task is doing or waiting for, or how it ended.'),
  plan: planSchema.optional().describe('The changes that the task will make once it is approved.'),
  step: z
    .enum([...RESTORE_STEPS, 'Add'])
    .optional()
    .describe(
      'The current step of a restore or a member replacement. After an interruption, the task continues with this step.',
    ),
  stepStartedAt: timeSchema.optional().describe('When the current step began.'),
  stoppedAt: timeSchema.optional().describe('When the task began to stop members.'),
  failure: z.string().optional().describe('The reason why a restore or a member replacement is being aborted.'),
  progress: z.string().optional().describe('The progress of the current step.'),
  raisedRevision: revisionSchema
    .optional()
    .describe('The revision with which the restored etcd starts, after the revision bump.'),
  joining: z
    .object({
      memberId: z.string().describe('The id of the member, in hexadecimal.'),
      clusterId: z.string().describe('The id of the cluster that the member joins.'),
    })
    .optional()
    .describe('The new member that the task has added in place of the old member.'),
  result: z
    .object({
      timeline: revisionSchema.optional().describe('The backup history (timeline) that contains the revision.'),
      revision: countSchema.optional().describe('The revision that was backed up, pinned, verified or restored.'),
      pin: z
        .string()
        .optional()
        .describe('The id of the pin that the task created. A pin protects a point in time from automatic deletion.'),
      keys: countSchema.optional().describe('The number of keys that were written or deleted.'),
      freeBytes: countSchema
        .optional()
        .describe('The free disk space on the fullest of the restored volumes, after etcd has started.'),
    })
    .optional()
    .describe('The result of the task.'),
  startedAt: timeSchema.optional().describe('When the work began, after any approval.'),
  finishedAt: timeSchema.optional().describe('When the task ended.'),
  conditions: conditionsSchema.optional().describe('The conditions Planned, Complete and Failed.'),
});

export type TaskStatus = z.infer<typeof statusSchema>;
export type TaskSpec = z.infer<typeof specSchema>;
export type EtcdTask = Resource<TaskSpec, TaskStatus>;

/** Returns the StatefulSet whose volumes a task writes. */
export function statefulSetNameOf({ restore, replaceMember, removeOldData }: TaskSpec): string | undefined {
  return (restore ?? removeOldData)?.statefulSetName ?? replaceMember?.podName.replace(/-\d+$/, '');
}

/** Returns the options of a task that runs Jobs on volumes. */
export function volumeOptionsOf({ restore, replaceMember, removeOldData }: TaskSpec): VolumeOptions {
  return restore ?? replaceMember ?? removeOldData!;
}

/** The custom resource EtcdTask, which requests a one-time operation, such as a snapshot or a restore. */
export const TASKS: Kind = {
  kind: 'EtcdTask',
  plural: 'etcdtasks',
  description:
    'A one-time operation on an EtcdBackup, such as a snapshot or a restore. A task that writes to etcd waits for approval.',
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
