import type { ClusterReport } from '@etcd-ops/bus';
import type { EtcdOpsError } from '@etcd-ops/core';
import type { Assessment } from './members/assessment.ts';
import type { BackupFacts } from './backups/backup-facts.ts';
import type { ChainComparison } from './backups/compare-chain.ts';
import type { HealthProblem } from './problems/problem.ts';
import type { RecoveryFacts } from './problems/recovery-problems.ts';

/** The input for evaluating one cluster's health. Each caller fills in the sources that it can read, and may omit the others. */
export interface HealthFacts {
  /** What the running backup services report about their work on this cluster. */
  report?: ClusterReport | undefined;
  /** Whether the daemon of `report` is starting or stopping, so that it is normal for its watcher to be absent. */
  isChanging?: boolean | undefined;
  /** The current status of the etcd members. It overrides the older status in `report`. */
  members?: Assessment | undefined;
  /** What the repository holds, or why it cannot be read. */
  backups?: BackupFacts | EtcdOpsError | undefined;
  /** Whether the running etcd has the same history as the newest backup. */
  compared?: ChainComparison | undefined;
  /** The newest revision of etcd, as the backup daemon last recorded it in the repository. */
  writerHead?: { revision: number; at: string } | undefined;
  /**
   * A daemon's firing alert about an etcd outage. It is used if the members cannot be queried. `isOfRecovery` is true if a recovery stopped
   * etcd.
   */
  alertedOutage?: { since: string; isOfRecovery: boolean } | undefined;
  /** An `etcd-ops recover` over SSH that is still running or was interrupted. */
  recovery?: RecoveryFacts | undefined;
  /** The problems that the caller has found by itself, such as those of its host. */
  found?: readonly HealthProblem[] | undefined;
}
