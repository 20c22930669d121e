import { EtcdOpsError } from '../../base/errors.ts';
import type { ObjectStore } from '../../storage/common/object-store.ts';
import type { WriterEntry } from './read-writers.ts';
import type { WriterRecord } from './writer-record.ts';

/** Error that names both writers, and explains how to give the second cluster its own repository. */
export function repositoryInUse(
  store: Pick<ObjectStore, 'description'>,
  own: Pick<WriterRecord, 'cluster' | 'host' | 'clusterId' | 'endpoints'>,
  rivals: readonly WriterEntry[],
): EtcdOpsError {
  const { record } = rivals.toSorted((left, right) => right.modifiedAtMs - left.modifiedAtMs)[0]!;
  const { cluster } = own;
  const minutes = Math.ceil(record.ttlMs / 60_000);
  // Equal ids prove nothing: clusters with default names share them.
  const isMaybeSame = record.clusterId === own.clusterId;
  const joining = isMaybeSame
    ? 'If both are the same cluster, this daemon joins after the next changes that the other one stores. Otherwise give'
    : 'Give';
  return new EtcdOpsError('REPOSITORY_IN_USE', {
    message: `The repository ${cluster} in ${store.description} is in use by another daemon, which backs up ${describeWriter(record)}. This one is for ${describeWriter(own)}`,
    remedy: `${joining} this cluster a repository of its own: --cluster-name ${cluster}-2. If that daemon is gone for good, this one takes over by itself, at the latest ${minutes} min after it was last alive.`,
    facts: {
      cluster,
      host: record.host,
      clusterId: record.clusterId,
      ownHost: own.host,
      ownClusterId: own.clusterId,
      minutes,
    },
  });
}

/** Describes a writer for users: `the cluster cdf818194e3a8c32 at http://10.0.0.5:2379, from the host db-1`. */
export function describeWriter({
  host,
  clusterId,
  endpoints,
}: Pick<WriterRecord, 'host' | 'clusterId' | 'endpoints'>): string {
  return `the cluster ${clusterId} at ${endpoints.join(', ')}, from the host ${host}`;
}
