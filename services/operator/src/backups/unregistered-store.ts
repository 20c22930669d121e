import type { ObjectStore, StoreSpec } from '@etcd-ops/core';
import { withLocalCredentials, type ServiceContext } from '@etcd-ops/service-kit';

/**
 * An option for reading a Secret that no registered cluster refers to. It keeps the local copies of the Secret's files for an hour. Without
 * it, the copies of such a Secret are deleted even if they are still in use.
 */
export const UNREGISTERED_SECRET = { keepMs: 3_600_000 };

/** Opens a backup store, even if no registered cluster uses it. */
export async function openUnregisteredStore(spec: StoreSpec, context: ServiceContext): Promise<ObjectStore> {
  return await context.openStore(await withLocalCredentials(spec, context.secrets, UNREGISTERED_SECRET));
}
