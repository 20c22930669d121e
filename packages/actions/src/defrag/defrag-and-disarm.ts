import { isEtcdOpsError } from '@etcd-ops/core';
import { disarm, type EtcdCluster } from '@etcd-ops/etcd-client';
import { readMembers } from '../health/read-members.ts';
import { NOSPACE_RECLAIM_BYTES_MIN } from './defrag-plan.ts';
import { defragCluster, type DefragOptions, type DefragReport } from './defrag.ts';

/**
 * Defragments a cluster, and disarms its NOSPACE alarm if there is room again: from this run, from an earlier one that was interrupted, or
 * from a higher quota.
 * @throws EtcdOpsError as `defragCluster`.
 */
export async function defragAndDisarm(cluster: EtcdCluster, options: DefragOptions): Promise<DefragReport> {
  const { logger } = options;
  let report: DefragReport;
  try {
    report = await defragCluster(cluster, options);
  } catch (error) {
    if (!isEtcdOpsError(error, 'DEFRAG_REFUSED')) throw error;
    // Nothing was freed, so free space must be proven. Once the alarm is disarmed, the next run would take a full cluster for healthy.
    if (!(await disarmIfRoom(cluster, { ...options, isProofNeeded: true }))) throw error;
    logger.info('Space was freed, and the NOSPACE alarm disarmed');
    return await defragCluster(cluster, options);
  }
  if (!report.noSpaceAlarmStays) return report;
  if (await disarmIfRoom(cluster, options)) {
    logger.info('Space was freed, and the NOSPACE alarm disarmed');
    return { ...report, noSpaceAlarmStays: false };
  }
  logger.warn('Space was freed, but the NOSPACE alarm stays until it is disarmed');
  return report;
}

interface RoomOptions extends Pick<DefragOptions, 'signal'> {
  /** Size and quota of every member must be known. */
  isProofNeeded?: boolean;
}

/** Disarms the alarm if no member is full any more. */
async function disarmIfRoom(cluster: EtcdCluster, options: RoomOptions): Promise<boolean> {
  const { signal } = options;
  const alarmed = (await cluster.alarms({ signal })).filter(({ kind }) => kind === 'NOSPACE');
  if (alarmed.length === 0 || !(await hasRoom(cluster, options))) return false;
  const member = await cluster.pickForWatch({ signal });
  await disarm(member, 'NOSPACE', alarmed, { signal });
  return true;
}

/**
 * Checks that every member is far enough below its quota to disarm NOSPACE. An unknown size or quota passes unless `isProofNeeded` is set,
 * because a member that is full raises the alarm again at its next write.
 */
async function hasRoom(cluster: EtcdCluster, { signal, isProofNeeded }: RoomOptions): Promise<boolean> {
  const { members } = await readMembers(cluster, { signal, hash: 'never' });
  return members.every(({ status, quotaBytes }) => {
    if (status === undefined || quotaBytes === undefined) return isProofNeeded !== true;
    // A negative quota means that there is no limit.
    return quotaBytes <= 0 || quotaBytes - status.dbBytes >= NOSPACE_RECLAIM_BYTES_MIN;
  });
}
