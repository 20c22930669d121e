import { z } from 'zod';

const reportSchema = z.object({
  atMs: z.number(),
  /** Whether the data directory has the folder `member`. */
  hasData: z.boolean(),
  /** The member's directories, in the order of `directoriesOf`. */
  directories: z.array(
    z.object({
      /** Identifies the disk. Directories on one node have the same value if they share their free space. */
      disk: z.string(),
      /** The free disk space. It is absent if the file system reports no size. */
      freeBytes: z.number().optional(),
      totalBytes: z.number(),
      /** The bytes that will be freed before a restore writes its data. */
      releasedBytes: z.number(),
    }),
  ),
  oldData: z.array(z.object({ name: z.string(), bytes: z.number(), isNeeded: z.literal(true).optional() })),
  /** The number of additional folders that did not fit into the report. */
  unlisted: z.number(),
});

/** What a Job has measured on the volumes of its member. The operator receives the report as the termination message of the Job's pod. */
export type VolumeReport = z.infer<typeof reportSchema>;

/**
 * The text by which a Job's final log line reports a full volume. The operator does not retry a Job that logs this text. Jobs created by
 * earlier versions of etcd-ops are recognized by the same text.
 */
export const VOLUME_FULL = 'There is not enough room on the volume';

/** Reads the report at the end of a Job's last log line. A Job that was killed has written none. */
export function parseReport(line = ''): VolumeReport | undefined {
  try {
    return reportSchema.parse(JSON.parse(line.slice(line.indexOf('{'))));
  } catch {
    return undefined;
  }
}
