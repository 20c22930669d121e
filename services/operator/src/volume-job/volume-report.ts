import { z } from 'zod';

const reportSchema = z.object({
  atMs: z.number(),
  /** Whether the data directory has the folder `member`. */
  hasData: z.boolean(),
  /** These have the order of `directoriesOf`. */
  directories: z.array(
    z.object({
      /** It is the same for all directories of a node that share their free space. */
      disk: z.string(),
      /** It is absent if the file system reports no size. */
      freeBytes: z.number().optional(),
      totalBytes: z.number(),
      /** This much becomes free before a restore writes. */
      releasedBytes: z.number(),
    }),
  ),
  oldData: z.array(z.object({ name: z.string(), bytes: z.number(), isNeeded: z.literal(true).optional() })),
  /** The number of further folders, for which the report has no room. */
  unlisted: z.number(),
});

/** What a Job has seen on the volumes of its member. It reaches the operator as the termination message of its pod. */
export type VolumeReport = z.infer<typeof reportSchema>;

/** These words in the last line of a Job say that another attempt would be in vain. */
export const NO_ROOM = 'There is not enough room on the volume';

/** Reads the report at the end of a Job's last line. The Jobs of 0.8 wrote none. */
export function parseReport(line = ''): VolumeReport | undefined {
  try {
    return reportSchema.parse(JSON.parse(line.slice(line.indexOf('{'))));
  } catch {
    return undefined;
  }
}
