import type { ObjectStore, StoreSpec } from '@etcd-ops/core';
import { withLocalCredentials, type ServiceContext } from '@etcd-ops/service-kit';

/** The files of a Secret to which no registered cluster refers would otherwise go while they are in use. */
export const UNREGISTERED_SECRET = { keepMs: 3_600_000 };

/** Opens a store that may belong to no registered cluster. */
export async function openUnregisteredStore(spec: StoreSpec, context: ServiceContext): Promise<ObjectStore> {
  return await context.openStore(await withLocalCredentials(spec, context.secrets, UNREGISTERED_SECRET));
}
