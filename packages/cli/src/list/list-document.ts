import { protectionSchema } from '@etcd-ops/actions/versions';
import { z } from 'zod';
import { listedPinSchema, rangeSchema, shownRetentionSchema } from '../retention/retention-documents.ts';

const proof = z.object({
  proof: z.string(),
  verdict: z.string().describe('ok, failed, or open: sound, but there was nothing to compare with'),
  timeline: z.int(),
  full: z.string(),
  from: z.int(),
  to: z.int(),
  provenTo: z.int().describe('of an ok one: last revision confirmed by the cluster').optional(),
  provedAt: z.string(),
  restoreMs: z.number().optional(),
  equal: z.int().describe('matching hashes from the cluster'),
  problem: z.string().optional(),
});

/** Describes the output of `list -o json`. */
export const listSchema = z.object({
  cluster: z.string(),
  formerCluster: z.string().describe('original name, if the folder was copied or renamed').optional(),
  store: z.string().describe('with --all, like retention').optional(),
  retention: shownRetentionSchema.optional(),
  restorable: z.array(rangeSchema),
  gaps: z.array(
    z.object({ timeline: z.int(), after: z.int(), before: z.int().optional(), capturedTo: z.int().optional() }),
  ),
  proofs: z.object({
    proven: proof.describe('newest proven chain').optional(),
    restoreMs: z.number().optional(),
    chains: z.array(proof).describe('newest proof of each full'),
    failed: z.array(proof),
    all: z
      .array(proof.partial({ full: true, from: true, to: true, equal: true }).extend({ key: z.string() }))
      .describe('every stored proof, newest first; older ones are read only with --all, and may then be unreadable'),
  }),
  doubts: z.array(z.object({ key: z.string(), reason: z.string() }).describe('contradicted by a failed proof')),
  timelines: z.array(
    z.object({
      timeline: z.int(),
      cause: z.string().describe('first, or fork: the cluster did not continue from what was captured').optional(),
      startedAtRevision: z.int().optional(),
      fulls: z.array(
        z.object({
          key: z.string(),
          revision: z.int(),
          compactRevision: z.int(),
          bytes: z.int(),
          createdAt: z.string(),
          seenAt: z.string().describe('when the cluster was last seen in this state').optional(),
          cause: z.string().describe('compact and import: derived, so no proof of other backups'),
          etcdVersion: z.string(),
          codec: z.string(),
          stale: z
            .boolean()
            .describe('true: from a member without quorum; acknowledged writes may be missing')
            .optional(),
          superseded: z.boolean().describe('true: a later full has all of it').optional(),
          hostFiles: z.array(z.object({ host: z.string(), key: z.string(), bytes: z.int() })).optional(),
        }),
      ),
      deltas: z.array(
        z.object({
          key: z.string(),
          first: z.int(),
          last: z.int(),
          lastObserved: z.string().optional(),
          bytes: z.int(),
        }),
      ),
    }),
  ),
  foreign: z.array(z.string()),
  incomplete: z.array(z.object({ key: z.string(), missing: z.string() })),
  damaged: z.array(z.object({ key: z.string(), reason: z.string() })),
  pins: z.array(listedPinSchema),
  markedForRemoval: z.array(z.string()),
  protection: protectionSchema.describe('in a bucket with locks: until when which revisions are protected').optional(),
  layout: z
    .string()
    .describe('native, seed (the Go etcd-ops) or gardener; for the latter two, only what object names tell is listed')
    .optional(),
  otherLayout: z
    .object({
      layout: z.string(),
      fulls: z.int(),
      deltas: z.int(),
      fromTime: z.string().optional(),
      toTime: z.string().optional(),
      command: z.string(),
    })
    .describe("another tool's backups of this cluster in the same place")
    .optional(),
});
