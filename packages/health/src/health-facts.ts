import type { ClusterReport, LeaseFacts } from '@etcd-ops/bus';
import { EtcdOpsError } from '@etcd-ops/core';
import type { Assessment } from './members/assessment.ts';
import type { BackupFacts } from './backups/backup-facts.ts';
import type { ChainComparison } from './backups/compare-chain.ts';
import type { AgeLimits } from './health-limits.ts';
import type { HealthProblem } from './problems/problem.ts';
import type { RecoveryFacts } from './problems/recovery-problems.ts';

/** What a caller that judges a cluster repeatedly has seen itself, by its own clock. */
export interface Observed {
  currentAtMs?: number | undefined;
  outageSinceMs?: number | undefined;
}

/** The input for evaluating one cluster's health. Each caller fills in the sources that it can read, and may omit the others. */
export interface HealthFacts {
  /** What the running backup services report about their work on this cluster. */
  report?: ClusterReport | undefined;
  /** The current status of the etcd members. It overrides the older status in `report`. */
  members?: Assessment | undefined;
  /** What the repository holds, or why it cannot be read. */
  backups?: BackupFacts | EtcdOpsError | undefined;
  /** Whether the running etcd has the same history as the newest backup. */
  compared?: ChainComparison | undefined;
  /** What the repository's writer records show. It overrides the lease in `report`. */
  lease?: LeaseFacts | undefined;
  /**
   * A daemon's firing alert about an etcd outage. It is used if the members cannot be queried. `isOfRecovery` is true if a recovery stopped
   * etcd, and `excusedSince` is set while the daemon therefore sends only a warning.
   */
  alertedOutage?: { since: string; isOfRecovery: boolean; excusedSince?: string } | undefined;
  observed?: Observed | undefined;
  /** An `etcd-ops recover` over SSH that is still running or was interrupted. */
  recovery?: RecoveryFacts | undefined;
  /** When a restore by the operator began to stop etcd. It postpones a critical outcome as a recovery does. */
  stoppedForRestoreAt?: string | undefined;
  /** The problems that the caller has found by itself, such as those of its host. */
  found?: readonly HealthProblem[] | undefined;
  /** The problems of the whole daemon or fleet. They can explain an outcome, but are listed only once, by `judgeFleet`. */
  fleetProblems?: readonly HealthProblem[] | undefined;
}

export interface JudgeOptions {
  nowMs: number;
  limits?: AgeLimits | undefined;
}

export function readableBackups({ backups }: HealthFacts): BackupFacts | undefined {
  return backups instanceof EtcdOpsError ? undefined : backups;
}
