import { isEtcdOpsError, type Identities } from '@etcd-ops/core';
import type { Logger } from '@etcd-ops/service-kit';
import { identitiesOf, type IdentityOptions } from '../options/packing-options.ts';

/**
 * Reads a daemon's age identities, so that a mistake is reported at startup. If the program in --identity-command fails, the failure is
 * only logged, because backups need no private key and must continue while a key service is down. That program is run again when a restore,
 * a verification or a merge needs the key.
 * @throws EtcdOpsError CONFIG_INVALID
 */
export async function identitiesAtStart(options: IdentityOptions, logger: Logger): Promise<Identities | undefined> {
  try {
    return await identitiesOf(options);
  } catch (error) {
    if (!isEtcdOpsError(error, 'IDENTITY_COMMAND_FAILED')) throw error;
    logger.warn('identity-command-failed', { error });
    return await identitiesOf({ identityFile: options.identityFile ?? [] });
  }
}
