import { brokenRule, hasPossiblePort, LEVEL_MAX, rule, storePlace, storeSpecSchema } from '@etcd-ops/core';
import { z } from 'zod';
import { parseDuration, SPEC_DEFAULTS } from '@etcd-ops/texts/parse';
import { deletionAlarmSpecSchema } from './deletion-alarm.ts';
import { destinationsSchema } from './destination-spec.ts';
import { retentionSchema } from './retention-spec.ts';
import { nameSchema, periodMsSchema } from './tasks/task-base.ts';

/** A public key for encryption. Its checksum and kind are checked on use: a wrong key fails the backup, and never leaves it unencrypted. */
const recipientSchema = z
  .string()
  .max(4096)
  .regex(/^age1[0-9a-z]+$/, rule({ en: 'an age recipient: age1...', zh: '应为 age 接收者：age1...' }));

/** Recipients of encrypted backups. Public keys only: the identities stay where restores run. */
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
/** Checks the shape only; the scheduler validates the rest, see its `parseSchedule`. */
export const CRON_PATTERN = /^\s*((CRON_)?TZ=\S+\s+)?(@\w+(\s+\w+)?|[^@\s]\S*(\s+\S+){4,5})\s*$/;
const cronSchema = z
  .string()
  .max(256)
  .regex(
    CRON_PATTERN,
    rule({
      en: 'five or six cron fields, @hourly, @daily, ... or @every 20m',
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
  .refine(hasPossiblePort, rule({ en: 'a port is a number from 1 to 65535', zh: '端口应为 1 到 65535 的数字' }));

const credentialSchema = z.strictObject({ username: z.string().min(1).max(256), passwordFile: pathSchema });

const snapshotsFields = z.strictObject({
  schedule: cronSchema.default(SPEC_DEFAULTS['snapshots.schedule']),
  /** Codec of fulls and deltas. */
  codec: z.enum(['none', 'gzip', 'zlib', 'zstd']).default('none'),
  /** Default 1. */
  compressionLevel: z.number().int().min(1).max(19).exactOptional(),
  /** 0 turns deltas off. */
  deltaPeriodMs: z
    .union([z.literal(0), periodMsSchema])
    .default(parseDuration(SPEC_DEFAULTS['snapshots.deltaPeriodMs'])),
  /** A delta is made early when this many bytes of events are waiting. */
  deltaBytesMax: bytesSchema.default(SPEC_DEFAULTS['snapshots.deltaBytesMax']),
  /** Also take a full from a member without a quorum: the last backup of a dying cluster. */
  allowStale: z.boolean().exactOptional(),
});

const snapshotsSchema = snapshotsFields.refine(
  ({ codec, compressionLevel = 1 }) => compressionLevel <= LEVEL_MAX[codec],
  {
    path: ['compressionLevel'],
    ...rule({
      en: 'gzip and zlib have levels 1 to 9, zstd 1 to 19, none has no level but 1',
      zh: 'gzip 与 zlib 的级别为 1 到 9，zstd 为 1 到 19，none 只能是 1',
    }),
  },
);

/** By default, a member is defragmented only if that frees this many bytes, and this share of its file. */
export const DEFRAG_GAIN_MIN = { bytes: 64 * 1024 * 1024, percent: 20 };

const defragSchema = z.strictObject({
  schedule: cronSchema.default(SPEC_DEFAULTS['defrag.schedule']),
  enabled: z.boolean().default(false),
  /** Members that would reclaim less are skipped. */
  minReclaimBytes: bytesSchema.default(DEFRAG_GAIN_MIN.bytes),
  /** Members of whose file a smaller share would be freed are skipped; default: the maintainer's setting. */
  minReclaimPercent: z.number().int().min(0).max(100).exactOptional(),
  /**
   * Time after the schedule during which members may be defragmented, and during which a refused attempt is repeated. By default there is
   * no limit.
   */
  windowMs: periodMsSchema.exactOptional(),
});

/**
 * How much history etcd keeps. Older history is compacted every few minutes, but only if it is in the store. With both fields, the longer
 * one counts. Without this setting, compaction is left to etcd or Kubernetes.
 */
const compactionSchema = z
  .strictObject({
    keepMs: periodMsSchema.exactOptional(),
    keepRevisions: z.number().int().min(1).max(Number.MAX_SAFE_INTEGER).exactOptional(),
  })
  .refine(
    ({ keepMs, keepRevisions }) => keepMs !== undefined || keepRevisions !== undefined,
    rule({ en: 'keepMs or keepRevisions', zh: '需要 keepMs 或 keepRevisions' }),
  );

/**
 * Settings for proofs, which rebuild the database from a chain (a full snapshot and its deltas) and compare its hash with a witness. A
 * witness is a HashKV result from the live cluster.
 */
const proofSchema = z.strictObject({
  /** When the newest chains are rebuilt in scratch space and hashed. */
  schedule: cronSchema.default(SPEC_DEFAULTS['proof.schedule']),
  enabled: z.boolean().default(true),
  /** Compare each full with the deltas before it. */
  edge: z.boolean().default(true),
  /**
   * `free`: members are only asked for hashes that a compaction has already computed (etcd 3.5.5). `follower`: if there are none, one
   * follower in a cluster of three or more members may hash all its rows, at most once an hour. `off`: members are never asked.
   */
  witnesses: z.enum(['free', 'follower', 'off']).default(SPEC_DEFAULTS['proof.witnesses']),
  /** How often members are asked whether a compaction has happened; each check is one call of about a millisecond. */
  witnessPeriodMs: periodMsSchema.default(300_000),
  /** Maximum bytes of a rebuilt chain in the restorer's scratch space. */
  scratchBytesMax: bytesSchema.default(64 * 1024 * 1024 * 1024),
});

function isWholeMultiple(larger: number, smaller: number): boolean {
  return larger > smaller && larger % smaller === 0;
}

/** Small deltas are merged into larger ones, so that a long chain is read from few objects. */
const mergingSchema = z.strictObject({
  enabled: z.boolean().default(true),
  periodMs: periodMsSchema.default(300_000),
  /**
   * Time windows whose deltas are merged into one object, ascending; each is a whole multiple of the one before it. With windows of some
   * minutes, an hour and a day, a week of 10 s deltas is read from a few dozen objects.
   */
  windowsMs: z
    .array(periodMsSchema)
    .min(1)
    .max(8)
    .refine(
      (windows) => windows.every((window, index) => index === 0 || isWholeMultiple(window, windows[index - 1]!)),
      rule({ en: 'each must be a whole multiple of the one before it', zh: '每一项都必须是前一项的整数倍' }),
    )
    .default([300_000, 3_600_000, 86_400_000]),
  /** Time after the end of a window before its deltas are merged. */
  settleMs: periodMsSchema.default(600_000),
  /** A window with more bytes of deltas is not merged. */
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
    en: 'letters, digits, dots, dashes, underscores and slashes',
    zh: '只能包含字母、数字、点、短横线、下划线和斜杠',
  }),
);

/** The fields of a cluster's spec, for schemas that omit some of them; `checkClusterSpec` checks rules across fields. */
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
  /** User for capture, with read permission on the whole key space. Also used for everything else if `maintenanceAuth` is absent. */
  auth: credentialSchema.exactOptional(),
  /** User for snapshots, defragmentation and auth status, with the role `root`. Also used for capture if `auth` is absent. */
  maintenanceAuth: credentialSchema.exactOptional(),
  store: storeSpecSchema(),
  snapshots: snapshotsSchema.prefault({}),
  /** Without this setting, backups are not encrypted. */
  encryption: encryptionSpecSchema.exactOptional(),
  /** Private keys for this cluster's backups, on the restorers, in addition to their own. */
  identityFile: pathSchema.exactOptional(),
  retention: retentionSchema.prefault({}),
  /** Further stores, each with its own retention. */
  destinations: destinationsSchema.exactOptional(),
  defrag: defragSchema.prefault({}),
  compaction: compactionSchema.exactOptional(),
  proof: proofSchema.prefault({}),
  merging: mergingSchema.prefault({}),
  deletionAlarm: deletionAlarmSpecSchema.exactOptional(),
  timeouts: timeoutsSchema.prefault({}),
  /**
   * IANA time zone of the schedules. It belongs to the spec, because schedulers that used their hosts' zones would compute different ticks.
   */
  timezone: z.string().min(1).max(64).default('UTC'),
  /** Maximum bytes of events that wait in NATS; at this limit the watcher pauses. */
  eventBytesMax: bytesSchema.default(1024 * 1024 * 1024),
  /** The order to take the repository from another history. It names the fence that `status` shows, and lifts no other. */
  takeOver: z.string().min(1).max(64).exactOptional(),
  /** Labels for grouping clusters, such as `env: production`. They have no effect on behaviour. */
  labels: z.record(labelKeySchema, z.string().max(256)).exactOptional(),
  /**
   * `operator`: the cluster was registered on its own, and applying a file that does not name it leaves it unchanged. The field is absent
   * if a file registered the cluster.
   */
  managedBy: z.literal('operator').exactOptional(),
});

/** Refuses a destination in the cluster's own store, because two retention policies would then collect the same objects. */
export function checkClusterSpec(context: {
  value: Pick<z.infer<typeof clusterSpecFields>, 'store' | 'destinations'>;
  issues: z.core.$ZodRawIssue[];
}): void {
  const { store, destinations = [] } = context.value;
  for (const [index, destination] of destinations.entries()) {
    if (storePlace(destination.store) !== storePlace(store)) continue;
    context.issues.push({
      ...brokenRule({ en: "the same place as the cluster's own store", zh: '与集群自己的存储是同一位置' }),
      path: ['destinations', index, 'store'],
      input: destination.store,
    });
  }
}

/**
 * Configuration of a managed cluster. An unknown field is an error, never ignored. Credentials are references only: a password is in a file
 * on the hosts that need it.
 */
export const clusterSpecSchema = clusterSpecFields.check(checkClusterSpec);
export type ClusterSpec = z.infer<typeof clusterSpecSchema>;
export type ClusterSpecInput = z.input<typeof clusterSpecSchema>;
