import {
  resolvePin,
  type Identities,
  type Inventory,
  type ObjectStore,
  type RestoreTarget as CoreTarget,
} from '@etcd-ops/core';
import { findBeforeDelete, type BeforeDelete } from '@etcd-ops/undo/deletions';
import type { SelectionWords } from '@etcd-ops/undo/undelete';
import type { KeysRequest } from '../selection/select-keys.ts';
import type { WantedMoment } from '../restore/restore-request.ts';

/** The requested point in time. A request such as "before this deletion" has already been converted to a revision. */
export interface SettledMoment {
  restoreTo: CoreTarget;
  beforeDelete?: BeforeDelete;
}

/**
 * Converts a restore target of the form "before this deletion" to a revision, and a pin to the state that it protects. Other targets are
 * returned unchanged.
 * @throws EtcdOpsError REVISION_NOT_RESTORABLE if the backups have no matching deletion; the errors of reading the deltas.
 */
export async function settleMoment(
  store: ObjectStore,
  inventory: Inventory,
  target: WantedMoment,
  options: { identities?: Identities | undefined; signal?: AbortSignal | undefined },
): Promise<SettledMoment> {
  if (!isBeforeDelete(target)) return { restoreTo: resolvePin(inventory, target) };
  const beforeDelete = (await findBeforeDelete(store, inventory, target, options))!;
  const { revision, timeline } = beforeDelete;
  return { restoreTo: { kind: 'revision', revision, timeline }, beforeDelete };
}

export function isBeforeDelete(
  target: WantedMoment,
): target is Extract<WantedMoment, { kind: `before-delete${string}` }> {
  return target.kind.startsWith('before-delete');
}

/**
 * Returns a filter for the deleted objects that a request selects. `labelled` contains the keys that match the request's label selector.
 */
export function deletedObjectsOf(
  request: KeysRequest & { labelled?: ReadonlySet<string> | undefined },
): Partial<SelectionWords> {
  const { namespace: namespaces, kind: kinds, objectName: names, labelled, registryPrefix } = request;
  return { namespaces, kinds, names, labelled, ...(registryPrefix && { registryPrefixes: registryPrefix }) };
}
