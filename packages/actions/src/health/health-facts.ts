import type { ClusterReport } from '@etcd-ops/bus';
import type { EtcdOpsError } from '@etcd-ops/core';
import type { Assessment } from './assessment.ts';
import type { BackupFacts } from './backup-facts.ts';
import type { ChainComparison } from './compare-chain.ts';
import type { HealthProblem } from './problems/problem.ts';
import type { RecoveryFacts } from './problems/recovery-problems.ts';

/** What is known of one cluster. Each caller gives the sources that it reaches, and an absent source causes no problem. */
export interface HealthFacts {
  /** What the services report. */
  report?: ClusterReport | undefined;
  /** What the members have answered just now. It takes the place of what the watcher saw last. */
  members?: Assessment | undefined;
  /** What the repository holds, or why it cannot be read. */
  backups?: BackupFacts | EtcdOpsError | undefined;
  compared?: ChainComparison | undefined;
  /** The head of etcd, as the host that backs up has recorded it in the repository. */
  writerHead?: { revision: number; at: string } | undefined;
  /** An outage that a daemon has announced, and not yet its end. It counts where the members cannot be asked. */
  alertedOutage?: { since: string; isOfRecovery: boolean } | undefined;
  recovery?: RecoveryFacts | undefined;
  /** The problems that the caller has found by itself, such as those of its host. */
  found?: readonly HealthProblem[] | undefined;
}
