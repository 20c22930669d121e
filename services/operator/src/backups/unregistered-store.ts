import type { ObjectStore, StoreSpec } from '@etcd-ops/core';
import { withLocalCredentials, type ServiceContext } from '@etcd-ops/service-kit';

/**
 * An option that keeps the local copies of a Secret's files for an hour. The copies are normally deleted when no registered cluster refers
 * to the Secret, even if they are still in use.
 */
export const UNREGISTERED_SECRET = { keepMs: 3_600_000 };

/** Opens a backup store, even if no registered cluster uses it. */
export async function openUnregisteredStore(spec: StoreSpec, context: ServiceContext): Promise<ObjectStore> {
  return await context.openStore(await withLocalCredentials(spec, context.secrets, UNREGISTERED_SECRET));
}
