import { lazily, originSchema } from '@etcd-ops/core';
import { z } from 'zod';
import { deletionAlarmSchema } from '../../deletion-alarm.ts';
import { amountSchema, keptSpecShape, storedShape } from './common-fields.ts';

/** Reports that most keys are gone, with the number of keys in the previous full snapshot and in this one. */
export const lostKeysSchema = z.object({ before: z.number(), now: z.number() });

const uploadShape = {
  ...storedShape,
  /** The fingerprints of the recipients, if the upload is encrypted. */
  recipients: z.array(z.string()).readonly(),
  /** The deletions that raised an alarm. A full task reports them only for a catch-up. */
  alarms: z.array(deletionAlarmSchema),
  /** Why some of the changes could not be checked for deletions. `alarms` may then be incomplete. */
  reviewFailure: z.string(),
};

export const fullSummarySchema = lazily(() =>
  z
    .object({
      ...uploadShape,
      key: z.string(),
      timeline: amountSchema,
      compactRevision: z.number(),
      authRevision: z.number(),
      authEnabled: z.boolean(),
      clusterId: z.string(),
      keys: amountSchema,
      leasedKeys: amountSchema,
      interim: z.boolean(),
      /** The earlier restores of etcd that led to the history in this snapshot. */
      origins: z.array(originSchema()),
      encryptionDigest: z.string(),
      /** Whether the snapshot was compared with the last captured revision. */
      compared: z.boolean(),
      lostKeys: lostKeysSchema,
      /** The old and the new cluster id, if the id has changed. */
      otherCluster: z.object({ before: z.string(), now: z.string() }),
      /** The time of the previous full snapshot, if all full snapshots have disappeared from the store since then. */
      emptiedAfter: z.string(),
      /** The result of the edge proof. */
      edge: z
        .object({ verdict: z.string(), from: amountSchema, to: amountSchema, rows: amountSchema, problem: z.string() })
        .partial(),
      /** For a catch-up: the last captured revision, and the number of deltas that were extracted from the snapshot. */
      caughtUpFrom: amountSchema,
      deltas: amountSchema,
      /** If NATS had no record of a full task: the time of the newest test restore, or else of the oldest full snapshot. */
      unprovenSince: z.string(),
      /** The description of the store, by which a later process distinguishes a lost repository from a new one. */
      store: z.string(),
    })
    .partial(),
);

export const deltaSummarySchema = lazily(() =>
  z
    .object({
      ...uploadShape,
      ...keptSpecShape,
      /** The number of uploaded deltas, and the keys of the newest few. */
      objects: amountSchema,
      deltas: z.array(z.string()),
      /** The number of lease records that were uploaded in lease objects. */
      leases: amountSchema,
      /** The points at which capture began or resumed. */
      starts: z.array(
        z.object({
          /** For example `gap` or `fork`. */
          cause: z.string(),
          timeline: amountSchema.optional(),
          revision: amountSchema.optional(),
          /** The last revision that was captured before this point. */
          after: amountSchema.optional(),
          compacted: amountSchema.optional(),
        }),
      ),
    })
    .partial(),
);
