import { z } from 'zod';
import { countSchema, GROUP, revisionSchema } from './fields.ts';
import { plannedSourceSchema } from './restore-source.ts';

/** The annotation that approves an EtcdTask's plan, by the plan's id. It is not a field of the spec, so that the spec can be immutable. */
export const APPROVAL = `${GROUP}/approve`;

const mountSchema = z.object({
  path: z.string().describe("The directory in etcd's container."),
  claim: z.string().describe('The PersistentVolumeClaim that contains the directory.'),
  mountPath: z.string().describe("Where etcd's container mounts that claim."),
  subPath: z.string().optional().describe('The folder of the volume that is mounted at mountPath.'),
});

const memberSchema = z.object({
  pod: z.string().describe('The pod that runs the member.'),
  name: z.string().describe('The name of the member in etcd.'),
  peerUrls: z.array(z.string()).describe('The peer URLs of the member.'),
  data: mountSchema.describe('The data directory of the member.'),
  wal: mountSchema.optional().describe('The WAL directory of the member, if it is separate from the data directory.'),
});
export type PlannedMember = z.infer<typeof memberSchema>;
export type VolumeLocation = z.infer<typeof mountSchema>;

/** What an EtcdTask is going to do. The operator writes it to `status.plan`, and the user approves it. */
export const planSchema = z.object({
  id: z.string().describe(`The id of this plan. To approve the plan, set the annotation ${APPROVAL} to this id.`),
  summary: z.string().describe('A summary of what the task will do.'),
  timeline: revisionSchema.optional().describe('The backup history (timeline) that contains the target revision.'),
  revision: countSchema.optional().describe('The revision whose data the task restores.'),
  source: plannedSourceSchema
    .optional()
    .describe('The backups that restore.source refers to. An approval of this plan is valid only for these backups.'),
  changes: z
    .array(z.string())
    .optional()
    .describe('The changes that the task will make. At most 50 keys are listed, and values are never shown.'),
  warnings: z.array(z.string()).optional().describe('Warnings to consider before approving the plan.'),
  pauseFirst: z
    .array(z.string())
    .optional()
    .describe('The controllers that must be paused before the plan is approved.'),
  confirmation: z
    .string()
    .optional()
    .describe(
      'A token that identifies the planned changes. The operator sends it to the restorer service, which writes the changes.',
    ),
  target: z
    .enum(['SameCluster', 'OtherCluster', 'Unknown'])
    .optional()
    .describe('Whether the StatefulSet runs the etcd cluster that was backed up.'),
  statefulSetUid: z.string().optional().describe('The uid of the StatefulSet for which the plan was made.'),
  wasStopped: z.boolean().optional().describe('Whether the StatefulSet was scaled to 0 before the task.'),
  clusterToken: z
    .string()
    .optional()
    .describe('The initial cluster token, from which the ids of the restored cluster are derived.'),
  members: z.array(memberSchema).optional().describe('The members that are restored or replaced.'),
  keptPasswords: z.array(z.string()).optional().describe('The etcd users who keep the passwords from their Secrets.'),
  locksOut: z
    .boolean()
    .optional()
    .describe('Whether the passwords in the restored state differ from the passwords in the Secrets.'),
  findings: z
    .array(
      z.object({
        id: z.string().describe('The id of the warning, such as encryptionKeysMissing.'),
        message: z.string().describe('The text of the warning, as it appears in plan.warnings.'),
      }),
    )
    .optional()
    .describe('The warnings about the restored data. Each kind of warning has a stable id.'),
  v2Keys: z
    .array(z.string())
    .optional()
    .describe(
      "The names of the first few keys in etcd's v2 store. A restore discards the v2 store. Empty if the names are unknown.",
    ),
  steps: z.array(z.string()).optional().describe('The steps of a replacement, such as remove, add, start and promote.'),
  alsoRemoved: z
    .array(z.string())
    .optional()
    .describe('Other lost members that are also removed from the cluster when this member is replaced.'),
  databaseBytes: countSchema.optional().describe('The expected size of the new database. Absent if unknown.'),
  volumes: z
    .array(
      z.object({
        claim: z.string().describe('The PersistentVolumeClaim.'),
        neededBytes: countSchema
          .optional()
          .describe("The free disk space needed for the new data and etcd's WAL. Absent if unknown."),
        capacityBytes: countSchema
          .optional()
          .describe('The capacity that the PersistentVolumeClaim reports. Absent if unknown.'),
      }),
    )
    .optional()
    .describe('The free disk space that a restore or a replacement needs in addition to the old data.'),
  folders: z
    .array(
      z.object({
        pod: z.string().describe('The pod whose volumes hold the folder.'),
        name: z.string().describe('The name of the folder in the data directory and in the WAL directory.'),
        bytes: countSchema.describe('The disk space that the folder uses.'),
      }),
    )
    .optional()
    .describe('The old data that is removed.'),
});
export type TaskPlan = z.infer<typeof planSchema>;
