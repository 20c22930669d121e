import { EtcdOpsError } from '@etcd-ops/core';
import { describeOtherCluster, knownClusters, whoseData } from '../../ensure/known-cluster.ts';
import type { PlannedRestore } from '../plan-restore.ts';
import type { StoppedMember } from './stopped-member.ts';

/**
 * Refuses to replace the data of a cluster that the backups do not belong to. A snapshot file records no cluster id, so it is not checked.
 * @throws EtcdOpsError DATA_DIR_FOREIGN
 */
export function refuseOtherCluster(
  { captured }: PlannedRestore,
  { dataDir, clusterId, provenance }: StoppedMember,
): void {
  if (captured === undefined || clusterId === undefined) return;
  const known = knownClusters(captured);
  if (whoseData(clusterId, provenance, known) === 'own') return;
  const { en, zh } = describeOtherCluster(clusterId, known);
  throw new EtcdOpsError('DATA_DIR_FOREIGN', {
    message: { en: `${dataDir} was not replaced: ${en}`, zh: `未替换 ${dataDir}：${zh}` },
    facts: { path: dataDir, continueWith: '--allow-other-cluster' },
  });
}
