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

/** This annotation allows backups to move away from `status.store`. Its value is the new location. */
export const NEW_STORE = `${GROUP}/new-store`;
/** This annotation lets a fenced backup take its repository from another history. Its value is the id of the fence. */
export const TAKE_OVER = `${GROUP}/take-over`;
/** This annotation confirms a shorter retention. Its value is the time until which the longer one is held. */
export const CONFIRM_RETENTION = `${GROUP}/confirm-retention`;

const scheduleSchema = textMatching(
  CRON_PATTERN,
  256,
  'write five or six cron fields such as "0 3 * * *", or @hourly, @daily, @weekly or "@every 6h"',
);

const userSchema = z.object({
  username: z.string().min(1).max(256).default('root').describe('The name of the user in etcd.'),
  password: secretValueSchema('password').describe('Where the password of that user is kept.'),
});

const tlsSchema = z
  .object({
    secretName: secretNameSchema
      .optional()
      .describe(
        'A Secret as cert-manager writes it: `ca.crt`, and `tls.crt` with `tls.key`. Absent keys are not used.',
      ),
    ca: secretValueSchema('ca.crt').optional().describe('The CA of the servers, if it is kept elsewhere.'),
    cert: secretValueSchema('tls.crt').optional().describe('The client certificate, if it is kept elsewhere.'),
    key: secretValueSchema('tls.key').optional().describe('The key of that certificate.'),
  })
  .meta(rules(['has(self.cert) == has(self.key)', 'cert and key belong together']));

export const etcdSchema = z
  .object({
    service: z
      .object({
        name: labelSchema.describe('The name of the Service.'),
        port: z.int().min(1).max(65_535).default(2379).describe('Its port for clients.'),
      })
      .optional()
      .describe('The Service of etcd in this namespace. It is reached as `<name>.<namespace>.svc`.'),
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
    tls: tlsSchema.optional().describe('Turns TLS on. Without any field, the public authorities are trusted.'),
    auth: userSchema.optional().describe('A user who may read all keys.'),
    maintenanceAuth: userSchema
      .optional()
      .describe('A user with the role `root`, for snapshots, maintenance and tasks. Default: `auth`.'),
  })
  .meta(rules([`${countOf('service', 'endpoints')} == 1`, 'name either service or endpoints']));

const keepSchema = (what: string) => z.int().min(0).max(1_000_000).optional().describe(what);

const retentionSchema = z.object({
  pointInTimeWindow: durationSchema
    .optional()
    .describe('Every revision younger than this, such as 7d, stays restorable.'),
  keepWithin: durationSchema.optional().describe('Keeps every full younger than this, such as 4w.'),
  keepLast: keepSchema('Keeps this number of the newest fulls.'),
  keepHourly: keepSchema('Keeps the last full of this number of hours.'),
  keepDaily: keepSchema('Keeps the last full of this number of days.'),
  keepWeekly: keepSchema('Keeps the last full of this number of weeks.'),
  keepMonthly: keepSchema('Keeps the last full of this number of months.'),
  keepYearly: keepSchema('Keeps the last full of this number of years.'),
});

const maintenanceSchema = z.object({
  defrag: z
    .object({
      schedule: scheduleSchema
        .default(SPEC_DEFAULTS['defrag.schedule'])
        .describe('When, in cron fields or as @weekly.'),
    })
    .optional()
    .describe('Defragments one member after the other. Absent: never.'),
  compaction: z
    .object({
      keep: durationSchema.optional().describe('etcd keeps the history of this time, such as 1h.'),
      keepRevisions: revisionSchema
        .optional()
        .describe('etcd keeps this number of revisions. With `keep`, the longer counts.'),
    })
    .meta(rules([`${countOf('keep', 'keepRevisions')} > 0`, 'name keep or keepRevisions']))
    .optional()
    .describe('Compacts history that is older and already in the store. Absent: never.'),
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
      `The EtcdStore. Default: the one named \`default\` in the operator's namespace. Once backups exist, a change needs the annotation ${NEW_STORE}.`,
    ),
  suspend: z
    .boolean()
    .optional()
    .describe('Stops backups, maintenance, retention and tasks until it is unset. What is stored stays.'),
  schedule: scheduleSchema
    .default('@daily')
    .describe('When full snapshots are taken, in cron fields or as @daily. The first one is taken at once.'),
  deltaPeriod: durationSchema
    .default(SPEC_DEFAULTS['snapshots.deltaPeriodMs'])
    .describe('How often changes are stored; `0s` stores only fulls.'),
  timezone: z.string().min(1).max(64).default('UTC').describe('The time zone of schedules and retention.'),
  compression: z.enum(['none', 'gzip', 'zstd']).default('zstd').describe('How fulls and deltas are compressed.'),
  retention: retentionSchema
    .optional()
    .describe(
      'Default: every revision since the oldest of 240 fulls, and that of a week at least. With `preset=recommended` in the chart, a new repository keeps 7 fulls and every revision of a week.',
    ),
  maintenance: maintenanceSchema.optional().describe('What keeps the database of etcd small. Default: nothing.'),
  proof: z
    .object({
      enabled: z.boolean().default(true).describe('Whether proofs run by themselves.'),
      schedule: scheduleSchema.optional().describe('When, in cron fields or as @daily. Default: at 03:17.'),
    })
    .optional()
    .describe('When a restore is rehearsed and compared with etcd. Default: daily, and after the first fulls.'),
  encryption: z
    .object({
      recipients: recipientsSchema.optional().describe('Public age keys, in addition to those of the store.'),
      identity: secretValueSchema('identity')
        .optional()
        .describe('A private age key, with which proofs and tasks open the backups.'),
    })
    .optional()
    .describe('Encrypts the backups before they leave the pods.'),
});

const statusSchema = z.object({
  observedGeneration: generationSchema,
  observedAt: timeSchema
    .optional()
    .describe(
      'When the operator last confirmed this status. It does so every minute, and less often for over 60 backups.',
    ),
  store: z.string().optional().describe('The place that holds the backups. Absent: none was made yet.'),
  cluster: z.string().optional().describe('The name of the repository, for `--cluster-name` and `restore.source`.'),
  restorable: z
    .object({
      timeline: revisionSchema.describe('The timeline of the range. A new one begins when the history of etcd breaks.'),
      fromRevision: countSchema.describe('The oldest revision.'),
      toRevision: countSchema.describe('The newest revision.'),
      fromTime: timeSchema.optional().describe('The time of the oldest revision.'),
      toTime: timeSchema.optional().describe('The time of the newest revision.'),
    })
    .optional()
    .describe('The newest range in which every revision can be restored.'),
  provenRevision: countSchema.optional().describe('Up to here, a restore gave the hash that etcd had.'),
  provenAt: timeSchema.optional().describe('When the last proof ended.'),
  lag: z.string().optional().describe('The age of the oldest change that may not be stored. Absent: unknown.'),
  lagRevisions: countSchema.optional().describe('Revisions of etcd that are not stored. Absent: unknown.'),
  recoveryTime: z.string().optional().describe('How long the last rehearsed restore took. Absent: none was made.'),
  lastFullAt: timeSchema.optional().describe('When the last full snapshot was stored.'),
  conditions: conditionsSchema
    .optional()
    .describe(
      'Accepted: this spec is in force. Ready: backups are current. Proven: the last proof succeeded. Healthy: neither etcd nor its backups have a problem.',
    ),
});

export type BackupStatus = z.infer<typeof statusSchema>;
export type EtcdBackup = Resource<z.infer<typeof specSchema>, BackupStatus>;

/** The custom resource EtcdBackup, which declares an etcd cluster to back up. */
export const BACKUPS: Kind = {
  kind: 'EtcdBackup',
  plural: 'etcdbackups',
  description: 'The continuous backup of one etcd. Deleting this resource ends it, and deletes no backup.',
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
    // kubectl would show a date as an age, which no task takes as its moment.
    { name: 'From-Time', type: 'string', jsonPath: '.status.restorable.fromTime' },
    { name: 'To-Time', type: 'string', jsonPath: '.status.restorable.toTime' },
  ],
};
