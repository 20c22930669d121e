import {
  describeWriter,
  EtcdOpsError,
  type FenceRecord,
  type ObjectStore,
  type Remedy,
  type WriterEntry,
  type WriterRecord,
} from '@etcd-ops/core';

/**
 * Builds the error for a repository that another daemon or fleet is using. The error names both installations, and says how this one can
 * take over the repository.
 */
export function repositoryInUse(
  store: Pick<ObjectStore, 'description'>,
  own: Pick<WriterRecord, 'cluster' | 'host' | 'clusterId' | 'endpoints'>,
  rivals: readonly WriterEntry[],
): EtcdOpsError {
  const newestFirst = rivals.toSorted((left, right) => right.modifiedAtMs - left.modifiedAtMs);
  // The error names the rival against which this installation is fenced, or else the most recently active one.
  const { record, fence } = newestFirst.find((rival) => rival.fence !== undefined) ?? newestFirst[0]!;
  const { cluster } = own;
  const minutes = Math.ceil(record.ttlMs / 60_000);
  // Equal cluster ids do not prove that the clusters are the same, because separate clusters that use etcd's default names get the same id.
  const isMaybeSame = record.clusterId === own.clusterId;
  const remedyStart = isMaybeSame
    ? 'If both daemons back up the same cluster, wait until the other daemon has uploaded its next changes. Otherwise, give'
    : 'Give';
  return new EtcdOpsError('REPOSITORY_IN_USE', {
    message: `The repository ${cluster} in ${store.description} is in use by another daemon, which backs up ${describeWriter(record)}. This daemon is configured for ${describeWriter(own)}${fence ? ', and is fenced (blocked from writing backups)' : ''}`,
    remedy: fence
      ? remedyOfFence(cluster, fence)
      : `${remedyStart} the cluster that does not belong in this repository a different name: --cluster-name ${cluster}-2. If the other daemon has already stopped, wait for its lease to expire, at most ${minutes} min after it was last active.`,
    facts: {
      cluster,
      host: record.host,
      clusterId: record.clusterId,
      ownHost: own.host,
      ownClusterId: own.clusterId,
      minutes,
      ...(fence && { fence: fence.id, side: fence.wasDisplaced ? 'displaced' : 'newcomer' }),
    },
  });
}

function remedyOfFence(cluster: string, { id, wasDisplaced }: FenceRecord): Remedy {
  return (say) => {
    const takeOverCommand = say.command('cluster', 'edit', '--cluster-name', cluster, '--set', `takeOver=${id}`);
    return wasDisplaced
      ? {
          en: `This cluster was backed up to the repository first, but another cluster has since taken the repository over. If the other cluster is a copy, stop its backups, and then take the repository back: ${takeOverCommand}.`,
          zh: `本集群先备份到该仓库，但另一个集群已接管该仓库。若另一个集群是副本，请先停止它的备份，再收回仓库：${takeOverCommand}。`,
        }
      : {
          en: `The two clusters have diverged histories, so this cluster is not backed up, even after the other daemon stops. To back up both, give this cluster a name of its own, such as ${cluster}-2. If this cluster replaces the other cluster, stop the other daemon, and run ${takeOverCommand}.`,
          zh: `两个集群的历史已分叉，因此即使另一个守护进程停止，本集群也不会被备份。若两者都要备份，请为本集群另起名称，如 ${cluster}-2。若本集群要取代另一个集群，请先停止另一个守护进程，再运行 ${takeOverCommand}。`,
        };
  };
}
