import { z } from 'zod';
import { decodeDocument, DOCUMENT_BYTES_MAX, encodeDocument, recordKind } from '../base/checked-json.ts';
import { countField, idField, timeField, timelineField } from '../base/document-fields.ts';
import { isEtcdOpsError } from '../base/errors.ts';
import { lazily } from '../base/lazily.ts';
import type { ObjectStore } from '../storage/common/object-store.ts';
import { clusterRecordKey } from './keys/object-key.ts';

/**
 * How long etcd-ops reports a configuration change that weakens the backups. Disabling encryption is reported for longer than a change of
 * recipients or retention, because it is seldom intended.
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
    /**
     * The configuration with which the newest full snapshot was taken, as the services received it. Early versions of etcd-ops did not
     * record it.
     */
    spec: z.record(z.string(), z.unknown()).exactOptional(),
    /** All public keys of `spec`, if it names a recipients file. Other hosts may not have that file. */
    resolvedRecipients: z.array(z.string()).min(1).exactOptional(),
    /** When `spec` was written. */
    specAt: timeField().exactOptional(),
    /**
     * The NATS installation from which `spec` most recently came, and the sequence number of that configuration update. `isScheduled` is
     * set by a daemon or fleet, which follows the schedule in `spec`, unlike a one-off backup.
     */
    specSource: z
      .object({ fleet: z.string(), sequence: countField(), isScheduled: z.boolean().exactOptional() })
      .exactOptional(),
    /**
     * The pending retention changes. If the configuration (`spec`) shortens a retention policy without confirmation, the previous policy is
     * stored here, and stays in force until the change is confirmed, which sets `until` to `at`. An entry applies to the primary store, or to
     * the secondary store named by `destination`. It stays in this list as long as the configured policy keeps fewer backups than the
     * previous one.
     */
    heldRetentions: z
      .array(
        z.object({
          destination: z.string().exactOptional(),
          retention: z.record(z.string(), z.unknown()),
          host: z.string(),
          at: timeField(),
          /** Any time other than `at` means that the change is pending. Up to 0.11, the change took effect at this time. */
          until: timeField(),
          /** Set if the configuration change has shortened a retention period to less than a day. */
          isEdit: z.boolean().exactOptional(),
        }),
      )
      .exactOptional(),
    /**
     * The times at which a daemon most recently found deleted or damaged objects. `what` says which kind: full snapshots (`fulls`), the
     * backups that restore the newest state (`chain`), or metadata (`records`). `histories` means that it found diverged histories instead.
     */
    losses: z.array(z.object({ what: z.string(), at: timeField() })).exactOptional(),
    /**
     * The daemon's encryption key and the notification receivers, as a base64-encoded age file. `init` uses it to set up additional hosts.
     */
    hostSecrets: z.string().exactOptional(),
    /**
     * Set by `init` if the host sends notifications. An additional host may be unable to decrypt `hostSecrets`. This flag lets that host
     * detect that it is missing notification receivers.
     */
    hostsNotify: z.boolean().exactOptional(),
    /**
     * The recipients for encrypting the backups of a Kubernetes control plane's files. `init` sets this field on a host that backs up those
     * files, so that additional hosts back them up too.
     */
    filesRecipients: z.array(z.string()).exactOptional(),
    /** The recipients that `init --rotate-key` last requested. A change to these recipients is not reported as weakening the backups. */
    rotation: z.object({ at: timeField(), recipients: z.array(z.string()) }).exactOptional(),
    /**
     * The settings in which `spec` gives less protection than the previous configuration (`before`). `what` is `encryption`, `recipients`,
     * `retention` or `destinations`.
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
export type PendingRetention = NonNullable<ClusterRecord['heldRetentions']>[number];

/** Returns the previous retention policies that are still in force, because the change to a shorter policy is pending. */
export function standingRetentions({ heldRetentions = [] }: ClusterRecord): PendingRetention[] {
  return heldRetentions.filter(({ at, until }) => until !== at);
}

/** Returns the configuration changes that weakened the backups, and that are recent enough to be reported. */
export function standingWeakenings({ weakened = [] }: ClusterRecord, nowMs: number): Weakening[] {
  return weakened.filter(
    ({ what, at }) => nowMs - Date.parse(at) < WEAKENING_MS[what === 'encryption' ? what : 'other'],
  );
}

/** `timeline.json` records the start of a timeline. */
export const timelineRecordSchema = lazily(() =>
  z.object({
    version: z.literal(1),
    kind: z.literal('timeline'),
    timeline: timelineField(),
    clusterId: idField(),
    /** All changes in this timeline have higher revisions than this value. */
    startedAtRevision: countField(),
    cause: z.enum(['first', 'fork']),
    previousTimeline: timelineField().exactOptional(),
    /** The last revision that was captured in the previous timeline. */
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
