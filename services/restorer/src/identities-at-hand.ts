import type { ClusterSpec } from '@etcd-ops/bus';
import { EtcdOpsError, Identities, readRecipients } from '@etcd-ops/core';
import type { ServiceContext } from '@etcd-ops/service-kit';

/**
 * Loads the private age keys (identities) that decrypt a cluster's backups: the restorer's own, and the one in the cluster's spec.
 * @throws EtcdOpsError CONFIG_INVALID or SECRET_UNREADABLE for an unreadable file, which must not look like a missing key.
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

/**
 * Checks that the restorer's key files open new backups of a cluster. A restorer may have no key on purpose, and a command is not run for a
 * check, because each call of a key service may be billed and audited.
 * @returns false if the backups are encrypted, and no key is configured.
 * @throws EtcdOpsError IDENTITY_MISSING, and as `IdentityLoader`.
 */
export async function checkIdentities(
  { name, encryption }: ClusterSpec,
  ...[context, { identityFile, identityCommand }]: Parameters<typeof createIdentityLoader>
): Promise<boolean> {
  const identities = await createIdentityLoader(context, { identityFile })(name);
  if (encryption === undefined || identityCommand !== undefined) return true;
  if (identities === undefined) return false;
  const { texts } = await readRecipients(encryption);
  if (texts.some((recipient) => identities.recipients.includes(recipient))) return true;
  throw new EtcdOpsError('IDENTITY_MISSING', {
    message: { en: 'No identity file has a key for the new backups', zh: '没有任何密钥文件能解密新的备份' },
  });
}
