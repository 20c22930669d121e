import { isEtcdOpsError, type Identities } from '@etcd-ops/core';
import type { Logger } from '@etcd-ops/service-kit';
import { identitiesOf, type IdentityOptions } from '../options/packing-options.ts';

/**
 * Reads the identities of a daemon, so that a mistake is reported at its start. A key service that is down must not stop backups, which need
 * no private key: the command is run again when a restore, proof or merge needs it.
 * @throws EtcdOpsError CONFIG_INVALID
 */
export async function identitiesAtStart(options: IdentityOptions, logger: Logger): Promise<Identities | undefined> {
  try {
    return await identitiesOf(options);
  } catch (error) {
    if (!isEtcdOpsError(error, 'IDENTITY_COMMAND_FAILED')) throw error;
    logger.warn({ error }, 'The identity command failed; backups begin without the private key');
    return await identitiesOf({ identityFile: options.identityFile ?? [] });
  }
}
