import { rollbackOptionsShape, undeleteOptionsShape, deletionsShape, undoSelectionShape } from '@etcd-ops/bus';
import { ACCEPTABLE } from '@etcd-ops/undo/undelete';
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
  textMatching,
  timeSchema,
  type Kind,
  type Resource,
} from './fields.ts';
import { plannedSourceSchema, sourceShape } from './restore-source.ts';

/** The annotation that approves a plan by its id. It is no field of the spec, so that the whole spec is immutable. */
export const APPROVAL = `${GROUP}/approve`;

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
const wordsSchema = z.array(z.string().min(1).max(253)).min(1).max(100);

const pinIdSchema = textMatching(
  /^(([0-9]{13}-)?[0-9a-f]{8}|[^0-9 /][^ /]*)$/,
  63,
  'write the name or the id of a pin, as in status.result.pin of a task',
);

const MOMENTS = ['revision', 'time', 'beforeDelete', 'beforeDeletePrefix', 'pin'];
const momentSchema = z
  .object({
    revision: revisionSchema.optional().describe('This revision of etcd.'),
    time: timeSchema.optional().describe('The last revision that is certain to be no later.'),
    beforeDelete: keySchema.optional().describe('The last revision before the newest deletion of this key.'),
    beforeDeletePrefix: keySchema.optional().describe('The same for keys with this prefix.'),
    pin: pinIdSchema
      .optional()
      .describe('The revision of this pin, by its name, its id or the last eight digits of that.'),
    timeline: revisionSchema.optional().describe('The timeline of the moment. Default: the newest one.'),
  })
  .meta(
    rules(
      [`${countOf(...MOMENTS)} <= 1`, `name only one of ${MOMENTS.join(', ')}`],
      ['!has(self.pin) || !has(self.timeline)', 'a pin has its own timeline; leave timeline out'],
    ),
  );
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
    from: momentSchema.optional().describe('Default: just before the newest deletion of what is selected.'),
    ...undeleteOptions,
    accept: acceptSchema,
  })
  .meta(rules([`${countOf(...SELECTING, 'deletion', 'since')} > 0`, `${SELECT}, or name a deletion`]));

const rollbackSchema = z
  .object({
    ...selectionShape,
    release: z.string().min(1).max(253).optional().describe('Selects a Helm release of the one namespace.'),
    to: momentSchema.describe('The moment to go back to.'),
    ...rollbackOptions,
    accept: acceptSchema,
  })
  .meta(
    rules(
      [`${countOf(...SELECTING)} > 0`, SELECT],
      [MOMENTS.map((field) => `has(self.to.${field})`).join(' || '), 'name the moment in to'],
    ),
  );

const textsSchema = z.record(z.string(), z.string());
/** The API server checks these when the Job is created, which is before etcd is stopped. */
const podFieldSchema = z.object({}).meta({ 'x-kubernetes-preserve-unknown-fields': true });
const amountsSchema = z.record(z.string(), z.unknown().meta({ 'x-kubernetes-int-or-string': true }));

const jobsSchema = z.object({
  resources: z
    .object({
      requests: amountsSchema.optional().describe('What each Job reserves, such as `cpu: 100m`.'),
      limits: amountsSchema.optional().describe('What each Job may use, such as `memory: 1Gi`.'),
    })
    .optional()
    .describe('Replaces the default, which requests 100m of CPU and 128Mi, and is limited to 2 CPUs and 1Gi.'),
  nodeSelector: textsSchema.optional().describe("As in a pod. Default: that of etcd's pods."),
  tolerations: z.array(podFieldSchema).max(100).optional().describe("As in a pod. Default: those of etcd's pods."),
  affinity: podFieldSchema.optional().describe("As in a pod. Default: the node affinity of etcd's pods."),
  priorityClassName: objectNameSchema.optional().describe("As in a pod. Default: that of etcd's pods."),
  podLabels: textsSchema.optional().describe('Further labels, such as those that a network policy selects.'),
  podAnnotations: textsSchema.optional().describe('Annotations, such as one that keeps a sidecar out.'),
});

const restoreSchema = z.object({
  statefulSetName: objectNameSchema.describe('The StatefulSet in this namespace whose data is replaced.'),
  ...sourceShape,
  to: momentSchema
    .optional()
    .describe(
      'Default: the newest state, or the lost one while the EtcdBackup reports that etcd started without its data.',
    ),
  allowOtherCluster: z
    .boolean()
    .optional()
    .describe('Replaces the data of the StatefulSet although it is not the etcd that the backup is taken from.'),
  keepPassword: z
    .boolean()
    .optional()
    .describe(
      'true: the users that the EtcdBackup or restore.etcd names keep the passwords of its Secrets. false: they get those of the restored state. Default: the same, and the summary of the plan warns if they differ.',
    ),
  jobs: jobsSchema.optional().describe('The resources and the placement of the Jobs that write the volumes.'),
  replicas: z
    .int()
    .min(1)
    .max(9)
    .optional()
    .describe('The number of members. Default: the replicas of the StatefulSet, or at 0 its `--initial-cluster`.'),
  container: labelSchema.optional().describe('Default: the only container, or the one named `etcd`.'),
  dataDir: textMatching(/^\//, 1024, 'write an absolute path')
    .optional()
    .describe("etcd's data directory in its container. Default: from its flags or variables."),
  memberName: z
    .string()
    .min(1)
    .max(253)
    .optional()
    .describe('The name of a member; `{pod}` is that of its pod. Default: from its flags or variables.'),
  peerUrl: textMatching(/^https?:\/\/[^\s,=]+$/, 1024, 'write one URL such as https://{pod}.etcd:2380')
    .optional()
    .describe('Where the other members reach a member, with `{pod}`. Default: from its flags or variables.'),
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
    .describe('Only the folders with these names. Default: all that restores and replacements have left.'),
  replicas: restoreSchema.shape.replicas,
  ...volumeOptionsSchema.shape,
});

/** As for the same fields of a Job. */
const SECONDS_MAX = 2 ** 31 - 1;

const specSchema = z
  .object({
    backupName: objectNameSchema
      .optional()
      .describe(
        'The EtcdBackup in this namespace. With restore.source or removeOldData, it is that of the StatefulSet, and is left out if there is none.',
      ),
    snapshot: z.object({}).optional().describe('Takes a full snapshot now.'),
    pin: z
      .object({
        name: z
          .string()
          .min(1)
          .max(63)
          .optional()
          .describe('A word by which other tasks and commands name this moment.'),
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
    replaceMember: replaceMemberSchema
      .optional()
      .describe('Lets one lost or damaged member join again with the data of the others, which keep serving.'),
    unpin: z
      .object({ pin: pinIdSchema.describe('The pin that the status of the EtcdBackup names.') })
      .optional()
      .describe('Accepts a loss or a deletion: releases the pin of the state before it, which ends its alarm.'),
    removeOldData: removeOldDataSchema
      .optional()
      .describe(
        'Deletes the folders before-restore-* and restore-* from the volumes of a StatefulSet, which keeps running.',
      ),
    activeDeadlineSeconds: z
      .int()
      .min(1)
      .max(SECONDS_MAX)
      .optional()
      .describe(
        'The task fails this long after its creation, also while it waits for an approval. A write that has begun is completed. Default: never.',
      ),
    ttlSecondsAfterFinished: z
      .int()
      .min(0)
      .max(SECONDS_MAX)
      .optional()
      .describe('The task is deleted this long after its end. Its pins and backups stay. Default: never.'),
  })
  .meta(
    rules(
      [
        `${countOf(...TASK_TYPES)} == 1`,
        `name exactly one of ${TASK_TYPES.join(', ')}; one without fields is written as snapshot: {}`,
      ],
      [
        'has(self.backupName) || has(self.removeOldData) || (has(self.restore) && has(self.restore.source))',
        'name the EtcdBackup in backupName; only removeOldData and a restore with a source need none',
      ],
      [
        '!has(self.backupName) || !has(self.restore) || !has(self.restore.etcd)',
        'the EtcdBackup in backupName says how etcd is reached; leave restore.etcd out',
      ],
      ['self == oldSelf', 'a task cannot be changed; create another one'],
    ),
  );

const placeSchema = z.object({
  path: z.string().describe("The directory in etcd's container."),
  claim: z.string().describe('The PersistentVolumeClaim that holds it.'),
  mountPath: z.string().describe("Where etcd's container mounts that claim."),
  subPath: z.string().optional().describe('The folder of the volume that is mounted there.'),
});

const memberSchema = z.object({
  pod: z.string().describe('The pod that runs the member.'),
  name: z.string().describe('The name of the member in etcd.'),
  peerUrls: z.array(z.string()).describe('Where the other members reach it.'),
  data: placeSchema.describe('Its data directory.'),
  wal: placeSchema.optional().describe('The directory of its log, if that is apart.'),
});
export type PlannedMember = z.infer<typeof memberSchema>;
export type VolumePlace = z.infer<typeof placeSchema>;

const planSchema = z.object({
  id: z.string().describe(`The value of the annotation ${APPROVAL} that approves this plan.`),
  summary: z.string().describe('The plan in a few sentences.'),
  timeline: revisionSchema.optional().describe('The timeline of the moment.'),
  revision: countSchema.optional().describe('The revision that the task goes back to.'),
  source: plannedSourceSchema.optional().describe('The repository of restore.source. The approval holds only for it.'),
  changes: z.array(z.string()).optional().describe('What will be done; of keys, the first 50. Never a value.'),
  warnings: z.array(z.string()).optional().describe('What to consider before the approval.'),
  pauseFirst: z.array(z.string()).optional().describe('What must be paused before the approval.'),
  confirmation: z.string().optional().describe('Identifies the plan for the restorer.'),
  target: z
    .enum(['SameCluster', 'OtherCluster', 'Unknown'])
    .optional()
    .describe('Whether the StatefulSet is the etcd that the backup is taken from.'),
  statefulSetUid: z.string().optional().describe('Identifies the StatefulSet that was planned for.'),
  wasStopped: z.boolean().optional().describe('Whether it was scaled to 0 before the task.'),
  clusterToken: z.string().optional().describe('The token from which the ids of the restored cluster are made.'),
  members: z.array(memberSchema).optional().describe('The members that are restored or replaced.'),
  keptPasswords: z.array(z.string()).optional().describe('The users who keep the passwords of the Secrets.'),
  locksOut: z.boolean().optional().describe('Whether the restored state has other passwords than the Secrets.'),
  findings: z
    .array(
      z.object({
        id: z.string().describe('Such as encryptionKeysMissing.'),
        message: z.string().describe('Its entry in warnings.'),
      }),
    )
    .optional()
    .describe('The warnings about the restored state, with ids that never change.'),
  v2Keys: z
    .array(z.string())
    .optional()
    .describe('The first names of the v2 API, which a restore drops. Empty if they are unknown.'),
  steps: z.array(z.string()).optional().describe('The steps of a replacement, such as remove, add, start and promote.'),
  alsoRemoved: z.array(z.string()).optional().describe('Other lost members that a replacement removes.'),
  databaseBytes: countSchema.optional().describe('The expected size of the new database. Absent: unknown.'),
  volumes: z
    .array(
      z.object({
        claim: z.string().describe('The PersistentVolumeClaim.'),
        neededBytes: countSchema
          .optional()
          .describe("The free space for the new data and etcd's log. Absent: unknown."),
        capacityBytes: countSchema.optional().describe('The size that the claim reports. Absent: unknown.'),
      }),
    )
    .optional()
    .describe('The room that a restore or a replacement needs beside the old data.'),
  folders: z
    .array(
      z.object({
        pod: z.string().describe('The pod whose volumes hold the folder.'),
        name: z.string().describe('Its name in the data directory, and in that of the log.'),
        bytes: countSchema.describe('The space that it takes.'),
      }),
    )
    .optional()
    .describe('The old data that is removed.'),
});
export type TaskPlan = z.infer<typeof planSchema>;

export const RESTORE_STEPS = ['Probe', 'Save', 'Stop', 'Fill', 'Swap', 'Start', 'Check', 'Undo'] as const;

const statusSchema = z.object({
  type: z.enum(TASK_TYPES).optional().describe('Which kind of task the spec names.'),
  phase: z
    .enum(['Pending', 'AwaitingApproval', 'Running', 'Succeeded', 'Failed'])
    .optional()
    .describe('How far the task is.'),
  message: z.string().optional().describe('What it does or waits for, or how it ended.'),
  plan: planSchema.optional().describe('What a task that writes will do when it is approved.'),
  step: z
    .enum([...RESTORE_STEPS, 'Add'])
    .optional()
    .describe('The step of a restore or a replacement. It continues here after an interruption.'),
  stepStartedAt: timeSchema.optional().describe('When that step began.'),
  failure: z.string().optional().describe('Why a restore or a replacement is being given up.'),
  progress: z.string().optional().describe('How much of the present step is done.'),
  raisedRevision: revisionSchema.optional().describe('The revision with which the restored etcd starts.'),
  joining: z
    .object({
      memberId: z.string().describe('Its id, in hexadecimal.'),
      clusterId: z.string().describe('The id of its cluster.'),
    })
    .optional()
    .describe('The member that a replacement has added.'),
  result: z
    .object({
      timeline: revisionSchema.optional().describe('The timeline of that revision.'),
      revision: countSchema.optional().describe('The revision that was stored, pinned, proven or restored.'),
      pin: z.string().optional().describe('The id of the pin that the task made.'),
      keys: countSchema.optional().describe('The number of keys that were written or deleted.'),
      freeBytes: countSchema.optional().describe('What the fullest restored volume has left once etcd has started.'),
    })
    .optional()
    .describe('What the task has made.'),
  startedAt: timeSchema.optional().describe('When the work began, after any approval.'),
  finishedAt: timeSchema.optional().describe('When the task ended.'),
  conditions: conditionsSchema.optional().describe('Planned, Complete and Failed.'),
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
