import type { Inventory } from '../../repository/inventory.ts';
import { readInventory } from '../../repository/read-inventory.ts';
import type { ObjectStore } from '../../storage/common/object-store.ts';
import { holdObjects } from '../retention/hold.ts';
import { scopeOf, type VerifyScope } from './verify-scope.ts';

/**
 * Lists a repository for `verify`, and writes holds, which are records that keep garbage collection from deleting objects. The holds last
 * until the result is disposed. At first, one hold covers the whole repository. For the scope `newest`, it is then replaced by holds on
 * only the backups being verified. Otherwise frequent scheduled verifications would block garbage collection forever.
 * @throws EtcdOpsError NO_BACKUP, STORE_..., CANCELLED.
 */
export async function holdScope(
  store: ObjectStore,
  { cluster, scope, signal }: { cluster: string; scope: VerifyScope; signal?: AbortSignal },
): Promise<{ inventory: Inventory } & AsyncDisposable> {
  const purpose = 'verify';
  await using whole = new AsyncDisposableStack();
  await using chains = new AsyncDisposableStack();
  whole.use(await holdObjects(store, { cluster, purpose }));
  const inventory = await readInventory(store, cluster, { signal });
  const targets = scope.kind === 'newest' ? scopeOf(inventory, scope).targets : [];
  const to = Math.max(...targets.map((target) => target.to));
  for (const { timeline, key } of new Set(targets.flatMap(({ full, fulls }) => [full, ...fulls]))) {
    chains.use(await holdObjects(store, { cluster, purpose, chain: { timeline, full: key, to } }));
  }
  const kept = (targets.length === 0 ? whole : chains).move();
  return { inventory, [Symbol.asyncDispose]: () => kept.disposeAsync() };
}
