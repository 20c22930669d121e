import {
  clusterState,
  judgeHealth,
  problemInOneLine,
  type ClusterState,
  type HealthProblem,
} from '@etcd-ops/actions/health';
import type { FleetLine, ListAnswer } from '@etcd-ops/bus';
import { clusterOfBackup } from '@etcd-ops/service-kit';
import { conditionsOf, timeOf, type Finding } from '../control/conditions.ts';
import type { BackupStatus, EtcdBackup } from '../resources/etcd-backup.ts';

/** What the operator knows of a backup. */
export interface BackupFacts {
  accepted: Finding & { changedAtMs?: number | undefined; store?: string | undefined };
  /** Absent: the restorers do not know the cluster, or do not answer. */
  line?: FleetLine | undefined;
  /** Why the restorers give no answer. */
  fleetProblem?: string | undefined;
  /** The newest range in the store. `isCurrent`: no full has been stored since it was listed. */
  listed?: { range: ListAnswer['ranges'][number] | undefined; isCurrent: boolean; problem?: string } | undefined;
  /** Every change before this time is known to be stored. */
  storedUntilMs?: number | undefined;
}

/** The status of the condition Ready for each state of a cluster. What does not keep backups from being current leaves it true. */
const READY: Record<ClusterState, Finding['status']> = {
  'no-quorum': 'False',
  corrupt: 'False',
  'refuses-writes': 'False',
  'keys-lost': 'False',
  'not-captured': 'False',
  'not-stored': 'False',
  'backup-fails': 'False',
  'proof-failed': 'False',
  'first-backup': 'False',
  'quorum-unknown': 'Unknown',
  'no-answer': 'Unknown',
  'member-down': 'True',
  'almost-full': 'True',
  'task-fails': 'True',
  'not-proven': 'True',
  fine: 'True',
};

/** Returns the status of a backup. A figure that is not known is absent. */
export function backupStatus(backup: EtcdBackup, facts: BackupFacts, nowMs: number): BackupStatus {
  const { generation } = backup.metadata;
  const { accepted, line } = facts;
  const { proven, last } = line ?? {};
  const findings = { Accepted: accepted, Ready: readiness(facts, nowMs), Proven: proofOf(line) };
  const status: BackupStatus = {
    observedGeneration: generation,
    cluster: clusterOfBackup(backup.metadata),
    store: storeOf(backup, facts),
    restorable: restorableOf(facts),
    provenRevision: proven?.verdict === 'failed' ? undefined : proven?.revision,
    provenAt: proven && timeOf(proven.at),
    ...lagOf(facts, nowMs),
    recoveryTime: proven?.recoveryMs === undefined ? undefined : durationOf(proven.recoveryMs),
    lastFullAt: last?.['full']?.ok === true ? timeOf(last['full'].at) : undefined,
    conditions: conditionsOf(findings, { before: backup.status?.conditions, generation, nowMs }),
  };
  // As the API server returns it, so that both can be compared.
  return JSON.parse(JSON.stringify(status)) as BackupStatus;
}

function readiness({ accepted, line, listed, fleetProblem }: BackupFacts, nowMs: number): Finding {
  if (accepted.status !== 'True') return accepted;
  if (accepted.reason === 'Suspended') {
    return { status: 'False', reason: 'Suspended', message: 'Nothing is backed up while suspend is true.' };
  }
  if (fleetProblem !== undefined) return { status: 'Unknown', reason: 'FleetUnreachable', message: fleetProblem };
  const starting = (message: string): Finding => ({ status: 'Unknown', reason: 'Starting', message });
  if (line === undefined) return starting('The services have not reported on this backup yet.');
  const { capture, schedules, durable } = line;
  const problems = judgeHealth({ report: line }, { nowMs });
  const { state } = clusterState(problems, line, nowMs);
  const hasNoFull = line.last['full'] === undefined && listed?.range === undefined;
  // A position is recorded a moment before the first full.
  const isNew =
    hasNoFull &&
    line.failures.length === 0 &&
    (state === 'fine' || (state === 'not-captured' && durable === undefined));
  const shown = isNew ? 'first-backup' : state;
  // Whatever is unknown about the members, a capture that has stopped leaves the backups behind.
  const status = problems.some(({ id }) => id === 'not-captured') ? 'False' : READY[shown];
  if (status === 'True') {
    const isReported = capture !== undefined && Date.parse(capture.at) > (accepted.changedAtMs ?? 0);
    if (schedules.deltaPeriodMs > 0 && !(isReported && capture.watching)) {
      return starting(capture?.waitsFor ?? 'Capture has not begun with this spec yet.');
    }
    if (listed?.problem !== undefined) return { status: 'Unknown', reason: 'StoreUnreadable', message: listed.problem };
    if (listed === undefined || (listed.range === undefined && !listed.isCurrent)) {
      return starting('The store is being listed.');
    }
    if (listed.range === undefined) {
      return { status: 'False', reason: 'NothingRestorable', message: 'The store holds no full of this backup.' };
    }
  }
  const reason =
    shown === 'fine' ? 'Current' : shown.replaceAll(/(?:^|-)(\w)/g, (_, first: string) => first.toUpperCase());
  const shownProblems: HealthProblem[] = isNew ? [{ id: 'first-backup', facts: {} }] : problems;
  const sentences = shownProblems.map((problem) =>
    problemInOneLine(problem, { language: 'en', cluster: line.cluster }),
  );
  return { status, reason, message: [...(status === 'True' ? ['Backups are current.'] : []), ...sentences].join('\n') };
}

/** A place counts once it holds a backup, so a typing error in a new store can be corrected without consent. */
function storeOf({ status }: EtcdBackup, { accepted, listed }: BackupFacts): string | undefined {
  return (listed?.isCurrent === true && listed.range !== undefined ? accepted.store : undefined) ?? status?.store;
}

function proofOf(line: FleetLine | undefined): Finding {
  const { verdict, problem = '', revision } = line?.proven ?? {};
  if (verdict === 'failed') return { status: 'False', reason: 'ProofFailed', message: problem };
  if (revision !== undefined) {
    return {
      status: 'True',
      reason: 'Proven',
      message: `A restore gives the state that etcd had, up to revision ${revision}.`,
    };
  }
  if (verdict === undefined) return { status: 'Unknown', reason: 'NoProof', message: 'No proof has been made.' };
  return {
    status: 'Unknown',
    reason: 'Inconclusive',
    message: `The last proof found no fault, and proved nothing: ${problem}`,
  };
}

/** Only a listing shows a range: the stored position may lie behind a gap, whose full has not been reported yet. */
function restorableOf({ listed, line }: BackupFacts): BackupStatus['restorable'] {
  if (listed?.range === undefined || line === undefined) return undefined;
  const { timeline, from, to, fromTime, toTime } = listed.range;
  return {
    timeline,
    fromRevision: from,
    toRevision: to,
    fromTime: fromTime && timeOf(fromTime),
    toTime: toTime && timeOf(toTime),
  };
}

function lagOf({ line, storedUntilMs }: BackupFacts, nowMs: number): Pick<BackupStatus, 'lag' | 'lagRevisions'> {
  if (line === undefined || storedUntilMs === undefined) return {};
  const { capture, durable } = line;
  const isSeen =
    capture?.watching === true && !judgeHealth({ report: line }, { nowMs }).some(({ id }) => id === 'no-answer');
  const head =
    isSeen && capture.timeline === durable?.timeline ? (capture.headRevision ?? capture.revision) : undefined;
  const lagMs = Math.max(0, (isSeen ? Date.parse(capture.at) : nowMs) - storedUntilMs);
  return {
    lag: durationOf(Math.ceil(lagMs / 1000) * 1000),
    lagRevisions: head === undefined || durable === undefined ? undefined : Math.max(0, head - durable.revision),
  };
}

/** Coarse, as kubectl shows ages: a status is written whenever this text changes. */
export function durationOf(ms: number): string {
  if (ms > 0 && ms < 1_000) return `${Math.ceil(ms)}ms`;
  if (ms < 10_000) return `${Math.round(ms / 100) / 10}s`;
  if (ms < 120_000) return `${Math.round(ms / 1_000)}s`;
  return ms < 7_200_000 ? `${Math.round(ms / 60_000)}m` : `${Math.round(ms / 3_600_000)}h`;
}
