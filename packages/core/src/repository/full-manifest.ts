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

/** The state from which a cluster was restored. It is found by comparing its first full with the earlier backups. */
export const originSchema = lazily(() =>
  z.object({
    /** An earlier timeline, or that of the full where the capture went on in it. */
    timeline: timelineField(),
    /**
     * The restored revision. It is above the end of that timeline if the cluster had more than was captured. It is 0 if a bump has
     * brought in data that shares no history with that timeline.
     */
    revision: countField(),
    /** The revision at which the restored cluster began. After a bump it is higher, and those in between never existed. */
    startsAt: countField(),
    /** The state is exactly that with which the backups ended. */
    isLossless: z.literal(true).exactOptional(),
    /** The restored revision may be higher. */
    isLowerBound: z.literal(true).exactOptional(),
    /** A bump within a timeline has brought back this state of an earlier one. `revision` is then the last one that both share, or 0. */
    source: z
      .object({ timeline: timelineField(), revision: countField(), isLowerBound: z.literal(true).exactOptional() })
      .exactOptional(),
  }),
);
export type Origin = z.infer<ReturnType<typeof originSchema>>;

/** Facts about a full snapshot. Stored beside the full, written last and never changed. */
export const fullManifestSchema = lazily(() =>
  z
    .object({
      version: z.literal(1),
      kind: z.literal('full'),
      cluster: z.string().min(1).max(200),
      timeline: timelineField(),
      /** S: the last revision of the file. */
      revision: revisionField(),
      /** C: this file cannot restore states below it; -1 when it was never compacted. */
      compactRevision: z.union([z.literal(-1), countField()]),
      /** RevisionDigest of the rows of S, sealed when the full is encrypted; null when the file has none of them (S <= C). */
      lastRevisionDigest: z.union([sha256Field(), z.string().regex(SEALED_DIGEST)]).nullable(),
      lastRevisionRows: countField(),
      clusterId: idField(),
      memberId: idField(),
      etcdVersion: textField(),
      /** Start time of the snapshot, taken after etcd's first response: every row of the file is at least as old. */
      createdAt: timeField(),
      finishedAt: timeField(),
      /**
       * Last observation of the cluster, from the newest source of a derived full; `createdAt` is then the time of its creation. Absent:
       * observed at `createdAt`. Unknown for a stale full, and for output of `compact` from before this field existed.
       */
      seenAt: timeField().exactOptional(),
      codec: z.enum(CODECS),
      /** Set if the full is encrypted. Recipients are identified by fingerprints. */
      encryption: z
        .object({
          format: z.literal('age'),
          recipients: z.array(z.string().regex(FINGERPRINT)).min(1).max(RECIPIENTS_MAX),
        })
        .exactOptional(),
      /** Size and SHA-256 of the file with etcd's own trailing hash. */
      plainBytes: countField(),
      plainSha256: sha256Field(),
      /** Size and SHA-256 of the object in the store. */
      storedBytes: countField(),
      storedSha256: sha256Field(),
      /**
       * CRC-32 of each run of the plain bytes. Absent in encrypted fulls, because it would reveal their content, and in fulls of older
       * versions.
       */
      plainCrc32: z.object({ runBytes: z.int().min(1), runs: z.string().regex(/^(?:[0-9a-f]{8})+$/) }).exactOptional(),
      /** CRC-32 of the object, when it is compressed. */
      storedCrc32: z
        .string()
        .regex(/^[0-9a-f]{8}$/)
        .exactOptional(),
      /**
       * Encrypted fulls: the file was compared with its checksums while it was encrypted, so the tags of age protect exactly what etcd sent.
       */
      readBack: z.literal(true).exactOptional(),
      authRevision: countField().exactOptional(),
      authEnabled: z.boolean().exactOptional(),
      /** For a full made by compaction, the time at which the cluster had the users and roles in it. */
      authSeenAt: timeField().exactOptional(),
      /** The restores that this timeline has gone through, oldest first. The field is absent if they were not looked for. */
      origins: z.array(originSchema()).max(ORIGINS_MAX).exactOptional(),
      /** The last raft entry that the member had applied. A restore begins a new log, so the index is then below the revision. */
      raftIndex: countField().exactOptional(),
      /** Number of existing keys, as counted by etcd just before the snapshot. */
      keys: countField().exactOptional(),
      /** How many of them were attached to leases, estimated where there are many leases: they expire by themselves. */
      leasedKeys: countField().exactOptional(),
      /** What the member revealed of its configuration. Older versions and other tools do not record it. */
      member: z
        .object({ quotaBytes: quotaField().exactOptional(), flags: z.record(z.string(), z.string()).exactOptional() })
        .exactOptional(),
      /** Taken without a quorum, from a member that could not prove that it was up to date: the cluster may have been ahead. */
      stale: z.literal(true).exactOptional(),
      /** The id of the installation whose capture gave this full its timeline. Absent without deltas, and up to 0.7. */
      capturedBy: textField().exactOptional(),
      /** Why it was taken: `schedule`, `start`, `gap`, `fork`, ... */
      cause: textField(),
      /** Made only to shorten restores from a long chain: the rules of retention do not count it. */
      interim: z.literal(true).exactOptional(),
      /** The task that requested it, and its scheduled time: a repeated task finds its full by this. */
      taskId: textField().exactOptional(),
      tick: timeField().exactOptional(),
      /** What was proved about it before it was stored. */
      proof: z.looseObject({ kind: textField() }).exactOptional(),
    })
    .refine((manifest) => manifest.compactRevision <= manifest.revision, 'compactRevision is above revision')
    .refine(
      (manifest) => (manifest.lastRevisionDigest === null) === (manifest.lastRevisionRows === 0),
      'digest and rows do not fit',
    )
    .refine(
      ({ encryption, plainCrc32 }) => encryption === undefined || plainCrc32 === undefined,
      'an encrypted full has checksums of its plain bytes',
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

/** @throws EtcdOpsError MANIFEST_DAMAGED naming the rule. Drops fields that a later etcd-ops may have added. */
export function decodeManifest(bytes: Uint8Array): FullManifest {
  return decodeDocument(KIND, bytes);
}
