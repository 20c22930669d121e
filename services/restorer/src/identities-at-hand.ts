import type { ClusterSpec } from '@etcd-ops/bus';
import { EtcdOpsError, readRecipients } from '@etcd-ops/core';
import { createIdentityLoader } from '@etcd-ops/service-kit';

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
