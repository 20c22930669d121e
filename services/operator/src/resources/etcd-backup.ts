import { z } from 'zod';
import {
  conditionColumn,
  conditionsSchema,
  countOf,
  countSchema,
  durationSchema,
  labelSchema,
  objectNameSchema,
  recipientsSchema,
  revisionSchema,
  rules,
  secretNameSchema,
  secretValueSchema,
  timeSchema,
  type Kind,
  type Resource,
} from './fields.ts';

const scheduleSchema = z
  .string()
  .max(256)
  .regex(/^\s*((CRON_)?TZ=\S+\s+)?(@\w+(\s+\w+)?|[^@\s]\S*(\s+\S+){4,5})\s*$/);

const userSchema = z.object({
  username: z.string().min(1).max(256).default('root'),
  password: secretValueSchema('password'),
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

const etcdSchema = z
  .object({
    service: z
      .object({ name: labelSchema, port: z.int().min(1).max(65_535).default(2379) })
      .optional()
      .describe('The Service of etcd in this namespace. It is reached as `<name>.<namespace>.svc`.'),
    endpoints: z
      .array(
        z
          .string()
          .max(300)
          .regex(/^(https?:\/\/)?[^\s/@?#]+$/),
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
  pointInTimeWindow: durationSchema.optional().describe('Every revision younger than this stays restorable.'),
  keepWithin: durationSchema.optional().describe('Keeps every full younger than this.'),
  keepLast: keepSchema('Keeps this number of the newest fulls.'),
  keepHourly: keepSchema('Keeps the last full of this number of hours.'),
  keepDaily: keepSchema('Keeps the last full of this number of days.'),
  keepWeekly: keepSchema('Keeps the last full of this number of weeks.'),
  keepMonthly: keepSchema('Keeps the last full of this number of months.'),
  keepYearly: keepSchema('Keeps the last full of this number of years.'),
});

const maintenanceSchema = z.object({
  defrag: z
    .object({ schedule: scheduleSchema.default('0 0 */3 * *') })
    .optional()
    .describe('Defragments one member after the other. Absent: never.'),
  compaction: z
    .object({ keep: durationSchema.optional(), keepRevisions: revisionSchema.optional() })
    .meta(rules([`${countOf('keep', 'keepRevisions')} > 0`, 'name keep or keepRevisions']))
    .optional()
    .describe('Compacts history that is older and already in the store. Absent: never.'),
});

const specSchema = z.object({
  etcd: etcdSchema.describe('The etcd to back up.'),
  store: z
    .object({
      name: objectNameSchema,
      namespace: labelSchema.optional().describe('Default: the namespace of this resource.'),
    })
    .optional()
    .describe("The EtcdStore. Default: the one named `default` in the operator's namespace."),
  schedule: scheduleSchema.default('@daily').describe('When full snapshots are taken. The first one is taken at once.'),
  deltaPeriod: durationSchema.default('10s').describe('How often changes are stored; `0s` stores only fulls.'),
  timezone: z.string().min(1).max(64).default('UTC').describe('The time zone of schedules and retention.'),
  compression: z.enum(['none', 'gzip', 'zstd']).default('zstd'),
  retention: retentionSchema
    .optional()
    .describe('Default: every revision since the oldest of 240 fulls, and that of a week at least.'),
  maintenance: maintenanceSchema.optional(),
  proof: z
    .object({ enabled: z.boolean().default(true), schedule: scheduleSchema.optional() })
    .optional()
    .describe('When a restore is rehearsed and compared with etcd. Default: daily, and after the first fulls.'),
  encryption: z
    .object({
      recipients: recipientsSchema.optional().describe('Public age keys, in addition to those of the store.'),
      identity: secretValueSchema('identity')
        .optional()
        .describe('A private age key, with which proofs and tasks open the backups.'),
    })
    .optional(),
});

const statusSchema = z.object({
  observedGeneration: countSchema.optional(),
  observedAt: timeSchema.optional().describe('When the figures were read. They are written again when they change.'),
  cluster: z.string().optional().describe('The name of the repository, for `--cluster-name`.'),
  restorable: z
    .object({
      timeline: revisionSchema,
      fromRevision: countSchema,
      toRevision: countSchema,
      fromTime: timeSchema.optional(),
      toTime: timeSchema.optional(),
    })
    .optional()
    .describe('The newest range in which every revision can be restored.'),
  provenRevision: countSchema.optional().describe('Up to here, a restore gave the hash that etcd had.'),
  provenAt: timeSchema.optional(),
  lag: z.string().optional().describe('The age of the oldest change that may not be stored. Absent: unknown.'),
  lagRevisions: countSchema.optional().describe('Revisions of etcd that are not stored. Absent: unknown.'),
  recoveryTime: z.string().optional().describe('How long the last rehearsed restore took. Absent: none was made.'),
  lastFullAt: timeSchema.optional(),
  conditions: conditionsSchema
    .optional()
    .describe('Accepted: this spec is in force. Ready: backups are current. Proven: the last proof succeeded.'),
});

export type BackupStatus = z.infer<typeof statusSchema>;
export type EtcdBackup = Resource<z.infer<typeof specSchema>, BackupStatus>;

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
    { name: 'Since', type: 'string', jsonPath: '.status.restorable.fromTime', priority: 1 },
    { ...conditionColumn('Message', 'Ready', 'message'), priority: 1 },
  ],
};
