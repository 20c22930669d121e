import { isProofUnknown, findProblems } from '@etcd-ops/health';
import type { ClusterReport } from '@etcd-ops/bus';
import { clusterOfBackup } from '@etcd-ops/service-kit';
import { buildConditions, timeOf, type Finding } from '../control/conditions.ts';
import type { BackupStatus, EtcdBackup } from '../resources/etcd-backup.ts';
import { judgeBackup, type BackupFacts } from './judge-backup.ts';

/**
 * Builds the `status` of an EtcdBackup. Unknown values are left out. In `facts`, `accepted` is the result of reconciling the spec, `line`
 * is the services' report on the cluster, and `listed` is the last listing of its store.
 */
export function backupStatus(backup: EtcdBackup, facts: BackupFacts, nowMs: number): BackupStatus {
  const { generation } = backup.metadata;
  const { accepted, line } = facts;
  const { proven: testRestore, last: lastTasks } = line ?? {};
  const { ready, healthy } = judgeBackup(backup, facts, nowMs);
  const findings = { Accepted: accepted, Ready: ready, Proven: provenCondition(line), Healthy: healthy };
  const status: BackupStatus = {
    observedGeneration: generation,
    cluster: clusterOfBackup(backup.metadata),
    store: recordedStore(backup, facts),
    restorable: restorableOf(facts),
    provenRevision: testRestore?.verdict === 'failed' ? undefined : testRestore?.revision,
    provenAt: testRestore && timeOf(testRestore.at),
    ...lagOf(facts, nowMs),
    recoveryTime: testRestore?.recoveryMs === undefined ? undefined : formatDuration(testRestore.recoveryMs),
    lastFullAt: lastTasks?.['full']?.ok === true ? timeOf(lastTasks['full'].at) : undefined,
    conditions: buildConditions(findings, { before: backup.status?.conditions, generation, nowMs }),
  };
  // The JSON round trip drops undefined fields, so that the status compares equal to the stored one.
  return JSON.parse(JSON.stringify(status)) as BackupStatus;
}

/**
 * Returns the location for `status.store`. Changing a recorded location must be confirmed with an annotation. The location is therefore
 * recorded only once it contains a backup, so that a typo can be corrected freely until then.
 */
function recordedStore({ status }: EtcdBackup, { accepted, listed }: BackupFacts): string | undefined {
  return (listed?.isCurrent === true && listed.range !== undefined ? accepted.store : undefined) ?? status?.store;
}

function provenCondition(line: ClusterReport | undefined): Finding {
  const { verdict, problem = '', revision } = line?.proven ?? {};
  if (verdict === 'failed') return { status: 'False', reason: 'ProofFailed', message: problem };
  if (revision !== undefined) {
    return {
      status: 'True',
      reason: 'Proven',
      message: `A test restore matched etcd up to revision ${revision}.`,
    };
  }
  if (verdict === undefined) {
    const message = isProofUnknown(line)
      ? 'It is unknown whether a test restore has run.'
      : 'No test restore has run yet.';
    return { status: 'Unknown', reason: 'NoProof', message };
  }
  return {
    status: 'Unknown',
    reason: 'Inconclusive',
    message: `The last test restore found no damage, but the restored data could not be compared with etcd: ${problem}`,
  };
}

/**
 * Returns the range of restorable revisions, from a listing of the repository. The most recently uploaded revision cannot serve as the end
 * of the range, because it may follow a gap in the backups. Revisions after a gap become restorable only with a new full snapshot, and the
 * services may not have reported that snapshot yet.
 */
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

/** Returns how far the uploaded backups (`durable`) are behind the last revision that the watcher saw in etcd (`capture`). */
function lagOf({ line, storedUntilMs }: BackupFacts, nowMs: number): Pick<BackupStatus, 'lag' | 'lagRevisions'> {
  if (line === undefined || storedUntilMs === undefined) return {};
  const { capture, durable } = line;
  // Without a current capture, etcd's revision is unknown, and the lag is counted up to the present time.
  const isCaptureCurrent =
    capture?.watching === true && !findProblems({ report: line }, { nowMs }).some(({ id }) => id === 'no-answer');
  const etcdRevision =
    isCaptureCurrent && capture.timeline === durable?.timeline ? (capture.headRevision ?? capture.revision) : undefined;
  const lagMs = Math.max(0, (isCaptureCurrent ? Date.parse(capture.at) : nowMs) - storedUntilMs);
  return {
    lag: formatDuration(Math.ceil(lagMs / 1000) * 1000),
    lagRevisions:
      etcdRevision === undefined || durable === undefined ? undefined : Math.max(0, etcdRevision - durable.revision),
  };
}

/** Formats a duration as coarsely as kubectl shows ages, because each change of the text causes a status update. */
function formatDuration(ms: number): string {
  if (ms > 0 && ms < 1_000) return `${Math.ceil(ms)}ms`;
  if (ms < 10_000) return `${Math.round(ms / 100) / 10}s`;
  if (ms < 120_000) return `${Math.round(ms / 1_000)}s`;
  return ms < 7_200_000 ? `${Math.round(ms / 60_000)}m` : `${Math.round(ms / 3_600_000)}h`;
}
