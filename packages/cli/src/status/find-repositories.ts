import { basename } from 'node:path';
import type { ClusterSpec } from '@etcd-ops/bus';
import type { LocalizedText } from '@etcd-ops/texts';
import type { AsOfOptions } from '../options/as-of-option.ts';
import { DEFAULT_BUCKET, DEFAULT_CLUSTER, type RepositoryOptions } from '../options/repository-options.ts';
import { severalStored, storedClusters } from '../store/stored-clusters.ts';
import { hasBackups, readRepository, type RepositoryReading } from './repository-status.ts';

/** The maximum number of repositories to read. Each needs a listing, and one request per full snapshot. */
const REPOSITORIES_MAX = 20;

export interface FoundRepositories {
  readings: RepositoryReading[];
  /** True if the repositories were taken from the daemon or fleet, and not specified by the user. */
  isImplied: boolean;
  /** A note that lists the bucket's clusters. It is set if only some were read, or if the given name matches none. */
  others?: LocalizedText | undefined;
}

/**
 * Reads the repositories that `status` reports on: the specified repository, all repositories in the specified bucket, or else the
 * repositories of the daemon.
 * @param known.reported The clusters that a daemon or fleet has reported, which may include clusters without a backup.
 */
export async function findRepositories(
  options: RepositoryOptions & AsOfOptions,
  known: { specs: readonly Pick<ClusterSpec, 'name' | 'store'>[]; reported: readonly string[] },
): Promise<FoundRepositories> {
  const namedRepository = await readRepository(options);
  // The search ends if the repository has backups, or if its store cannot be read.
  if (hasBackups(namedRepository) || namedRepository.status.repository === undefined) {
    return { readings: [namedRepository], isImplied: false };
  }
  const hasClusterName = options.clusterName !== DEFAULT_CLUSTER;
  const isKnownToDaemon = [...known.reported, ...known.specs.map(({ name }) => name)].includes(options.clusterName);
  const isDefaultBucket = basename(options.bucket) === DEFAULT_BUCKET;
  // List the bucket's clusters only if the daemon does not already tell which repository is meant.
  const stored = isKnownToDaemon || (isDefaultBucket && known.specs.length > 0) ? [] : await storedClusters(options);
  // The user has named no bucket, so read the stores that the daemon is configured with.
  if (isDefaultBucket && stored.length === 0) {
    const specs = known.specs
      .filter(({ name }) => !hasClusterName || name === options.clusterName)
      .slice(0, REPOSITORIES_MAX);
    const readings = specs.map(({ name, store }) => readRepository({ ...options, clusterName: name }, store));
    return { readings: await Promise.all(readings), isImplied: true };
  }
  // An entry has a `store` if it is not directly in the given location, and so cannot be the repository that was just read.
  const hasOnlyOtherClusters =
    stored.length > 0 && stored.every(({ name, store }) => store !== undefined || name !== options.clusterName);
  const others = hasOnlyOtherClusters ? severalStored(stored, options) : undefined;
  if (hasClusterName || !hasOnlyOtherClusters) return { readings: [namedRepository], isImplied: false, others };
  // The user has named no cluster, so read all clusters of the bucket.
  const readings = stored
    .slice(0, REPOSITORIES_MAX)
    .map(({ name, store }) => readRepository({ ...options, ...store, clusterName: name }));
  return {
    readings: await Promise.all(readings),
    isImplied: false,
    others: stored.length > REPOSITORIES_MAX ? others : undefined,
  };
}
