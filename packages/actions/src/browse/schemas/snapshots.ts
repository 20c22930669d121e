import { warningsShape } from '@etcd-ops/bus';
import { z } from 'zod';
import { revisionSchema } from './common.ts';

/** Options for downloading a past state from the console as an etcd snapshot file. `watched` turns on the revision bump. */
export const snapshotQuerySchema = z.object({
  watched: z
    .enum(['true', 'false'])
    .default('true')
    .describe(
      'Bump the revision above any that clients have seen. This is needed for clients that remember revisions, such as Kubernetes',
    ),
});
export type SnapshotQuery = z.infer<typeof snapshotQuerySchema>;

/** What the console shows before it writes the snapshot file. `continuesAt` is the revision after the bump. */
export const snapshotPlanSchema = z.object({
  deltas: z.int(),
  bytesToFetch: z.number(),
  databaseBytes: z.number().describe('The approximate size of the file'),
  quotaBytes: z
    .number()
    .optional()
    .describe('The quota with which etcd will start; absent if it is unknown or disabled'),
  estimatedSeconds: z.number().exactOptional().describe('The duration of the last test restore'),
  continuesAt: revisionSchema.exactOptional(),
  ...warningsShape,
  command: z.array(z.string()).describe('The command line that writes the same file'),
  commandStart: z
    .array(z.string())
    .describe('The restore command without its output file, so that you can add flags for data directories'),
});
export type SnapshotPlan = z.infer<typeof snapshotPlanSchema>;

export const snapshotStateSchema = z.discriminatedUnion('state', [
  z.object({ state: z.literal('writing'), phase: z.string(), bytesDone: z.number(), bytesTotal: z.number() }),
  z.object({
    state: z.literal('ready'),
    name: z.string(),
    bytes: z.int(),
    sha256: z.string().describe('The checksum of the whole file, as `sha256sum` prints it'),
  }),
]);
export type SnapshotState = z.infer<typeof snapshotStateSchema>;
