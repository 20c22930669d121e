import { z } from 'zod';
import { etcdSchema, storeNameSchema } from './etcd-backup.ts';
import { countSchema, secretValueSchema, timeSchema } from './fields.ts';

/** The fields of a restore task that reads a repository other than the repository of its EtcdBackup. */
export const sourceShape = {
  source: z
    .object({
      repository: z
        .string()
        .min(1)
        .max(200)
        .describe(
          'The name under which the backups are stored (the repository). If an EtcdBackup wrote the backups, the name is `<namespace>_<name>` of that EtcdBackup. If a daemon wrote the backups, the name is the `--cluster-name` of that daemon.',
        ),
      store: storeNameSchema
        .optional()
        .describe(
          "The EtcdStore that contains the repository. If the EtcdStore is in another namespace, the task can read only the backups that belong to the task's own namespace. Default: the EtcdStore `default` in the operator's namespace.",
        ),
      identity: secretValueSchema('identity')
        .optional()
        .describe('The private age key for encrypted backups. Default: the key of the EtcdBackup in backupName.'),
    })
    .optional()
    .describe(
      'The repository to restore from. The task never writes to it. Default: the repository of the EtcdBackup.',
    ),
  etcd: z
    .object({
      service: etcdSchema.shape.service.describe(
        'A Service that selects the pods of the restored etcd. Default: the task connects to the pods directly.',
      ),
      tls: etcdSchema.shape.tls,
      auth: etcdSchema.shape.auth.describe('An etcd user that exists in the backup and has the role `root`.'),
    })
    .optional()
    .describe('How the task connects to the restored etcd to check it. Used only if backupName is not set.'),
};

export const plannedSourceSchema = z.object({
  store: z.string().describe('The location of the store that contains the repository.'),
  repository: z.string().describe('The name of the repository.'),
  clusterId: z.string().describe('The id of the etcd that the restored state was taken from.'),
  newestRevision: countSchema.describe('The newest revision in the repository when the plan was made.'),
  newestTime: timeSchema.optional().describe('The time of the newest revision. Absent if unknown.'),
});
