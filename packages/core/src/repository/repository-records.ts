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
 * `cluster.json`: allows a fleet to be rebuilt from its store. Contains no readable credentials. The only record that is rewritten: when the
 * configuration has changed.
 */
export const clusterRecordSchema = lazily(() =>
  z.object({
    version: z.literal(1),
    kind: z.literal('cluster'),
    cluster: z.string().min(1).max(200),
    clusterId: idField(),
    createdAt: timeField(),
    /** The configuration with which the newest full was taken, as services received it; absent in the oldest records. */
    spec: z.record(z.string(), z.unknown()).exactOptional(),
    /** When `spec` was written. */
    specAt: timeField().exactOptional(),
    /** The NATS that last supplied `spec`, and how many changes of configurations it had seen then. */
    specSource: z.object({ fleet: z.string(), sequence: countField() }).exactOptional(),
    /**
     * The longer retentions that `spec` has replaced without an order, for the first store or a `destination`.
     * Each is in force from `at` to `until`, which an order sets to `at`. It stays listed while `spec` keeps less.
     */
    heldRetentions: z
      .array(
        z.object({
          destination: z.string().exactOptional(),
          retention: z.record(z.string(), z.unknown()),
          host: z.string(),
          at: timeField(),
          until: timeField(),
          /** An edit has cut a duration below a day. */
          isEdit: z.boolean().exactOptional(),
          /** The new rules are of another kind, and reach as far back under the schedule. So no warning is raised. */
          isLonger: z.boolean().exactOptional(),
        }),
      )
      .exactOptional(),
    /** When a daemon last found objects deleted or damaged. `what` is `fulls`, `chain` or `records`. */
    losses: z.array(z.object({ what: z.string(), at: timeField() })).exactOptional(),
    /** An age file in base64, with which `init` hands the key and the receivers of the daemons to further hosts. */
    hostSecrets: z.string().exactOptional(),
    /** Set by `init` on a host that sends notifications, so that a further host without a key knows that it lacks them. */
    hostsNotify: z.boolean().exactOptional(),
    /** Set by `init` on a host that backs up the files of its control plane, so that further hosts do, too. */
    filesRecipients: z.array(z.string()).exactOptional(),
    /** The recipients that `init --rotate-key` last ordered. A change to them weakens nothing. */
    rotation: z.object({ at: timeField(), recipients: z.array(z.string()) }).exactOptional(),
    /** Where `spec` protects less than the configuration `before`. `what` is `encryption`, `recipients`, `retention` or `destinations`. */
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

/** Returns the longer retentions that are still in force. */
export function standingRetentions({ heldRetentions = [] }: ClusterRecord, nowMs: number): HeldRetention[] {
  return heldRetentions.filter(({ at, until }) => until !== at && nowMs < Date.parse(until));
}

/** Returns the weaker settings that are recent enough to be reported. */
export function standingWeakenings({ weakened = [] }: ClusterRecord, nowMs: number): Weakening[] {
  return weakened.filter(
    ({ what, at }) => nowMs - Date.parse(at) < WEAKENING_MS[what === 'encryption' ? what : 'other'],
  );
}

/** `timeline.json`: the start of one unforked history of a cluster. */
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

/** @throws EtcdOpsError MANIFEST_DAMAGED naming the rule. */
export function decodeClusterRecord(bytes: Uint8Array): ClusterRecord {
  return decodeDocument(CLUSTER_KIND, bytes);
}

/**
 * Returns undefined where the repository has no such record.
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

/** @throws EtcdOpsError MANIFEST_DAMAGED naming the rule. */
export function decodeTimelineRecord(bytes: Uint8Array): TimelineRecord {
  return decodeDocument(TIMELINE_KIND, bytes);
}
