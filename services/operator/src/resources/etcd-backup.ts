import { z } from 'zod';
import { CRON_PATTERN } from '@etcd-ops/bus';
import { SPEC_DEFAULTS } from '@etcd-ops/texts/parse';
import {
  conditionColumn,
  conditionsSchema,
  countOf,
  countSchema,
  durationSchema,
  generationSchema,
  GROUP,
  labelSchema,
  objectNameSchema,
  OBSERVED_COLUMN,
  recipientsSchema,
  revisionSchema,
  rules,
  secretNameSchema,
  secretValueSchema,
  textMatching,
  timeSchema,
  type Kind,
  type Resource,
} from './fields.ts';

/** This annotation confirms that backups go to a different location than `status.store`. Its value is the new location. */
export const NEW_STORE = `${GROUP}/new-store`;
/** This annotation lets a fenced EtcdBackup take over its repository. Its value is the id of the fence. */
export const TAKE_OVER = `${GROUP}/take-over`;
/** This annotation confirms a pending retention change. Its value is the time at which the change was recorded. */
export const CONFIRM_RETENTION = `${GROUP}/confirm-retention`;

const scheduleSchema = textMatching(
  CRON_PATTERN,
  256,
  'write five or six cron fields such as "0 3 * * *", or @hourly, @daily, @weekly or "@every 6h"',
);

const userSchema = z.object({
  username: z.string().min(1).max(256).default('root').describe('The name of the user in etcd.'),
  password: secretValueSchema('password').describe('The Secret key that contains the password of the user.'),
});

const tlsSchema = z
  .object({
    secretName: secretNameSchema
      .optional()
      .describe(
        'A Secret in the format that cert-manager uses. It can contain a CA certificate (`ca.crt`), a client certificate with its private key (`tls.crt` and `tls.key`), or both.',
      ),
    ca: secretValueSchema('ca.crt')
      .optional()
      .describe('The CA certificate of the etcd servers, if it is not in the Secret `secretName`.'),
    cert: secretValueSchema('tls.crt')
      .optional()
      .describe('The client certificate, if it is not in the Secret `secretName`.'),
    key: secretValueSchema('tls.key').optional().describe('The private key of the client certificate.'),
  })
  .meta(rules(['has(self.cert) == has(self.key)', 'cert and key must be set together']));

export const etcdSchema = z
  .object({
    service: z
      .object({
        name: labelSchema.describe('The name of the Service.'),
        port: z.int().min(1).max(65_535).default(2379).describe('The client port of the Service.'),
      })
      .optional()
      .describe(
        'The Kubernetes Service of etcd, which must be in this namespace. etcd-ops connects to it as `<name>.<namespace>.svc`.',
      ),
    endpoints: z
      .array(
        textMatching(
          /^(https?:\/\/)?[^\s/@?#]+$/,
          300,
          'write host:port or http(s)://host:port, without a path or credentials',
        ),
      )
      .min(1)
      .max(16)
      .optional()
      .describe('Addresses of the members: host:port or http(s)://host:port.'),
    tls: tlsSchema
      .optional()
      .describe(
        'Enables TLS for connections to etcd. If this object is empty, the certificate of etcd is verified against the public certificate authorities.',
      ),
    auth: userSchema.optional().describe('An etcd user with permission to read all keys.'),
    maintenanceAuth: userSchema
      .optional()
      .describe(
        'An etcd user with the role `root`, which is used for snapshots, maintenance and EtcdTasks. Default: the user in `auth`.',
      ),
  })
  .meta(rules([`${countOf('service', 'endpoints')} == 1`, 'set either service or endpoints']));

const keepSchema = (what: string) => z.int().min(0).max(1_000_000).optional().describe(what);

const retentionSchema = z.object({
  pointInTimeWindow: durationSchema
    .optional()
    .describe('The length of the recent period in which every revision can be restored, for example 7d.'),
  keepWithin: durationSchema
    .optional()
    .describe('Keeps every full snapshot that is newer than this age, for example 4w.'),
  keepLast: keepSchema('The number of most recent full snapshots to keep.'),
  keepHourly: keepSchema('The number of hours for which the last full snapshot of each hour is kept.'),
  keepDaily: keepSchema('The number of days for which the last full snapshot of each day is kept.'),
  keepWeekly: keepSchema('The number of weeks for which the last full snapshot of each week is kept.'),
  keepMonthly: keepSchema('The number of months for which the last full snapshot of each month is kept.'),
  keepYearly: keepSchema('The number of years for which the last full snapshot of each year is kept.'),
});

const maintenanceSchema = z.object({
  defrag: z
    .object({
      schedule: scheduleSchema
        .default(SPEC_DEFAULTS['defrag.schedule'])
        .describe('When to defragment, as a cron expression or a shortcut such as @weekly.'),
    })
    .optional()
    .describe('Defragments the members one at a time. Default: never.'),
  compaction: z
    .object({
      keep: durationSchema
        .optional()
        .describe('How long etcd keeps old revisions before they are compacted, for example 1h.'),
      keepRevisions: revisionSchema
        .optional()
        .describe(
          'The number of revisions that etcd keeps. If `keep` is also set, the setting that keeps more revisions applies.',
        ),
    })
    .meta(rules([`${countOf('keep', 'keepRevisions')} > 0`, 'set keep or keepRevisions']))
    .optional()
    .describe('Compacts old revisions in etcd, but only after they have been backed up. Default: never.'),
});

export const storeNameSchema = z.object({
  name: objectNameSchema.describe('The name of the EtcdStore.'),
  namespace: labelSchema.optional().describe('Default: the namespace of this resource.'),
});

const specSchema = z.object({
  etcd: etcdSchema.describe('The etcd to back up.'),
  store: storeNameSchema
    .optional()
    .describe(
      `The EtcdStore for the backups. Default: the EtcdStore \`default\` in the operator's namespace. Once backups exist, changing the store must be confirmed with the annotation ${NEW_STORE}.`,
    ),
  suspend: z
    .boolean()
    .optional()
    .describe('If true, pauses backups, maintenance, retention and tasks. Existing backups are kept.'),
  schedule: scheduleSchema
    .default('@daily')
    .describe(
      'When to take full snapshots, as a cron expression or a shortcut such as @daily. The first full snapshot is taken immediately.',
    ),
  deltaPeriod: durationSchema
    .default(SPEC_DEFAULTS['snapshots.deltaPeriodMs'])
    .describe(
      'How often changes are uploaded as a delta (an incremental backup). With `0s`, only full snapshots are taken.',
    ),
  timezone: z.string().min(1).max(64).default('UTC').describe('The time zone of schedules and retention.'),
  compression: z
    .enum(['none', 'gzip', 'zstd'])
    .default('zstd')
    .describe('How full snapshots and deltas are compressed.'),
  retention: retentionSchema
    .optional()
    .describe(
      'The retention policy. By default, an existing repository keeps its recorded policy. In a new repository, the newest 240 full snapshots are kept, together with every revision since the oldest of these snapshots. The default also keeps at least one week of revisions. If the Helm chart is installed with `preset=recommended`, the default for a new repository is 7 full snapshots and one week of revisions.',
    ),
  maintenance: maintenanceSchema
    .optional()
    .describe('Compaction and defragmentation, which keep the database of etcd small. Default: neither runs.'),
  proof: z
    .object({
      enabled: z.boolean().default(true).describe('Whether test restores run automatically.'),
      schedule: scheduleSchema
        .optional()
        .describe(
          'When to run test restores, as a cron expression or a shortcut such as @daily. Default: daily at 03:17.',
        ),
    })
    .optional()
    .describe(
      'Scheduled test restores, which restore a backup and compare the data with etcd. By default, they run daily, and also after the first full snapshots of a new backup.',
    ),
  encryption: z
    .object({
      recipients: recipientsSchema
        .optional()
        .describe('Public keys for age encryption. They are used in addition to the keys in the EtcdStore.'),
      identity: secretValueSchema('identity')
        .optional()
        .describe('The private key for age encryption. Test restores and EtcdTasks use it to decrypt the backups.'),
    })
    .optional()
    .describe('Encrypts the backups in the etcd-ops pods, before they are uploaded.'),
  encrypt: z
    .literal(false)
    .optional()
    .describe(
      'Turns encryption off, unless this resource or its EtcdStore has public keys. Without this field, an encrypted repository stays encrypted with its recorded keys.',
    ),
});

const statusSchema = z.object({
  observedGeneration: generationSchema,
  observedAt: timeSchema
    .optional()
    .describe(
      'When the operator last confirmed this status. The operator does so every minute, or less often if there are more than 60 EtcdBackups.',
    ),
  store: z.string().optional().describe('The location of the backups. Absent until the first backup exists.'),
  cluster: z
    .string()
    .optional()
    .describe(
      'The name under which the backups are stored (the repository). Use this name in `--cluster-name` and `restore.source`.',
    ),
  restorable: z
    .object({
      timeline: revisionSchema.describe(
        'The number of the backup history (timeline) that contains the restorable revisions. A new timeline begins when the history of etcd diverges, for example after a restore.',
      ),
      fromRevision: countSchema.describe('The oldest restorable revision.'),
      toRevision: countSchema.describe('The newest restorable revision.'),
      fromTime: timeSchema.optional().describe('The time of the oldest restorable revision.'),
      toTime: timeSchema.optional().describe('The time of the newest restorable revision.'),
    })
    .optional()
    .describe('The newest range in which every revision can be restored.'),
  provenRevision: countSchema
    .optional()
    .describe(
      'The revision up to which the backups are verified. At this revision, the data of a test restore matched a hash that etcd had reported.',
    ),
  provenAt: timeSchema.optional().describe('When the last test restore ended.'),
  lag: z
    .string()
    .optional()
    .describe('The age of the oldest change that might still be missing from the backups. Absent if unknown.'),
  lagRevisions: countSchema
    .optional()
    .describe('The number of revisions that are not uploaded yet. Absent if unknown.'),
  recoveryTime: z.string().optional().describe('How long the last test restore took. Absent if none has run.'),
  lastFullAt: timeSchema.optional().describe('When the last full snapshot was uploaded.'),
  conditions: conditionsSchema
    .optional()
    .describe(
      'There are four conditions. Accepted means that this spec is in effect. Ready means that the backups are up to date. Proven means that the last test restore succeeded. Healthy means that the verdict on etcd and its backups is good.',
    ),
});

export type BackupStatus = z.infer<typeof statusSchema>;
export type EtcdBackup = Resource<z.infer<typeof specSchema>, BackupStatus>;

/** The custom resource EtcdBackup, which declares an etcd cluster to back up. */
export const BACKUPS: Kind = {
  kind: 'EtcdBackup',
  plural: 'etcdbackups',
  description:
    'The continuous backup of one etcd cluster. Deleting this resource stops the backup, and keeps the existing backups.',
  spec: specSchema,
  status: statusSchema,
  columns: [
    conditionColumn('Ready', 'Ready', 'status'),
    conditionColumn('Reason', 'Ready', 'reason'),
    { name: 'From', type: 'integer', jsonPath: '.status.restorable.fromRevision' },
    { name: 'To', type: 'integer', jsonPath: '.status.restorable.toRevision' },
    { name: 'Proven', type: 'integer', jsonPath: '.status.provenRevision' },
    { name: 'Lag', type: 'string', jsonPath: '.status.lag' },
    { name: 'Recovery', type: 'string', jsonPath: '.status.recoveryTime' },
    OBSERVED_COLUMN,
    { name: 'Since', type: 'string', jsonPath: '.status.restorable.fromTime', priority: 1 },
    { ...conditionColumn('Message', 'Ready', 'message'), priority: 1 },
  ],
  laterColumns: [
    conditionColumn('Healthy', 'Healthy', 'status'),
    // The column has the type string, because kubectl would show a date as an age. Users need the exact time to put into an EtcdTask.
    { name: 'From-Time', type: 'string', jsonPath: '.status.restorable.fromTime' },
    { name: 'To-Time', type: 'string', jsonPath: '.status.restorable.toTime' },
  ],
};
