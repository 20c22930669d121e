import { findLocalMember } from '@etcd-ops/actions/hosts';
import { planMemberDirectories, type PlannedRestore } from '@etcd-ops/actions/restore';
import { EtcdOpsError, type RecordedMember } from '@etcd-ops/core';
import type { LocalizedText } from '@etcd-ops/texts';
import { currentCall } from '../options/call.ts';
import type { RestoreOptions } from './restore-flags.ts';

/**
 * Refuses a restore without member flags on a member of a larger cluster. It would write a cluster of one member, and etcd ignores its own
 * `--initial-cluster` once it has data. Repeated on each host, the restore would split the cluster.
 * @param members The members that are recorded in the backups.
 * @throws EtcdOpsError USAGE
 */
export async function refuseAmbiguous(
  members: readonly RecordedMember[],
  planned: PlannedRestore,
  options: RestoreOptions,
  signal: AbortSignal,
): Promise<void> {
  const { dataDir } = planMemberDirectories(options).members[0]!;
  const saved = await currentCall()?.readHostSettings?.(options.clusterName);
  const root = currentCall()?.environment['ETCD_OPS_SYSTEM_ROOT'];
  const local = await findLocalMember({ members, dataDir, savedEndpoints: saved?.endpoints, root, signal });
  // The target of a mirror is never a member of the backed-up cluster.
  const mayBeMeant = local.isSetUpAsMember && options.dataDir !== undefined && options.forMirror === undefined;
  if (local.directory !== 'own' && !mayBeMeant) return;
  // The cluster may have been moved to a single member on purpose, so its former members count only on one of their hosts.
  if (members !== planned.recordedMembers && local.name === undefined) return;
  const { describeChoices } = await import('./member-choices.ts');
  const names = local.members.map(({ name }) => name);
  const where: LocalizedText =
    local.directory === 'own'
      ? { en: `${dataDir} is the data directory of one of them`, zh: ` ${dataDir} 是其中一个成员的数据目录` }
      : { en: 'this host is one of them', zh: '本机是其中之一' };
  throw new EtcdOpsError('USAGE', {
    message: {
      en: `The cluster has the members ${names.join(', ')}, and ${where.en}. Without --initial-cluster, this restore would create a separate cluster of one member`,
      zh: `集群的成员有 ${names.join('、')}，而${where.zh}。没有 --initial-cluster 时，本次恢复会生成一个只有一个成员的独立集群`,
    },
    remedy: await describeChoices(local, planned, { ...options, dataDir }, saved?.hasSshHosts === true),
  });
}
