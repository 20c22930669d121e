import type { ClusterSpec } from '@etcd-ops/bus';
import { EtcdOpsError, readRecipients } from '@etcd-ops/core';
import { createIdentityLoader } from '@etcd-ops/service-kit';

/**
 * Checks that this service's key files can decrypt new backups of a cluster. The service may deliberately have no key. If the keys come
 * from a configured command, this check does not run the command, because each call to a key service may be billed and audited.
 * @returns false if the backups are encrypted, and no key is configured.
 * @throws EtcdOpsError IDENTITY_MISSING, and the errors of `IdentityLoader`.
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
    message: {
      en: 'None of the configured key files can decrypt the new backups, because none matches the public keys to which backups are currently encrypted',
      zh: '没有任何密钥文件能解密新的备份',
    },
  });
}
