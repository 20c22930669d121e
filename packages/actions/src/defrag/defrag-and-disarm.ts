import { isEtcdOpsError } from '@etcd-ops/core';
import { disarm, type EtcdCluster } from '@etcd-ops/etcd-client';
import { readMembers } from '@etcd-ops/health/members';
import { NOSPACE_RECLAIM_BYTES_MIN } from './defrag-plan.ts';
import { defragCluster, type DefragOptions, type DefragReport } from './defrag.ts';

/**
 * Defragments a cluster, and disarms its NOSPACE alarm if all members are below their quota again. The alarm is also disarmed if the space
 * was freed by an interrupted earlier run, or if the quota was increased.
 * @throws EtcdOpsError as `defragCluster`.
 */
export async function defragAndDisarm(cluster: EtcdCluster, options: DefragOptions): Promise<DefragReport> {
  const { logger } = options;
  let report: DefragReport;
  try {
    report = await defragCluster(cluster, options);
  } catch (error) {
    if (!isEtcdOpsError(error, 'DEFRAG_REFUSED')) throw error;
    // The defragmentation was refused. Disarm the alarm only if every member is known to be below its quota. If the alarm were disarmed too
    // early, the next run would treat a cluster that is out of space as healthy.
    if (!(await disarmIfBelowQuota(cluster, { ...options, isProofNeeded: true }))) throw error;
    logger.info('alarm-disarmed');
    // A refusal that is not retriable, such as too little disk space, does not go away with the alarm.
    if (!error.retriable) throw error;
    return await defragCluster(cluster, options);
  }
  if (!report.noSpaceAlarmStays) return report;
  if (await disarmIfBelowQuota(cluster, options)) {
    logger.info('alarm-disarmed');
    return { ...report, noSpaceAlarmStays: false };
  }
  logger.warn('alarm-stays');
  return report;
}

interface QuotaCheckOptions extends Pick<DefragOptions, 'signal'> {
  /** Whether the size and quota of every member must be known. */
  isProofNeeded?: boolean;
}

/** Disarms the NOSPACE alarm if no member is full any more. Returns whether an alarm was disarmed. */
async function disarmIfBelowQuota(cluster: EtcdCluster, options: QuotaCheckOptions): Promise<boolean> {
  const { signal } = options;
  const alarmed = (await cluster.alarms({ signal })).filter(({ kind }) => kind === 'NOSPACE');
  if (alarmed.length === 0 || !(await isBelowQuota(cluster, options))) return false;
  // Any healthy member can disarm the alarm for all members.
  const member = await cluster.pickForWatch({ signal });
  await disarm(member, 'NOSPACE', alarmed, { signal });
  return true;
}

/**
 * Checks that every member is far enough below its quota to disarm NOSPACE. A member with an unknown size or quota passes, unless
 * `isProofNeeded` is set. That is safe, because a full member raises the alarm again at its next write.
 */
async function isBelowQuota(cluster: EtcdCluster, { signal, isProofNeeded }: QuotaCheckOptions): Promise<boolean> {
  const { members } = await readMembers(cluster, { signal, hash: 'never' });
  return members.every(({ status, quotaBytes }) => {
    if (status === undefined || quotaBytes === undefined) return isProofNeeded !== true;
    // A negative quota means that there is no limit.
    return quotaBytes <= 0 || quotaBytes - status.dbBytes >= NOSPACE_RECLAIM_BYTES_MIN;
  });
}
