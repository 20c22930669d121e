import { Identities } from '@etcd-ops/core';
import type { ServiceContext } from './service-context.ts';

/**
 * Loads the identities that decrypt a cluster's backups. It loads the keys that were given to this process, and the key that is named in
 * the cluster's configuration.
 * @throws EtcdOpsError CONFIG_INVALID or SECRET_UNREADABLE for an unreadable key file, so that this mistake is not reported as a missing
 * key.
 */
export type IdentityLoader = (cluster: string) => Promise<Identities | undefined>;

export function createIdentityLoader(
  { clusters, secrets }: Pick<ServiceContext, 'clusters' | 'secrets'>,
  {
    identityFile: own,
    identityCommand: command,
  }: { identityFile: readonly string[]; identityCommand?: string | undefined },
): IdentityLoader {
  return async (cluster) => {
    const named = clusters.get(cluster)?.identityFile;
    const files = named === undefined ? [...own] : [...own, await secrets.resolve(named)];
    return files.length === 0 && command === undefined ? undefined : await Identities.from({ files, command });
  };
}
