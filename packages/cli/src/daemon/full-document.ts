import { z } from 'zod';

/** Describes the output of `snapshot --once -o json`, on which that of `backup` builds. */
export const snapshotSchema = z.object({
  cluster: z.string(),
  full: z.record(
    z.string(),
    z
      .unknown()
      .describe(
        'the stored full: key, timeline, revision, compactRevision, bytes, plainBytes, ...; with --with-files also hostFiles',
      ),
  ),
});
