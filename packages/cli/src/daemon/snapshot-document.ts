import { z } from 'zod';

/** `snapshot --once -o json`. */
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
