import { z } from 'zod';
import { etcdSchema, storeNameSchema } from './etcd-backup.ts';
import { countSchema, secretValueSchema, timeSchema } from './fields.ts';

/** The fields of a restore that reads another repository than that of its EtcdBackup. */
export const sourceShape = {
  source: z
    .object({
      repository: z
        .string()
        .min(1)
        .max(200)
        .describe(
          'Its name: `<namespace>_<name>` of the EtcdBackup that wrote it, or the `--cluster-name` of a daemon.',
        ),
      store: storeNameSchema
        .optional()
        .describe(
          "The EtcdStore that holds it. One of another namespace opens only the repositories of this namespace. Default: the one named `default` in the operator's namespace.",
        ),
      identity: secretValueSchema('identity')
        .optional()
        .describe('The private age key of encrypted backups. Default: that of the EtcdBackup in backupName.'),
    })
    .optional()
    .describe('The repository to restore from, which is only read. Default: that of the EtcdBackup.'),
  etcd: z
    .object({
      service: etcdSchema.shape.service.describe('A Service that selects its pods. Default: the pods themselves.'),
      tls: etcdSchema.shape.tls,
      auth: etcdSchema.shape.auth.describe('A user of the restored state with the role `root`.'),
    })
    .optional()
    .describe('How a task without backupName reaches the restored etcd to check it.'),
};

export const plannedSourceSchema = z.object({
  store: z.string().describe('The place that holds it.'),
  repository: z.string().describe('Its name.'),
  clusterId: z.string().describe('The id of the etcd that the restored state was taken from.'),
  newestRevision: countSchema.describe('The revision at which its backups ended when the plan was made.'),
  newestTime: timeSchema.optional().describe('The time of that revision. Absent: unknown.'),
});
