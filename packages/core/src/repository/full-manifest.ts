import { z } from 'zod';
import { CODECS } from '../formats/codec/codec.ts';
import { FINGERPRINT, RECIPIENTS_MAX } from '../formats/encryption/recipients.ts';
import { SEALED_DIGEST } from '../formats/encryption/sealed-digest.ts';
import { decodeDocument, encodeDocument, recordKind } from '../base/checked-json.ts';
import {
  countField,
  idField,
  revisionField,
  sha256Field,
  textField,
  timeField,
  timelineField,
} from '../base/document-fields.ts';
import { lazily } from '../base/lazily.ts';
import { quotaField } from './facts-record.ts';

const CRC32_DIGITS = 8;
export const ORIGINS_MAX = 100;

/**
 * Describes the backup from which a cluster was restored. To find that backup, etcd-ops compares the first full snapshot after the restore
 * with the earlier backups.
 */
export const originSchema = lazily(() =>
  z.object({
    /** The timeline from which the cluster was restored. It is this snapshot's own timeline if the restore did not start a new one. */
    timeline: timelineField(),
    /**
     * The revision that was restored. It is higher than the newest backup in `timeline` if the cluster had revisions that were never
     * captured. It is 0 if the restore bumped the revision and the restored data shares no history with `timeline`.
     */
    revision: countField(),
    /**
     * The revision at which the restored cluster began. After a revision bump it is above `revision`, and the revisions in between never
     * existed.
     */
    startsAt: countField(),
    /** Set if the restored state is exactly the last state in the backups. */
    isLossless: z.literal(true).exactOptional(),
    /** Set if `revision` is only a lower bound of the restored revision. */
    isLowerBound: z.literal(true).exactOptional(),
    /**
     * Set if a backup from an earlier timeline was restored with a revision bump, and no new timeline was started. The field identifies
     * that backup. The outer `revision` is then the highest revision that both timelines share, or 0.
     */
    source: z
      .object({ timeline: timelineField(), revision: countField(), isLowerBound: z.literal(true).exactOptional() })
      .exactOptional(),
  }),
);
export type Origin = z.infer<ReturnType<typeof originSchema>>;

/** The manifest holds the metadata of a full snapshot. It is stored next to the snapshot, is written last, and never changes. */
export const fullManifestSchema = lazily(() =>
  z
    .object({
      version: z.literal(1),
      kind: z.literal('full'),
      cluster: z.string().min(1).max(200),
      timeline: timelineField(),
      /** The last revision in the snapshot, called S in FORMAT.md. */
      revision: revisionField(),
      /**
       * The compact revision, called C in FORMAT.md. The snapshot cannot restore revisions below it. It is -1 if etcd was never compacted.
       */
      compactRevision: z.union([z.literal(-1), countField()]),
      /**
       * The digest of the rows in the snapshot's highest revision (see `RevisionDigest`). In an encrypted snapshot, it is sealed. It is
       * null if that revision is at or below the compact revision, because compaction may have removed its rows.
       */
      lastRevisionDigest: z.union([sha256Field(), z.string().regex(SEALED_DIGEST)]).nullable(),
      lastRevisionRows: countField(),
      clusterId: idField(),
      memberId: idField(),
      etcdVersion: textField(),
      /** When the snapshot began, measured after etcd's first response. Every change in the file happened at or before this time. */
      createdAt: timeField(),
      finishedAt: timeField(),
      /**
       * The time at which the cluster was last observed in this state. It is set for a snapshot that was built from other backups, and
       * comes from the newest of them. If the field is absent, use `createdAt`, with two exceptions where the time is unknown: a `stale`
       * snapshot, and a snapshot that `compact` wrote before this field existed.
       */
      seenAt: timeField().exactOptional(),
      codec: z.enum(CODECS),
      /** Set if the snapshot is encrypted. Recipients are identified by their fingerprints. */
      encryption: z
        .object({
          format: z.literal('age'),
          recipients: z.array(z.string().regex(FINGERPRINT)).min(1).max(RECIPIENTS_MAX),
        })
        .exactOptional(),
      /** The size and SHA-256 of the uncompressed, unencrypted snapshot file, including the hash that etcd appends to it. */
      plainBytes: countField(),
      plainSha256: sha256Field(),
      /** Size and SHA-256 of the object in the store. */
      storedBytes: countField(),
      storedSha256: sha256Field(),
      /**
       * The CRC-32 of each run of the uncompressed file. It is absent in snapshots of older versions, and in encrypted snapshots, where it
       * would reveal their content.
       */
      plainCrc32: z.object({ runBytes: z.int().min(1), runs: z.string().regex(/^(?:[0-9a-f]{8})+$/) }).exactOptional(),
      /** CRC-32 of the object, when it is compressed. */
      storedCrc32: z
        .string()
        .regex(/^[0-9a-f]{8}$/)
        .exactOptional(),
      /**
       * Set if the snapshot file was checked against its checksums while it was being encrypted. The authentication tags of the age
       * encryption are then known to cover exactly the bytes that etcd sent.
       */
      readBack: z.literal(true).exactOptional(),
      authRevision: countField().exactOptional(),
      authEnabled: z.boolean().exactOptional(),
      /** For a snapshot built by `compact`, the time at which the cluster had the users and roles that the snapshot contains. */
      authSeenAt: timeField().exactOptional(),
      /** The restores of the cluster during this timeline, oldest first. The field is absent if etcd-ops did not check for restores. */
      origins: z.array(originSchema()).max(ORIGINS_MAX).exactOptional(),
      /**
       * The index of the last raft entry that the member had applied. A restore begins a new raft log, so after a restore this index is
       * below the revision.
       */
      raftIndex: countField().exactOptional(),
      /** Number of existing keys, as counted by etcd just before the snapshot. */
      keys: countField().exactOptional(),
      /** How many of those keys were attached to leases, and so expire by themselves. It is an estimate if there are many leases. */
      leasedKeys: countField().exactOptional(),
      /** The settings that the member reported. Older versions and other tools do not record them. */
      member: z
        .object({ quotaBytes: quotaField().exactOptional(), flags: z.record(z.string(), z.string()).exactOptional() })
        .exactOptional(),
      /**
       * Set if the snapshot was taken without a quorum. The member could not confirm that it was up to date, so the cluster may have been
       * ahead.
       */
      stale: z.literal(true).exactOptional(),
      /**
       * The id of the etcd-ops installation that decided which timeline this snapshot belongs to. It is absent if deltas are disabled, and
       * in snapshots of versions up to 0.7.
       */
      capturedBy: textField().exactOptional(),
      /** Why the snapshot was taken: `schedule`, `start`, `gap`, `fork`, ... */
      cause: textField(),
      /** Set if the snapshot was built only so that restores have fewer deltas to apply. The retention policy does not count it. */
      interim: z.literal(true).exactOptional(),
      /** Set if no daemon captured the changes around this snapshot: it is a one-off backup, or deltas are disabled. */
      oneOff: z.literal(true).exactOptional(),
      /**
       * Set if the snapshot ended a pause of the capture, which began `after` this revision. `from` is the last time at which etcd is
       * known to have had no later revision.
       */
      pause: z.object({ after: countField(), from: timeField().exactOptional() }).exactOptional(),
      /**
       * The id and the tick of the task that requested the snapshot. A retried task uses these two fields to find the snapshot that it
       * already took.
       */
      taskId: textField().exactOptional(),
      tick: timeField().exactOptional(),
      /** The result of the verification that ran before the snapshot was uploaded. */
      proof: z.looseObject({ kind: textField() }).exactOptional(),
    })
    .refine((manifest) => manifest.compactRevision <= manifest.revision, 'compactRevision is above revision')
    .refine(
      (manifest) => (manifest.lastRevisionDigest === null) === (manifest.lastRevisionRows === 0),
      'lastRevisionDigest does not match lastRevisionRows',
    )
    .refine(
      ({ encryption, plainCrc32 }) => encryption === undefined || plainCrc32 === undefined,
      'an encrypted full snapshot has checksums of its plaintext',
    )
    .refine(
      ({ plainBytes, plainCrc32: sums }) =>
        sums === undefined || Math.ceil(plainBytes / sums.runBytes) * CRC32_DIGITS === sums.runs.length,
      'plainCrc32 does not have one checksum for each run',
    ),
);

export type FullManifest = z.infer<ReturnType<typeof fullManifestSchema>>;

const KIND = recordKind('manifest', fullManifestSchema);

/** Encodes a manifest deterministically. Throws (a programming error) when a field is missing, invalid or unknown. */
export function encodeManifest(manifest: FullManifest): Buffer {
  return encodeDocument(KIND, manifest);
}

/**
 * Decodes a manifest, and drops fields that a later version may have added.
 * @throws EtcdOpsError MANIFEST_DAMAGED, which names the failed check.
 */
export function decodeManifest(bytes: Uint8Array): FullManifest {
  return decodeDocument(KIND, bytes);
}
