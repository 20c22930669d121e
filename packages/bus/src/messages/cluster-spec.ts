import { brokenRule, hasPossiblePort, LEVEL_MAX, rule, storeLocationKey, storeSpecSchema } from '@etcd-ops/core';
import { z } from 'zod';
import { parseDuration, SPEC_DEFAULTS } from '@etcd-ops/texts/parse';
import { deletionAlarmSpecSchema } from './deletion-alarm.ts';
import { destinationsSchema } from './destination-spec.ts';
import { retentionSchema } from './retention-spec.ts';
import { nameSchema, periodMsSchema } from './tasks/task-base.ts';

/**
 * A public key for encryption. Its checksum and type are validated when it is used: an invalid key fails the backup, and never results in
 * an unencrypted backup.
 */
const recipientSchema = z
  .string()
  .max(4096)
  .regex(/^age1[0-9a-z]+$/, rule({ en: 'must be an age recipient: age1...', zh: '应为 age 接收者：age1...' }));

/** The age recipients for which backups are encrypted. The private keys stay on the hosts that run restores. */
const encryptionSpecSchema = z
  .strictObject({
    recipients: z.array(recipientSchema).min(1).max(20).exactOptional(),
    /** File with one recipient per line, read at each backup on the hosts that write backups. */
    recipientsFile: z.string().min(1).max(4096).exactOptional(),
  })
  .refine(
    ({ recipients, recipientsFile }) => recipients !== undefined || recipientsFile !== undefined,
    rule({ en: 'recipients or recipientsFile must be given', zh: '必须给出 recipients 或 recipientsFile' }),
  );

const pathSchema = z.string().min(1).max(4096);
/** Checks only the general form of a cron schedule. The scheduler's `parseSchedule` validates the rest. */
export const CRON_PATTERN = /^\s*((CRON_)?TZ=\S+\s+)?(@\w+(\s+\w+)?|[^@\s]\S*(\s+\S+){4,5})\s*$/;
const cronSchema = z
  .string()
  .max(256)
  .regex(
    CRON_PATTERN,
    rule({
      en: 'must be five or six cron fields, or a form such as @hourly, @daily or @every 20m',
      zh: '应为五个或六个 cron 字段，或 @hourly、@daily、@every 20m 等',
    }),
  );
const bytesSchema = z.number().int().min(1).max(Number.MAX_SAFE_INTEGER);

const endpointSchema = z
  .string()
  .max(1024)
  .regex(
    /^(https?:\/\/)?[^\s/@]+$/,
    rule({
      en: 'host:port or http(s)://host:port, without credentials',
      zh: '应为 host:port 或 http(s)://host:port，不带凭证',
    }),
  )
  .refine(hasPossiblePort, rule({ en: 'the port must be a number from 1 to 65535', zh: '端口应为 1 到 65535 的数字' }));

const credentialSchema = z.strictObject({ username: z.string().min(1).max(256), passwordFile: pathSchema });

const snapshotsFields = z.strictObject({
  schedule: cronSchema.default(SPEC_DEFAULTS['snapshots.schedule']),
  /** The compression of full snapshots and deltas. */
  codec: z.enum(['none', 'gzip', 'zlib', 'zstd']).default('none'),
  /** The compression level. The default is 1. */
  compressionLevel: z.number().int().min(1).max(19).exactOptional(),
  /** The interval between deltas. 0 turns deltas off. */
  deltaPeriodMs: z
    .union([z.literal(0), periodMsSchema])
    .default(parseDuration(SPEC_DEFAULTS['snapshots.deltaPeriodMs'])),
  /** A delta is uploaded ahead of schedule when the changes that are waiting for upload reach this many bytes. */
  deltaBytesMax: bytesSchema.default(SPEC_DEFAULTS['snapshots.deltaBytesMax']),
  /** Allows a full snapshot from a member without quorum, as a last backup of a failing cluster. It is marked as `stale`. */
  allowStale: z.boolean().exactOptional(),
});

const snapshotsSchema = snapshotsFields.refine(
  ({ codec, compressionLevel = 1 }) => compressionLevel <= LEVEL_MAX[codec],
  {
    path: ['compressionLevel'],
    ...rule({
      en: 'the level must be 1 to 9 for gzip and zlib, 1 to 19 for zstd, and 1 for none',
      zh: 'gzip 与 zlib 的级别为 1 到 9，zstd 为 1 到 19，none 只能是 1',
    }),
  },
);

/** By default, a member is defragmented only if that frees at least this many bytes, and at least this percentage of its database file. */
export const DEFRAG_GAIN_MIN = { bytes: 64 * 1024 * 1024, percent: 20 };

const defragSchema = z.strictObject({
  schedule: cronSchema.default(SPEC_DEFAULTS['defrag.schedule']),
  enabled: z.boolean().default(false),
  /** A member is skipped if defragmentation would free fewer bytes than this. */
  minReclaimBytes: bytesSchema.default(DEFRAG_GAIN_MIN.bytes),
  /**
   * A member is skipped if defragmentation would free less than this percentage of its database file. The default comes from the settings
   * of the maintainer.
   */
  minReclaimPercent: z.number().int().min(0).max(100).exactOptional(),
  /**
   * The maintenance window, counted from the scheduled time. Members are defragmented, and refused attempts are retried, only within this
   * window. By default there is no limit.
   */
  windowMs: periodMsSchema.exactOptional(),
});

/**
 * How much history etcd keeps. Every few minutes, etcd-ops compacts any older history that it has already uploaded. If both fields are set,
 * the field that keeps more history applies. Without this setting, compaction is left to etcd or Kubernetes.
 */
const compactionSchema = z
  .strictObject({
    keepMs: periodMsSchema.exactOptional(),
    keepRevisions: z.number().int().min(1).max(Number.MAX_SAFE_INTEGER).exactOptional(),
  })
  .refine(
    ({ keepMs, keepRevisions }) => keepMs !== undefined || keepRevisions !== undefined,
    rule({ en: 'keepMs or keepRevisions must be given', zh: '必须给出 keepMs 或 keepRevisions' }),
  );

/** Settings for test restores. */
const proofSchema = z.strictObject({
  /** The schedule of test restores. Each one restores the newest backups into a temporary directory, and hashes the result. */
  schedule: cronSchema.default(SPEC_DEFAULTS['proof.schedule']),
  enabled: z.boolean().default(true),
  /** Enables the edge proof of each full snapshot. */
  edge: z.boolean().default(true),
  /**
   * How hashes are recorded from etcd:
   * - `free`: members are asked only for hashes that a compaction has already computed (etcd 3.5.5 and newer).
   * - `follower`: if there is no such hash, one follower of a cluster with three or more members may hash all its data, at most once an
   *   hour.
   * - `off`: members are never asked for hashes.
   */
  witnesses: z.enum(['free', 'follower', 'off']).default(SPEC_DEFAULTS['proof.witnesses']),
  /** How often members are asked whether a compaction has happened; each check is one call of about a millisecond. */
  witnessPeriodMs: periodMsSchema.default(300_000),
  /** Maximum size of a test restore in the restorer's temporary directory, in bytes. */
  scratchBytesMax: bytesSchema.default(64 * 1024 * 1024 * 1024),
});

function isWholeMultiple(larger: number, smaller: number): boolean {
  return larger > smaller && larger % smaller === 0;
}

/** Settings for merging small deltas into larger deltas, so that a restore has to download fewer objects. */
const mergingSchema = z.strictObject({
  enabled: z.boolean().default(true),
  periodMs: periodMsSchema.default(300_000),
  /**
   * The lengths of the time windows for merging, in ascending order. All deltas within one window are merged into one file. Each length
   * must be a whole multiple of the previous length. With windows of a few minutes, an hour and a day, a week of 10-second deltas shrinks
   * to a few dozen files.
   */
  windowsMs: z
    .array(periodMsSchema)
    .min(1)
    .max(8)
    .refine(
      (windows) => windows.every((window, index) => index === 0 || isWholeMultiple(window, windows[index - 1]!)),
      rule({ en: 'each window must be a whole multiple of the one before it', zh: '每一项都必须是前一项的整数倍' }),
    )
    .default([300_000, 3_600_000, 86_400_000]),
  /** How long to wait after a time window has ended, before the deltas in that window are merged. */
  settleMs: periodMsSchema.default(600_000),
  /** The deltas of a time window are not merged if their total size exceeds this many bytes. */
  bytesMax: bytesSchema.max(1024 * 1024 * 1024).default(512 * 1024 * 1024),
});

const timeoutsSchema = z.strictObject({
  connectMs: periodMsSchema.default(parseDuration(SPEC_DEFAULTS['timeouts.connectMs'])),
  requestMs: periodMsSchema.default(10_000),
  snapshotMs: periodMsSchema.default(parseDuration(SPEC_DEFAULTS['timeouts.snapshotMs'])),
  defragMs: periodMsSchema.default(parseDuration(SPEC_DEFAULTS['timeouts.defragMs'])),
});

const labelKeySchema = z.string().regex(
  /^[A-Za-z0-9]([A-Za-z0-9._/-]{0,61}[A-Za-z0-9])?$/,
  rule({
    en: 'may contain only letters, digits, dots, dashes, underscores and slashes',
    zh: '只能包含字母、数字、点、短横线、下划线和斜杠',
  }),
);

/**
 * The fields of a cluster's spec. They are exported separately, so that other schemas can omit some of them. The rules that involve several
 * fields are in `checkClusterSpec`.
 */
export const clusterSpecFields = z.strictObject({
  version: z.literal(1),
  name: nameSchema,
  endpoints: z.array(endpointSchema).min(1).max(128),
  tls: z
    .strictObject({
      caFile: pathSchema.exactOptional(),
      certFile: pathSchema.exactOptional(),
      keyFile: pathSchema.exactOptional(),
      insecureSkipVerify: z.boolean().exactOptional(),
    })
    .exactOptional(),
  /**
   * The etcd user that watches for changes, which needs read permission on all keys. If `maintenanceAuth` is absent, this user makes all
   * other etcd calls too.
   */
  auth: credentialSchema.exactOptional(),
  /**
   * The etcd user for snapshots, defragmentation and auth status, which needs the role `root`. It is also used for capture if `auth` is
   * absent. Some etcd versions also require `root` to read the status, the member list and the alarms.
   */
  maintenanceAuth: credentialSchema.exactOptional(),
  store: storeSpecSchema(),
  snapshots: snapshotsSchema.prefault({}),
  /** Without this setting, the public keys that the repository records are used. A new repository is then not encrypted. */
  encryption: encryptionSpecSchema.exactOptional(),
  /** Without `encryption`, false writes unencrypted backups even if the repository records public keys, and true never writes any. */
  encrypt: z.boolean().exactOptional(),
  /** Refuses to begin a repository unless `encryption` or `encrypt` is set. An existing repository is not affected. */
  requireEncryptionChoice: z.boolean().exactOptional(),
  /**
   * Path of a file with private keys for this cluster's backups, on the hosts of the restore service. The service uses these keys in
   * addition to its own keys.
   */
  identityFile: pathSchema.exactOptional(),
  retention: retentionSchema.prefault({}),
  /** Secondary stores that receive copies of the backups. Each has its own retention policy. */
  destinations: destinationsSchema.exactOptional(),
  defrag: defragSchema.prefault({}),
  compaction: compactionSchema.exactOptional(),
  proof: proofSchema.prefault({}),
  merging: mergingSchema.prefault({}),
  deletionAlarm: deletionAlarmSpecSchema.exactOptional(),
  timeouts: timeoutsSchema.prefault({}),
  /**
   * IANA time zone of the schedules. The zone is part of the spec, because schedulers in different time zones would otherwise compute
   * different run times.
   */
  timezone: z.string().min(1).max(64).default('UTC'),
  /** Maximum bytes of captured changes that may wait in NATS for upload. The watcher stops capturing changes at this limit. */
  eventBytesMax: bytesSchema.default(1024 * 1024 * 1024),
  /**
   * Confirms that this cluster may take over a repository whose backups have diverged from the cluster's history. Until then, a fence
   * blocks the cluster's backups. Set this field to the fence's id, which `status` shows. Only the fence with that id is lifted.
   */
  takeOver: z.string().min(1).max(64).exactOptional(),
  /** Labels for grouping clusters, such as `env: production`. They have no effect on behaviour. */
  labels: z.record(labelKeySchema, z.string().max(256)).exactOptional(),
  /**
   * `operator` means that the cluster was registered individually, so `apply` leaves the cluster unchanged even if the clusters file does
   * not list it. The field is absent if the cluster was registered from a file.
   */
  managedBy: z.literal('operator').exactOptional(),
});

/**
 * Rejects a copy destination that is also the cluster's primary store, because two retention policies would then apply to the same backups.
 */
export function checkClusterSpec(context: {
  value: Pick<z.infer<typeof clusterSpecFields>, 'store' | 'destinations'>;
  issues: z.core.$ZodRawIssue[];
}): void {
  const { store, destinations = [] } = context.value;
  for (const [index, destination] of destinations.entries()) {
    if (storeLocationKey(destination.store) !== storeLocationKey(store)) continue;
    context.issues.push({
      ...brokenRule({
        en: "must not be the same location as the cluster's primary store",
        zh: '不能与集群的主存储是同一位置',
      }),
      path: ['destinations', index, 'store'],
      input: destination.store,
    });
  }
}

/**
 * The configuration of a managed cluster. An unknown field is an error, and is never ignored. The spec contains no credentials, only paths
 * of files that exist on the hosts that need them.
 */
export const clusterSpecSchema = clusterSpecFields.check(checkClusterSpec);
export type ClusterSpec = z.infer<typeof clusterSpecSchema>;
export type ClusterSpecInput = z.input<typeof clusterSpecSchema>;
