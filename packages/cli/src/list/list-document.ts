import { protectionSchema } from '@etcd-ops/actions/versions';
import { z } from 'zod';
import { listedPinSchema, rangeSchema, shownRetentionSchema } from '../retention/retention-documents.ts';

const proof = z.object({
  proof: z.string(),
  verdict: z
    .string()
    .describe(
      '`ok`, `failed` or `open`; `open` means that no error was found, but there was no data from etcd to compare with',
    ),
  timeline: z.int(),
  full: z.string(),
  from: z.int(),
  to: z.int(),
  provenTo: z
    .int()
    .describe('if the verdict is ok: the last revision that was verified against the cluster')
    .optional(),
  provedAt: z.string(),
  restoreMs: z.number().optional(),
  equal: z.int().describe('the number of hashes from the cluster that matched'),
  problem: z.string().optional(),
});

/** Describes the output of `list -o json`. */
export const listSchema = z.object({
  cluster: z.string(),
  formerCluster: z.string().describe('the original name, if the directory was copied or renamed').optional(),
  store: z.string().describe('present only with --all, like the field retention').optional(),
  retention: shownRetentionSchema.optional(),
  restorable: z.array(rangeSchema),
  gaps: z.array(
    z.object({ timeline: z.int(), after: z.int(), before: z.int().optional(), capturedTo: z.int().optional() }),
  ),
  proofs: z.object({
    proven: proof.describe('the newest test restore that passed').optional(),
    restoreMs: z.number().optional(),
    chains: z.array(proof).describe('the newest test restore of each full snapshot'),
    failed: z.array(proof),
    all: z
      .array(proof.partial({ full: true, from: true, to: true, equal: true }).extend({ key: z.string() }))
      .describe(
        'every verification result, newest first; older records are read only with --all, and may turn out to be unreadable',
      ),
  }),
  doubts: z.array(z.object({ key: z.string(), reason: z.string() }).describe('a backup that failed a verification')),
  timelines: z.array(
    z.object({
      timeline: z.int(),
      cause: z
        .string()
        .describe('`first` or `fork`; `fork` means that the history of the cluster diverged from the captured changes')
        .optional(),
      startedAtRevision: z.int().optional(),
      fulls: z.array(
        z.object({
          key: z.string(),
          revision: z.int(),
          compactRevision: z.int(),
          bytes: z.int(),
          createdAt: z.string(),
          seenAt: z.string().describe('when the cluster was last seen in this state').optional(),
          cause: z
            .string()
            .describe(
              'snapshots from `compact` and `import` were not taken from the cluster, so they are never used to verify other backups',
            ),
          etcdVersion: z.string(),
          codec: z.string(),
          stale: z
            .boolean()
            .describe(
              'true: the snapshot was taken from a member without quorum, so acknowledged writes may be missing',
            )
            .optional(),
          superseded: z
            .boolean()
            .describe('true: a later full snapshot contains all the data of this snapshot')
            .optional(),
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
  protection: protectionSchema
    .describe('in a bucket with object lock: until when each range of revisions is protected')
    .optional(),
  layout: z
    .string()
    .describe(
      'native, seed (the Go etcd-ops) or gardener; seed and gardener backups are listed from their object names only',
    )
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
    .describe("another tool's backups of this cluster in the same location")
    .optional(),
});
