import { z } from 'zod';
import { parseDuration, SPEC_DEFAULTS } from '@etcd-ops/texts/parse';
import { deletionIdSchema } from './api/deleted-api.ts';
import { isoTimeSchema, nameSchema, periodMsSchema, revisionSchema, timelineSchema } from './tasks/task-base.ts';

const countSchema = z.number().int().min(0);

/**
 * The settings that decide when a mass deletion raises an alarm. An alarm also pins the revision before the deletion, so that retention
 * keeps it. Its weight is its severity, from 0 to 2. Absent fields have the values of `ALARM_DEFAULTS`.
 */
export const deletionAlarmSpecSchema = z.strictObject({
  enabled: z.boolean().exactOptional(),
  /** A prefix or kind must lose this many keys, and this share of its keys. */
  keysMin: z.number().int().min(1).exactOptional(),
  percentMin: z.number().int().min(1).max(100).exactOptional(),
  /** Namespaces, CRDs and keys whose deletion raises nothing; `*` stands for any text. */
  ignore: z.array(z.string().min(1).max(1_024)).max(100).exactOptional(),
  /** How long the state before the deletion is pinned. */
  pinMs: periodMsSchema.exactOptional(),
  /** Maximum number of pins that alarms hold at a time, or 0 for none. Alarms with a high weight may take as many again. */
  pinsMax: z.number().int().min(0).max(100).exactOptional(),
  /** Deletions beyond this limit are only counted, unless they have a high weight. */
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
  name: z.string().describe('of the namespace or CRD, or the prefix of the keys'),
  keys: countSchema.describe('gone when the alarm was raised'),
  keysBefore: countSchema.describe('below the prefix; absent: unknown').exactOptional(),
  timeline: timelineSchema,
  revision: revisionSchema.describe('the last one before the deletion'),
  command: z.array(z.string()).describe('undoes it, with the deletions just before and after it'),
  accident: deletionIdSchema.describe('the id for all of these').exactOptional(),
  moreDeletions: countSchema.describe('those among them that would have raised alarms of their own').exactOptional(),
  release: z.object({ name: z.string(), namespace: z.string() }).describe('that Helm uninstalled').exactOptional(),
  objects: z
    .array(z.string())
    .describe('the first of the objects that are worth an alarm by themselves')
    .exactOptional(),
  weight: z
    .number()
    .int()
    .describe('0: a short-lived namespace; 2: disks, workloads or all nodes, which no limit holds back; absent: 1')
    .exactOptional(),
  series: z
    .object({ count: countSchema, ignore: z.string() })
    .describe('how many similar deletions it stands for, and the pattern for --alarm-ignore')
    .exactOptional(),
  unreadClaims: countSchema
    .describe('deleted claims that are encrypted, so the state of their disks is unknown')
    .exactOptional(),
  missing: countSchema.describe('objects that are not as before, once others exist again').exactOptional(),
  isSum: z
    .boolean()
    .describe('only `command` undoes it: `id` is the first of several deletions, or a scaling')
    .exactOptional(),
  pin: z.string().describe('absent: the state before is not pinned').exactOptional(),
  pinnedUntil: isoTimeSchema.exactOptional(),
  registryPrefix: z
    .string()
    .describe('of the API server, unless it is the only one and has the default')
    .exactOptional(),
  volumes: z
    .array(
      z.object({
        name: z.string(),
        claim: z.string(),
        policy: z.string(),
        now: z.string().describe('safe, lost, or replaced by another one; absent: still endangered').exactOptional(),
      }),
    )
    .describe('PersistentVolumes that Kubernetes was about to delete when the alarm was raised')
    .exactOptional(),
  backAt: isoTimeSchema.describe('when a sample of its keys existed again').exactOptional(),
  isLastOfHour: z.boolean().describe('further deletions of this hour raise no alarm').exactOptional(),
});
export type DeletionAlarm = z.infer<typeof deletionAlarmSchema>;

/** The alarms of the last day, newest first. */
export const standingAlarmsSchema = z.object({
  alarms: z.array(deletionAlarmSchema),
  unreported: countSchema.describe('deletions beyond the limit of an hour').exactOptional(),
});
export type StandingAlarms = z.infer<typeof standingAlarmsSchema>;

/** Counts the keys that were deleted since `revision`. The count is checked against the cluster when it reaches `checkAt`. */
const lossSchema = z.object({
  id: deletionIdSchema,
  revision: revisionSchema,
  atMs: z.number(),
  keys: countSchema,
  checkAt: countSchema,
});

/** The state of deletion detection, which uploaders carry from one delta to the next. No backup depends on it. Keys are latin1 text. */
export const deletionWatchSchema = z.object({
  version: z.literal(1),
  timeline: timelineSchema,
  /** The last reviewed revision, and the time at which it was observed. */
  revision: revisionSchema,
  observedMs: z.number(),
  /** The key prefixes of the Kubernetes API servers in this etcd, such as `/registry`. */
  registries: z.array(z.string()),
  /** The deltas up to `revision` that are in no summary yet. They contain only routine deletions. */
  pending: z
    .object({ first: revisionSchema, deltas: countSchema, bytes: countSchema, creations: z.string() })
    .exactOptional(),
  /** Until then, controllers may still be removing the dependents of a deleted object. */
  cascadeUntilMs: z.number(),
  /** Some revisions of the last hour with their times, oldest first. They tell which encrypted objects are young. */
  milestones: z.array(z.object({ revision: revisionSchema, atMs: z.number() })).exactOptional(),
  /** The namespaces and CRDs that are terminating. */
  terminating: z.array(z.object({ key: z.string(), revision: revisionSchema })),
  /**
   * Recent writes of encrypted Namespaces and CRDs, which cannot be read and may have begun a deletion. `isLikely` means that there is
   * indirect evidence that the write set a deletionTimestamp.
   */
  suspects: z
    .array(
      z.object({
        key: z.string(),
        revision: revisionSchema,
        atMs: z.number(),
        bytes: countSchema,
        isLikely: z.boolean(),
        /** For a CRD, which writes had the sizes of a deletion: that of the deletionTimestamp, or also the API server's answer. */
        sizesOf: z.enum(['mark', 'answer']).exactOptional(),
      }),
    )
    .exactOptional(),
  /** The newest deletion in each area (a namespace or top-level prefix), which the next delta may continue. */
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
  /** The number of keys that each prefix has lost, by its newest deletion and by all recent ones. */
  tallies: z.array(z.object({ prefix: z.string(), lastMs: z.number(), newest: lossSchema, all: lossSchema })),
  /** Oldest first. `awaited`: hashes of some of the keys that are not back. */
  alarms: z.array(
    z.object({
      alarm: deletionAlarmSchema,
      raisedMs: z.number(),
      taskId: nameSchema,
      awaited: z.array(z.string()),
      /** The alarm also stays open until these claims have these volumes, and these nodes have these labels and taints. */
      disks: z.array(z.object({ claim: z.string(), volume: z.string() })).exactOptional(),
      nodes: z.array(z.object({ key: z.string(), settings: z.array(z.string()) })).exactOptional(),
      /** Later deletions with this pattern continue its series. */
      pattern: z.string().exactOptional(),
      /** The newest deletion that the alarm stands for. One that follows it closely in its scope raises no other alarm. */
      last: z.object({ id: deletionIdSchema, scope: z.string(), atMs: z.number(), endMs: z.number() }).exactOptional(),
    }),
  ),
  unreported: z.object({ count: countSchema, lastMs: z.number() }).exactOptional(),
});
export type DeletionWatch = z.infer<typeof deletionWatchSchema>;

const STANDING_MS = 86_400_000;

/** Returns the alarms of the last day, or undefined if there are none. */
export function standingAlarms(watch: DeletionWatch | undefined, nowMs: number): StandingAlarms | undefined {
  const recent = (watch?.alarms ?? []).filter(({ raisedMs }) => nowMs - raisedMs < STANDING_MS);
  if (recent.length === 0) return undefined;
  const { count = 0, lastMs = 0 } = watch?.unreported ?? {};
  return {
    alarms: recent.map(({ alarm }) => alarm).toReversed(),
    ...(nowMs - lastMs < STANDING_MS ? { unreported: count } : {}),
  };
}
