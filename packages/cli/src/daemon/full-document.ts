import { z } from 'zod';

/** Describes the output of `snapshot --once -o json`. The output of `backup` extends it. */
export const snapshotSchema = z.object({
  cluster: z.string(),
  full: z.record(
    z.string(),
    z
      .unknown()
      .describe(
        'the full snapshot that was uploaded: key, timeline, revision, compactRevision, bytes, plainBytes, ...; with --with-files also hostFiles',
      ),
  ),
});
