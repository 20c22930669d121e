import { z } from 'zod';
import { decodeDocument, DOCUMENT_BYTES_MAX, encodeDocument, recordKind } from '../base/checked-json.ts';
import { countField, idField, timeField, timelineField } from '../base/document-fields.ts';
import { isEtcdOpsError } from '../base/errors.ts';
import { lazily } from '../base/lazily.ts';
import type { ObjectStore } from '../storage/common/object-store.ts';
import { clusterRecordKey } from './keys/object-key.ts';

/**
 * How long a configuration change that weakens the backups is reported. Turning encryption off is reported longer, because it is seldom
 * intended, unlike a change of recipients or retention.
 */
const WEAKENING_MS = { encryption: 7 * 86_400_000, other: 86_400_000 };

/**
 * `cluster.json` holds the configuration from which a fleet can be rebuilt. It contains no readable credentials. Unlike the backups, it is
 * rewritten whenever the configuration changes.
 */
export const clusterRecordSchema = lazily(() =>
  z.object({
    version: z.literal(1),
    kind: z.literal('cluster'),
    cluster: z.string().min(1).max(200),
    clusterId: idField(),
    createdAt: timeField(),
    /** The configuration with which the newest full snapshot was taken, as the services received it. It is absent in the oldest records. */
    spec: z.record(z.string(), z.unknown()).exactOptional(),
    /** When `spec` was written. */
    specAt: timeField().exactOptional(),
    /** The NATS installation that last supplied `spec`, and the sequence number of its configuration changes at that time. */
    specSource: z.object({ fleet: z.string(), sequence: countField() }).exactOptional(),
    /**
     * The pending retention changes. Each entry is an earlier, longer retention policy that `spec` has replaced without confirmation. It
     * belongs to the primary store or to a copy `destination`. The earlier policy stays in force from `at` to `until`; a confirmation ends
     * it by setting `until` to `at`. The entry stays listed as long as the policy in `spec` keeps fewer backups.
     */
    heldRetentions: z
      .array(
        z.object({
          destination: z.string().exactOptional(),
          retention: z.record(z.string(), z.unknown()),
          host: z.string(),
          at: timeField(),
          until: timeField(),
          /** Set if an edit has shortened a duration to less than a day. */
          isEdit: z.boolean().exactOptional(),
          /**
           * Set if the new policy is of a different kind but, under the schedule, keeps backups at least as far back. No warning is shown
           * then.
           */
          isLonger: z.boolean().exactOptional(),
        }),
      )
      .exactOptional(),
    /** When a daemon last found objects deleted or damaged. `what` is `fulls`, `chain` or `records`. */
    losses: z.array(z.object({ what: z.string(), at: timeField() })).exactOptional(),
    /** An age file in base64, with which `init` passes the daemon's encryption key and the notification receivers to additional hosts. */
    hostSecrets: z.string().exactOptional(),
    /**
     * Set by `init` on a host that sends notifications. An additional host that cannot decrypt `hostSecrets` uses it to detect that it is
     * missing the notification receivers.
     */
    hostsNotify: z.boolean().exactOptional(),
    /** Set by `init` on a host that backs up the files of its control plane, so that additional hosts back them up too. */
    filesRecipients: z.array(z.string()).exactOptional(),
    /** The recipients that `init --rotate-key` last requested. A change to these recipients is not reported as weakening the backups. */
    rotation: z.object({ at: timeField(), recipients: z.array(z.string()) }).exactOptional(),
    /**
     * The settings in which `spec` protects less than the earlier configuration `before`. `what` is `encryption`, `recipients`, `retention`
     * or `destinations`.
     */
    weakened: z
      .array(
        z.object({ what: z.string(), at: timeField(), host: z.string(), before: z.record(z.string(), z.unknown()) }),
      )
      .exactOptional(),
  }),
);
export type ClusterRecord = z.infer<ReturnType<typeof clusterRecordSchema>>;
export type Weakening = NonNullable<ClusterRecord['weakened']>[number];
export type HeldRetention = NonNullable<ClusterRecord['heldRetentions']>[number];

/** Returns the longer retention policies that are still in force because the change to a shorter one is pending. */
export function standingRetentions({ heldRetentions = [] }: ClusterRecord, nowMs: number): HeldRetention[] {
  return heldRetentions.filter(({ at, until }) => until !== at && nowMs < Date.parse(until));
}

/** Returns the weaker settings that are recent enough to be reported. */
export function standingWeakenings({ weakened = [] }: ClusterRecord, nowMs: number): Weakening[] {
  return weakened.filter(
    ({ what, at }) => nowMs - Date.parse(at) < WEAKENING_MS[what === 'encryption' ? what : 'other'],
  );
}

/** `timeline.json` records the start of a timeline, which is one continuous history of a cluster. */
export const timelineRecordSchema = lazily(() =>
  z.object({
    version: z.literal(1),
    kind: z.literal('timeline'),
    timeline: timelineField(),
    clusterId: idField(),
    /** Rows of this timeline have revisions above this one. */
    startedAtRevision: countField(),
    cause: z.enum(['first', 'fork']),
    previousTimeline: timelineField().exactOptional(),
    /** The last captured revision of the previous timeline. */
    previousRevision: countField().exactOptional(),
    startedAt: timeField(),
  }),
);
export type TimelineRecord = z.infer<ReturnType<typeof timelineRecordSchema>>;

const CLUSTER_KIND = recordKind('cluster.json', clusterRecordSchema);
const TIMELINE_KIND = recordKind('timeline.json', timelineRecordSchema);

export function encodeClusterRecord(record: ClusterRecord): Buffer {
  return encodeDocument(CLUSTER_KIND, record);
}

/** @throws EtcdOpsError MANIFEST_DAMAGED, which names the failed check. */
export function decodeClusterRecord(bytes: Uint8Array): ClusterRecord {
  return decodeDocument(CLUSTER_KIND, bytes);
}

/**
 * Reads `cluster.json`. Returns undefined if the repository does not have it.
 * @throws EtcdOpsError STORE_..., MANIFEST_DAMAGED, LIMIT_EXCEEDED, CANCELLED.
 */
export async function readClusterRecord(
  store: ObjectStore,
  cluster: string,
  options: { signal?: AbortSignal } = {},
): Promise<ClusterRecord | undefined> {
  try {
    return decodeClusterRecord(
      await store.get(clusterRecordKey(cluster), { ...options, bytesMax: DOCUMENT_BYTES_MAX }),
    );
  } catch (error) {
    if (isEtcdOpsError(error, 'STORE_NOT_FOUND')) return undefined;
    throw error;
  }
}

export function encodeTimelineRecord(record: TimelineRecord): Buffer {
  return encodeDocument(TIMELINE_KIND, record);
}

/** @throws EtcdOpsError MANIFEST_DAMAGED, which names the failed check. */
export function decodeTimelineRecord(bytes: Uint8Array): TimelineRecord {
  return decodeDocument(TIMELINE_KIND, bytes);
}
