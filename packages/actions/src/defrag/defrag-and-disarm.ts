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
    // Nothing was freed. Without the alarm the next run would find a full cluster in order, so the room must be proved.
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
 * A member without room would raise the alarm again at its next write. Unless proof is needed, one that does not answer, or its quota, is
 * left to that check.
 */
async function hasRoom(cluster: EtcdCluster, { signal, isProofNeeded }: RoomOptions): Promise<boolean> {
  const { members } = await readMembers(cluster, { signal, hash: 'never' });
  return members.every(({ status, quotaBytes }) => {
    if (status === undefined || quotaBytes === undefined) return isProofNeeded !== true;
    // A quota below 0 is none.
    return quotaBytes <= 0 || quotaBytes - status.dbBytes >= NOSPACE_RECLAIM_BYTES_MIN;
  });
}
