import type { ObjectStore, StoreSpec } from '@etcd-ops/core';
import { withLocalCredentials, type ServiceContext } from '@etcd-ops/service-kit';

/**
 * An option that keeps the local copies of a Secret's files for an hour. If no registered cluster refers to the Secret, the files would
 * otherwise be deleted while they are in use.
 */
export const UNREGISTERED_SECRET = { keepMs: 3_600_000 };

/** Opens a store that may belong to no registered cluster. */
export async function openUnregisteredStore(spec: StoreSpec, context: ServiceContext): Promise<ObjectStore> {
  return await context.openStore(await withLocalCredentials(spec, context.secrets, UNREGISTERED_SECRET));
}
