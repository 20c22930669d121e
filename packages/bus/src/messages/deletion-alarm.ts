import { z } from 'zod';
import { parseDuration, SPEC_DEFAULTS } from '@etcd-ops/texts/parse';
import { deletionIdSchema } from './api/deleted-api.ts';
import { isoTimeSchema, nameSchema, periodMsSchema, revisionSchema, timelineSchema } from './tasks/task-base.ts';

const countSchema = z.number().int().min(0);

/**
 * The settings that decide when a mass deletion raises an alarm. An alarm also pins the revision before the deletion. An alarm's weight
 * ranges from 0 to 2. Absent fields have the values of `ALARM_DEFAULTS`.
 */
export const deletionAlarmSpecSchema = z.strictObject({
  enabled: z.boolean().exactOptional(),
  /** An alarm is raised when a prefix or kind loses at least `keysMin` keys and at least `percentMin` percent of its keys. */
  keysMin: z.number().int().min(1).exactOptional(),
  percentMin: z.number().int().min(1).max(100).exactOptional(),
  /** Namespaces, CRDs and keys whose deletion raises no alarm. `*` matches any text. */
  ignore: z.array(z.string().min(1).max(1_024)).max(100).exactOptional(),
  /** How long the revision before the deletion is pinned. */
  pinMs: periodMsSchema.exactOptional(),
  /** Maximum number of revisions that alarms may pin at a time, or 0 for none. Severe alarms may pin up to twice this number. */
  pinsMax: z.number().int().min(0).max(100).exactOptional(),
  /** Maximum number of alarms per hour. Beyond this limit, only severe deletions raise an alarm, and the others are just counted. */
  alarmsPerHourMax: z.number().int().min(1).max(50).exactOptional(),
});

export const ALARM_DEFAULTS: Required<z.infer<typeof deletionAlarmSpecSchema>> = {
  enabled: true,
  keysMin: SPEC_DEFAULTS['deletionAlarm.keysMin'],
  percentMin: SPEC_DEFAULTS['deletionAlarm.percentMin'],
  ignore: [],
  pinMs: parseDuration(SPEC_DEFAULTS['deletionAlarm.pinMs']),
  pinsMax: 10,
  alarmsPerHourMax: 10,
};
export type AlarmSettings = typeof ALARM_DEFAULTS;

export const ALARM_SUBJECTS = ['namespace', 'definition', 'keys'] as const;

/** The alarm for a deletion that looks like an accident. It never contains the value of a key. */
export const deletionAlarmSchema = z.object({
  id: deletionIdSchema,
  at: isoTimeSchema.describe('when the deletion began'),
  what: z.enum(ALARM_SUBJECTS),
  name: z.string().describe('name of the deleted namespace or CRD, or the prefix of the deleted keys'),
  keys: countSchema.describe('number of keys deleted when the alarm was raised'),
  keysBefore: countSchema
    .describe('number of keys under the prefix before the deletion; absent if unknown')
    .exactOptional(),
  timeline: timelineSchema,
  revision: revisionSchema.describe('the last revision before the deletion'),
  command: z.array(z.string()).describe('the command that undoes this deletion and those just before and after it'),
  accident: deletionIdSchema.describe('the id of the whole group of deletions').exactOptional(),
  moreDeletions: countSchema
    .describe('number of other deletions in the group that would have raised their own alarms')
    .exactOptional(),
  release: z
    .object({ name: z.string(), namespace: z.string() })
    .describe('the Helm release that was uninstalled')
    .exactOptional(),
  objects: z
    .array(z.string())
    .describe('the first deleted objects that are important enough to raise an alarm on their own')
    .exactOptional(),
  weight: z
    .number()
    .int()
    .describe(
      'severity, by default 1; 0 for a short-lived namespace; 2 for disks, workloads or all nodes, which are exempt from the alarm limit',
    )
    .exactOptional(),
  series: z
    .object({ count: countSchema, ignore: z.string() })
    .describe('how many similar deletions this alarm covers, and the --alarm-ignore pattern that matches them')
    .exactOptional(),
  unreadClaims: countSchema
    .describe('number of deleted PersistentVolumeClaims that are encrypted, so the state of their disks is unknown')
    .exactOptional(),
  missing: countSchema
    .describe('after a partial recovery, the number of objects that are not yet back to their earlier state')
    .exactOptional(),
  isSum: z
    .boolean()
    .describe('`id` is only the first of several deletions, or a scale-down, so use `command` to undo it')
    .exactOptional(),
  pin: z
    .string()
    .describe('the pin on the state before the deletion; absent if that state is not pinned')
    .exactOptional(),
  pinnedUntil: isoTimeSchema.exactOptional(),
  registryPrefix: z
    .string()
    .describe('key prefix of the API server; absent if there is only one API server and it uses the default prefix')
    .exactOptional(),
  volumes: z
    .array(
      z.object({
        name: z.string(),
        claim: z.string(),
        policy: z.string(),
        now: z
          .string()
          .describe('safe, lost, or replaced by another volume; absent while the volume is still at risk')
          .exactOptional(),
      }),
    )
    .describe('PersistentVolumes that Kubernetes was about to delete when the alarm was raised')
    .exactOptional(),
  backAt: isoTimeSchema.describe('when a sample of the deleted keys was found to exist again').exactOptional(),
  isLastOfHour: z
    .boolean()
    .describe('the hourly limit is reached, so further deletions in this hour raise no alarm')
    .exactOptional(),
});
export type DeletionAlarm = z.infer<typeof deletionAlarmSchema>;

/** The alarms of the last day, newest first. */
export const standingAlarmsSchema = z.object({
  alarms: z.array(deletionAlarmSchema),
  unreported: countSchema
    .describe('number of deletions that raised no alarm because of the hourly limit')
    .exactOptional(),
});
export type StandingAlarms = z.infer<typeof standingAlarmsSchema>;

/**
 * Counts the keys that were deleted since `revision`. When the count reaches `checkAt`, the uploader checks the loss against the keys that
 * the live cluster still has.
 */
const lossSchema = z.object({
  id: deletionIdSchema,
  revision: revisionSchema,
  atMs: z.number(),
  keys: countSchema,
  checkAt: countSchema,
});

/**
 * The state that the uploader service needs to detect mass deletions. The state is saved after one delta and loaded for the next. No backup
 * depends on it. The etcd keys in this state are encoded as latin1 text.
 */
export const deletionWatchSchema = z.object({
  version: z.literal(1),
  timeline: timelineSchema,
  /** The last revision that was checked for deletions, and the time at which it was captured. */
  revision: revisionSchema,
  observedMs: z.number(),
  /** The key prefixes of the Kubernetes API servers in this etcd, such as `/registry`. */
  registries: z.array(z.string()),
  /**
   * The deltas up to `revision` for which no summary has been stored yet. These deltas contain only routine deletions, such as the keys of
   * expired leases.
   */
  pending: z
    .object({ first: revisionSchema, deltas: countSchema, bytes: countSchema, creations: z.string() })
    .exactOptional(),
  /** Until this time, controllers may still be deleting the dependents of a deleted object. */
  cascadeUntilMs: z.number(),
  /**
   * A sample of the last hour's revisions with their times, oldest first. The creation time of an encrypted object cannot be read. To tell
   * whether the object was created recently, its creation revision is compared with this sample.
   */
  milestones: z.array(z.object({ revision: revisionSchema, atMs: z.number() })).exactOptional(),
  /** The namespaces and CRDs that are terminating. */
  terminating: z.array(z.object({ key: z.string(), revision: revisionSchema })),
  /**
   * Recent writes of encrypted Namespaces and CRDs. Their content cannot be read, so any of these writes may have set the object's
   * deletionTimestamp. `isLikely` means that there is indirect evidence that the write did set it.
   */
  suspects: z
    .array(
      z.object({
        key: z.string(),
        revision: revisionSchema,
        atMs: z.number(),
        bytes: countSchema,
        isLikely: z.boolean(),
        /**
         * Whether the sizes of the writes to an encrypted CRD suggest that it is being deleted. `mark` means that one write had the size
         * that is typical for setting the deletionTimestamp. `answer` means that the API server's follow-up write also had the typical
         * size.
         */
        sizesOf: z.enum(['mark', 'answer']).exactOptional(),
      }),
    )
    .exactOptional(),
  /**
   * The newest deletion in each area (a namespace or top-level prefix). Such a deletion may still be in progress, and may continue in the
   * next delta.
   */
  open: z.array(
    z.object({
      area: z.string(),
      id: deletionIdSchema,
      revision: revisionSchema,
      atMs: z.number(),
      lastMs: z.number(),
      isRaised: z.boolean(),
    }),
  ),
  /** The number of deleted keys under each prefix. `newest` counts the most recent deletion, and `all` counts all recent deletions. */
  tallies: z.array(z.object({ prefix: z.string(), lastMs: z.number(), newest: lossSchema, all: lossSchema })),
  /** The alarms, oldest first. `awaited` holds the hashes of some of the deleted keys that have not been recreated yet. */
  alarms: z.array(
    z.object({
      alarm: deletionAlarmSchema,
      raisedMs: z.number(),
      taskId: nameSchema,
      awaited: z.array(z.string()),
      /**
       * The alarm stays open until each PersistentVolumeClaim in `disks` has its listed volume again, and each node in `nodes` has its
       * listed labels and taints again.
       */
      disks: z.array(z.object({ claim: z.string(), volume: z.string() })).exactOptional(),
      nodes: z.array(z.object({ key: z.string(), settings: z.array(z.string()) })).exactOptional(),
      /** A later deletion that matches this pattern is counted as a repetition under this alarm. */
      pattern: z.string().exactOptional(),
      /**
       * The newest deletion that this alarm covers. `scope` is the key prefix of its API server, or '' for non-Kubernetes keys. If another
       * deletion follows shortly in the same scope, it raises no new alarm.
       */
      last: z.object({ id: deletionIdSchema, scope: z.string(), atMs: z.number(), endMs: z.number() }).exactOptional(),
    }),
  ),
  unreported: z.object({ count: countSchema, lastMs: z.number() }).exactOptional(),
});
export type DeletionWatch = z.infer<typeof deletionWatchSchema>;

const DAY_MS = 86_400_000;

/** Returns the alarms of the last day, or undefined if there are none. */
export function standingAlarms(watch: DeletionWatch | undefined, nowMs: number): StandingAlarms | undefined {
  const recent = (watch?.alarms ?? []).filter(({ raisedMs }) => nowMs - raisedMs < DAY_MS);
  if (recent.length === 0) return undefined;
  const { count = 0, lastMs = 0 } = watch?.unreported ?? {};
  return {
    alarms: recent.map(({ alarm }) => alarm).toReversed(),
    ...(nowMs - lastMs < DAY_MS ? { unreported: count } : {}),
  };
}
