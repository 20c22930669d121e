import type { InPlace } from '@etcd-ops/actions/restore';
import { integerSetting } from '@etcd-ops/service-kit';
import { z } from 'zod';

const text = z.string().default('');
const count = integerSetting({ min: 0, max: Number.MAX_SAFE_INTEGER, default: 0 });

/** The environment of a Job that restores or replaces the data on a member's volume. Only the operator sets it. */
export const jobSettings = z.object({
  /**
   * `probe` tests that the backups can be read. `fill` restores the member next to its old data, and `swap` moves the result into place.
   * `join` prepares the volume of a replaced member. `discard` removes what `fill` wrote. `measure` reports the free disk space and the old
   * data, and `remove` deletes old data.
   */
  jobStep: z.enum(['probe', 'fill', 'swap', 'join', 'discard', 'measure', 'remove']),
  /** The id of this restore. It appears in the names of the folders that the restore creates on the volume. */
  jobId: z.string().regex(/^[0-9a-f]{8}$/),
  jobDataDir: z.string(),
  jobWalDir: z.string().optional(),
  /**
   * The file to which the Job copies its final log line. The file is needed because the kubelet reports a container's log only if the
   * container fails.
   */
  jobReportFile: z.string().optional(),
  /** The comma-separated names of the folders of old data, for the steps `measure` and `remove`. */
  jobFolders: z.string().optional(),
  /** The size of the database that the new member will copy from the leader after the step `join`. */
  jobDatabaseBytes: count,
  // The next two settings are for the step `join`. Both ids are hexadecimal.
  jobMemberId: text,
  jobClusterId: text,
  // The remaining settings are for the steps `probe` and `fill`.
  jobSourceUrl: text,
  /** The directory with the files `token` and `ca.crt` for `jobSourceUrl`. */
  jobAccessDir: text,
  jobIdentityFile: z.string().optional(),
  /** A JSON file with the `passwordHashes` of the restore. */
  jobPasswordsFile: z.string().optional(),
  jobCluster: text,
  jobTimeline: count,
  jobRevision: count,
  /** The name of the state, if the backups have diverged histories at that revision. */
  jobState: z.string().optional(),
  jobBumpRevision: count,
  jobRaftTerm: count,
  jobMember: text,
  jobInitialCluster: text,
  jobClusterToken: text,
});

export type JobSettings = z.output<typeof jobSettings>;

export function inPlaceTarget({ jobId, jobDataDir, jobWalDir }: JobSettings): InPlace {
  return { id: jobId, dataDir: jobDataDir, walDir: jobWalDir };
}
